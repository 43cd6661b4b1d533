/** Assigns attempts to workers, and applies their reports. Must not know how a worker runs one. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.attempt;
