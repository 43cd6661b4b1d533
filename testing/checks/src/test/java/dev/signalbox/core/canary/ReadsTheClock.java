package dev.signalbox.core.canary;

import java.time.Instant;

/** Deliberately breaks the rule that core gets the time only from log entries. */
public final class ReadsTheClock {
  public Instant now() {
    return Instant.now();
  }
}
