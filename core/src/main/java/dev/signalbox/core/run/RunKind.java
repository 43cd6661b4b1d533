package dev.signalbox.core.run;

import java.util.Locale;

/** What started a run, as tasks read it in {@code run.kind} and {@code run.trigger}. */
public enum RunKind {
  SCHEDULED,
  MANUAL,
  EVENT,
  WEBHOOK,
  DATASET,
  BACKFILL,
  RETRY;

  /** The value that tasks read. It is also stored. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static RunKind of(Cause cause) {
    return switch (cause) {
      case MANUAL, SESSION -> MANUAL;
      case SCHEDULE, EMPTY_POLL -> SCHEDULED;
      case BACKFILL -> BACKFILL;
      case RETRY -> RETRY;
      case DATASET -> DATASET;
    };
  }
}
