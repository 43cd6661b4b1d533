/** Explains what a run waits for. Only reads the state, and no decision depends on it. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.reason;
