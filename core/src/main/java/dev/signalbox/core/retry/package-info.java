/**
 * Plans retries: which tasks run again, and which results are reused. The log stores only the plan.
 * Must not know queues or the state machine.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.core.retry;
