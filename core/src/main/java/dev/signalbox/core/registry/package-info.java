/**
 * Registered jobs with their versions, schedules, alert settings and latest results, the commands
 * that change them, and their stored encoding. Must not know queues, or when a run starts.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.registry;
