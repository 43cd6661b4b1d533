package dev.signalbox.server.store.output;

/** What a reader can look for in an output. Ordinals are part of the index format. */
enum Track {
  STDOUT,
  STDERR,
  NOTICE,
  /** The heads of results and the ends of statements. */
  STATEMENT
}
