/** The timers of runs: retries, timeouts and lateness. Must not know schedules. */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.timer;
