package dev.signalbox.kubernetes.pod;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Decides when to abandon a silent stream that follows a pod. Each stream needs its own. */
final class FollowTimeout implements Predicate<Duration> {
  /** The stream is then opened again, in case its connection was dropped. */
  private static final Duration WHILE_RUNNING = Duration.ofMinutes(2);

  /** Counted from the pod's end, because the log of a deleted pod cannot be read again. */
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
      // Data has arrived since the end.
      silenceBeforeEnd = Duration.ZERO;
    }
    return silence.minus(silenceBeforeEnd).compareTo(AFTER_END) > 0;
  }
}
