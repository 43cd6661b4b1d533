package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * Runs a task again after each success, until a condition holds.
 *
 * @param until the condition; empty for a task that runs once
 * @param everyMs the delay before each repetition
 * @param atMost the maximum number of successful attempts
 * @param timeoutMs from the first attempt to the last; 0 is none
 * @param inRounds whether each repetition runs a nested job, instead of one attempt
 */
public record Repeat(String until, long everyMs, int atMost, long timeoutMs, boolean inRounds) {
  public static final int COUNT_MAX = 1_000;
  public static final Repeat NONE = new Repeat("", 0, 0, 0);

  public Repeat(String until, long everyMs, int atMost, long timeoutMs) {
    this(until, everyMs, atMost, timeoutMs, false);
  }

  public boolean isNone() {
    return until.isEmpty();
  }

  /** Exceeds {@code everyMs} if the repetitions would otherwise run out before the timeout. */
  public long delayMs(long elapsedMs) {
    return timeoutMs == 0
        ? everyMs
        : Math.min(
            Math.max(everyMs, Math.ceilDiv(timeoutMs, COUNT_MAX - 1)), timeoutMs - elapsedMs);
  }

  void write(ByteWriter out) {
    out.string(until).varint(everyMs).varint(atMost).varint(timeoutMs).bool(inRounds);
  }

  static Repeat read(ByteReader in) {
    return new Repeat(in.string(), in.varint(), in.count(COUNT_MAX), in.varint(), in.bool());
  }
}
