package dev.signalbox.rows.output;

/** The two streams of a process. */
public enum StreamKind {
  STDOUT,
  STDERR
}
