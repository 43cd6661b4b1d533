package dev.signalbox.ml.predict;

import dev.signalbox.sql.child.ExtendedSql;

/** Logs the number of rows that a long statement has processed, every ten seconds. */
final class Progress {
  private static final long INTERVAL_NANOS = 10_000_000_000L;

  private final ExtendedSql.Context context;
  private final String verb;
  private long lastNanos = System.nanoTime();

  Progress(ExtendedSql.Context context, String verb) {
    this.context = context;
    this.verb = verb;
  }

  void report(long rows) {
    long now = System.nanoTime();
    if (now - lastNanos >= INTERVAL_NANOS) {
      context.log().line(verb + " " + rows + " rows so far.");
      lastNanos = now;
    }
  }
}
