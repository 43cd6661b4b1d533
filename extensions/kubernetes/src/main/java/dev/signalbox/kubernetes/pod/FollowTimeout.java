package dev.signalbox.kubernetes.pod;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Decides when to abandon a pod's output stream that sends no data. One instance per stream. */
final class FollowTimeout implements Predicate<Duration> {
  /** A running pod's stream is reopened after this much silence, in case it was disconnected. */
  private static final Duration WHILE_RUNNING = Duration.ofMinutes(2);

  /** Silence before the pod's end does not count: a deleted pod's log cannot be read again. */
  private static final Duration AFTER_END = Duration.ofSeconds(2);

  private final BooleanSupplier podHasEnded;
  private Duration silenceBeforeEnd = Duration.ZERO;

  FollowTimeout(BooleanSupplier podHasEnded) {
    this.podHasEnded = podHasEnded;
  }

  @Override
  public boolean test(Duration silence) {
    if (!podHasEnded.getAsBoolean()) {
      silenceBeforeEnd = silence;
      return silence.compareTo(WHILE_RUNNING) > 0;
    }
    if (silence.compareTo(silenceBeforeEnd) < 0) {
      // The silence got shorter, so data has arrived since the pod ended.
      silenceBeforeEnd = Duration.ZERO;
    }
    return silence.minus(silenceBeforeEnd).compareTo(AFTER_END) > 0;
  }
}
