package dev.signalbox.core.run;

/** The total number of input bytes that a task has accepted, and whether it takes no more. */
public record InputTaken(long offset, boolean closed) {}
