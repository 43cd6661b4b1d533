package dev.signalbox.core.machine;

import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.WorkerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An instruction for a worker. Delivery is at least once; the attempt's key, which includes a
 * fencing token, makes it idempotent.
 */
public sealed interface Effect {
  AttemptKey key();

  WorkerId worker();

  /** The effect that an event causes, if any. */
  static Optional<Effect> of(RunEvent event, Run after) {
    return switch (event) {
      case RunEvent.AttemptAssigned e -> Optional.of(start(after, e.task()));
      case RunEvent.AttemptStopRequested e -> Optional.of(stop(after, e.task()));
      case RunEvent.AttemptEnded e -> {
        Attempt attempt = after.task(e.task()).last().orElseThrow();
        // ForgetAttempt would delete the Kubernetes pod that the next attempt takes over.
        yield Adoption.isHandedOver(attempt)
            ? Optional.empty()
            : Optional.of(new ForgetAttempt(after.key(e.task(), attempt), attempt.worker()));
      }
      default -> Optional.empty();
    };
  }

  /** The start and stop instructions that a live attempt needs, even if already sent. */
  static List<Effect> due(Run run, int task) {
    List<Effect> effects = new ArrayList<>(2);
    Attempt attempt = run.liveAttempt(task);
    if (attempt.state() == AttemptState.ASSIGNED) {
      effects.add(start(run, task));
    }
    if (attempt.stop().requested()) {
      effects.add(stop(run, task));
    }
    return effects;
  }

  private static Effect start(Run run, int task) {
    Attempt attempt = run.liveAttempt(task);
    return new StartAttempt(run.key(task, attempt), task, attempt.worker());
  }

  private static Effect stop(Run run, int task) {
    Attempt attempt = run.liveAttempt(task);
    long graceMs = run.taskSpec(task).graceMs();
    return new StopAttempt(run.key(task, attempt), attempt.worker(), attempt.stop(), graceMs);
  }

  /** Tells the worker to start the attempt; {@code task} is the task's index. */
  record StartAttempt(AttemptKey key, int task, WorkerId worker) implements Effect {}

  record StopAttempt(AttemptKey key, WorkerId worker, StopCause cause, long graceMs)
      implements Effect {}

  /** Tells the worker that the attempt's end is recorded, so that it can discard the attempt. */
  record ForgetAttempt(AttemptKey key, WorkerId worker) implements Effect {}
}
