package dev.signalbox.core.run;

/**
 * How much input a task has accepted.
 *
 * @param offset the total number of bytes accepted
 * @param closed whether the task accepts no more input
 */
public record InputTaken(long offset, boolean closed) {}
