/** Users' notes on runs, with their limits. Must not know how a run changes. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.note;
