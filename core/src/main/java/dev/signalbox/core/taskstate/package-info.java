/** The values that tasks keep between runs, with their limits. Must not know schedules. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.taskstate;
