package dev.signalbox.rows.output;

public enum StreamKind {
  STDOUT,
  STDERR
}
