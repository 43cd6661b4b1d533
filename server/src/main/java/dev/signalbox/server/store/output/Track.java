package dev.signalbox.server.store.output;

/** The kinds of items that readers can select. Ordinals are part of the index format. */
enum Track {
  STDOUT,
  STDERR,
  NOTICE,
  /** SQL result headers and end-of-statement markers. */
  STATEMENT
}
