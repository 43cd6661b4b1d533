package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * A pod does not need its worker. When that is gone, the task's next attempt adopts the pod instead
 * of making one. It is an attempt of its own because an output has one writer: readers hold offsets
 * into it, which another worker could not reproduce.
 *
 * @param number of the attempt that the pod is named for
 * @param startedMs when the pod began to run; 0 if nobody has reported that
 */
public record Adoption(int number, long startedMs) {

  /** The end of an attempt whose pod is left to the next one. */
  public static Outcome handedOver(WorkerId from) {
    return Outcome.lost(
        ErrorCode.CONTAINER_ADOPTED,
        "worker " + from + " is gone; the next attempt adopts its pod");
  }

  public static boolean isHandedOver(Attempt attempt) {
    return isHandedOver(attempt.state(), attempt.message());
  }

  public static boolean isHandedOver(AttemptState state, String message) {
    return state == AttemptState.LOST && ErrorCode.CONTAINER_ADOPTED.isCodeOf(message);
  }

  /** What the last attempt of the task adopts, if anything. */
  public static Optional<Adoption> of(Task task) {
    List<Attempt> attempts = attempts(task);
    if (attempts.size() < 2) {
      return Optional.empty();
    }
    long startedMs =
        attempts.stream().mapToLong(Attempt::startedMs).filter(ms -> ms > 0).findFirst().orElse(0);
    return Optional.of(new Adoption(attempts.getFirst().number(), startedMs));
  }

  /** The last attempt of the task, after those that had its pod before. */
  static List<Attempt> attempts(Task task) {
    List<Attempt> all = task.attempts();
    int first = Math.max(0, all.size() - 1);
    while (first > 0 && isHandedOver(all.get(first - 1))) {
      first--;
    }
    return all.subList(first, all.size());
  }

  /** The attempts that count against the task's retries. Each repetition has its own. */
  public static int tries(Task task) {
    return (int)
        task.attempts().reversed().stream()
            .takeWhile(attempt -> attempt.state() != AttemptState.SUCCEEDED)
            .filter(attempt -> !isHandedOver(attempt))
            .count();
  }

  public boolean hasStarted() {
    return startedMs > 0;
  }
}
