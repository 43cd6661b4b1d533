package dev.signalbox.core.taskstate;

import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Carryover;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.text.Times;
import dev.signalbox.core.value.Values;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Gives retries and backfills their own copy of the values that a task keeps between runs, so that
 * repeating old runs does not overwrite newer values. A copy is stored under the job name {@code
 * JOB#r42} or {@code JOB#b7}, until that run has ended, or that backfill has succeeded or been
 * cancelled.
 */
public final class WorkingCopies {
  private static final String OF_RUN = "#r";
  private static final String OF_BACKFILL = "#b";

  private WorkingCopies() {}

  /** The key of the run's own copy of the stored values; empty if it uses the job's directly. */
  static Optional<StateKey> keyOf(TaskStateView state, Run run, StateKey key) {
    long backfill = run.submission().origin().backfill();
    if (!state.rules().recovery().carriesOver()
        || !(RunMetadata.hasBackfillState(run) || RunMetadata.of(run).carryover().base() != null)) {
      return Optional.empty();
    }
    String owner = backfill > 0 ? OF_BACKFILL + backfill : OF_RUN + run.id().value();
    return Optional.of(new StateKey(key.job() + owner, key.task()));
  }

  /** For the retry of a backfill's failed run, the key of that backfill's copy. */
  static Optional<StateKey> ofRetriedBackfill(TaskStateView state, Run run, StateKey key) {
    return retriesBackfill(state, run)
        ? state
            .backfillThatFailedIn(RunMetadata.of(run).carryover().runs())
            .map(number -> new StateKey(key.job() + OF_BACKFILL + number, key.task()))
        : Optional.empty();
  }

  /** Whether a retry has to read the job's values, because its backfill no longer has a copy. */
  static boolean hasLostBackfill(TaskStateView state, Run run, int task) {
    return retriesBackfill(state, run)
        && Carryover.startOf(run, task).isEmpty()
        && ofRetriedBackfill(state, run, StateKey.of(run, task)).isEmpty();
  }

  private static boolean retriesBackfill(TaskStateView state, Run run) {
    return !RunMetadata.of(run).carryover().runs().isEmpty()
        && RunMetadata.hasBackfillState(run)
        && state.rules().flow().retriesShareBackfillState();
  }

  /** Whether the task has read these values. */
  static boolean hasRead(Run run, int task, TaskStates.Stored stored) {
    Values initial = Values.of(run.taskSpec(task).get(TaskOption.STATE));
    return initial
        .with(run.task(task).stored())
        .texts()
        .equals(initial.with(stored.values()).texts());
  }

  /** Whether a run with its own copy of the values may also write them to the job's entry. */
  static boolean mayPublish(TaskStates states, Run run, int task, Values next) {
    StateKey key = StateKey.of(run, task);
    Carryover carryover = RunMetadata.of(run).carryover();
    if (RunMetadata.hasBackfillState(run) || carryover.held().contains(key.task())) {
      return false;
    }
    TaskStates.Stored current = states.find(key).orElse(null);
    if (current == null) {
      return true;
    }
    RunId author = current.run().orElse(null);
    List<RunId> related = carryover.runs();
    if (author != null
        && (author.equals(run.id())
            || (related.contains(author) && !carryover.overtaken().contains(key.task())))) {
      return true;
    }
    boolean isNewer = author != null && author.compareTo(related.getFirst()) > 0;
    return hasRead(run, task, current) && !(isNewer && goesBack(current.values(), next));
  }

  /**
   * Whether replacing {@code from} with {@code to} would decrease a time or a number, such as a
   * watermark; other values have no order. A retry of an old run can cause this, if its task stores
   * the date that it processed regardless of the value that it read.
   */
  static boolean goesBack(Values from, Values to) {
    return from.texts().entrySet().stream()
        .anyMatch(each -> isBefore(to.text(each.getKey()).orElse(""), each.getValue()));
  }

  private static boolean isBefore(String value, String other) {
    OptionalLong time = Times.parse(value, ZoneOffset.UTC);
    OptionalLong otherTime = Times.parse(other, ZoneOffset.UTC);
    if (time.isPresent() && otherTime.isPresent()) {
      return time.getAsLong() < otherTime.getAsLong();
    }
    try {
      return new BigDecimal(value).compareTo(new BigDecimal(other)) < 0;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  /** Deletes the copies of stored task values whose runs and backfills have ended. */
  public static void discard(
      Step<? extends TaskStateView> step, String job, LongPredicate isLiveBackfill) {
    TaskStates states = step.state().taskStates();
    if (states.all().isEmpty()) {
      return;
    }
    for (TaskStates.Stored copy : states.withPrefix(job + "#")) {
      String owner = copy.key().job().substring(job.length());
      long number = Long.parseLong(owner.substring(OF_RUN.length()));
      boolean live =
          owner.startsWith(OF_RUN)
              ? step.state().run(new RunId(number)).isPresent()
              : isLiveBackfill.test(number);
      if (!live) {
        step.emit(new TaskStateStored(copy.deleted()));
      }
    }
  }
}
