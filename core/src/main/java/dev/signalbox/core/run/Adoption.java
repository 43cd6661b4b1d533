package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.validation.Engines;
import java.util.List;
import java.util.Optional;

/**
 * The takeover of a pod whose worker was lost: the task's next attempt adopts the pod instead of
 * creating one. This needs a new attempt because readers hold offsets into an attempt's output,
 * which another worker could not reproduce.
 *
 * @param number the number of the attempt that the pod is named after
 * @param startedMs when the pod began to run; 0 if that was not reported
 */
public record Adoption(int number, long startedMs) {

  /** The outcome of an attempt whose pod the next attempt adopts. */
  public static Outcome handedOver(WorkerId from) {
    return Outcome.lost(
        ErrorCode.CONTAINER_ADOPTED,
        "worker " + from + " is gone; the next attempt adopts its pod");
  }

  /** Whether another worker could take over the pod of the task's live attempt. */
  public static boolean isPossible(Run run, int task) {
    Attempt attempt = run.liveAttempt(task);
    return Engines.isInPod(run.taskSpec(task))
        && !attempt.stop().requested()
        && !Requeue.waitsForStore(attempt)
        && run.taskSpec(task).hasRoomAfter(run.task(task).attempts().size());
  }

  public static boolean isHandedOver(Attempt attempt) {
    return isHandedOver(attempt.state(), attempt.message());
  }

  public static boolean isHandedOver(AttemptState state, String message) {
    return state == AttemptState.LOST && ErrorCode.CONTAINER_ADOPTED.isCodeOf(message);
  }

  /** The pod that the task's last attempt takes over from a lost worker, if any. */
  public static Optional<Adoption> of(Task task) {
    List<Attempt> attempts = attempts(task);
    if (attempts.size() < 2) {
      return Optional.empty();
    }
    long startedMs =
        attempts.stream().mapToLong(Attempt::startedMs).filter(ms -> ms > 0).findFirst().orElse(0);
    return Optional.of(new Adoption(attempts.getFirst().number(), startedMs));
  }

  /** The attempts that have shared the pod of the task's last attempt, oldest first. */
  static List<Attempt> attempts(Task task) {
    List<Attempt> all = task.attempts();
    int first = Math.max(0, all.size() - 1);
    while (first > 0 && isHandedOver(all.get(first - 1))) {
      first--;
    }
    return all.subList(first, all.size());
  }

  /** The number of attempts that count against the retry limit. Each success resets it. */
  public static int tries(Task task) {
    return (int)
        task.attempts().reversed().stream()
            .takeWhile(attempt -> attempt.state() != AttemptState.SUCCEEDED)
            .filter(attempt -> !isHandedOver(attempt) && !Requeue.isRequeued(attempt.message()))
            .count();
  }

  public boolean hasStarted() {
    return startedMs > 0;
  }
}
