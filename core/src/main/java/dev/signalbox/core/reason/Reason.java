package dev.signalbox.core.reason;

/**
 * Why a run, or one of its tasks, is where it is.
 *
 * @param task its name; empty for the run itself
 * @param text for people
 * @param untilMs when it goes on by itself, wall time of the leader; 0 if that is not known
 * @param routine the task runs, or waits for other tasks of its run
 */
public record Reason(String task, String text, long untilMs, boolean routine) {}
