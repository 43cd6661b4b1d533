package dev.signalbox.core.reason;

/**
 * Explains the current state of a run or one of its tasks.
 *
 * @param task the task's name; empty for the run itself
 * @param text the explanation for users
 * @param untilMs when the wait ends on its own, in the leader's wall time; 0 if unknown
 * @param routine whether the task is just running, or waiting for other tasks of its run
 */
public record Reason(String task, String text, long untilMs, boolean routine) {}
