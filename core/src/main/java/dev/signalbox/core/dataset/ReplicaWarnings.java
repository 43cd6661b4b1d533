package dev.signalbox.core.dataset;

import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.warning.WarningCode;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Warns if a copy has changed rows that models have read, and their windows do not run again. */
public record ReplicaWarnings(DatasetFacts state, Run run, String replica) {
  /** Call it before the copy's update is recorded. */
  public static Outcome addTo(Outcome outcome, DatasetFacts state, Run run, int task) {
    return ReplicaFacts.dataset(run.taskSpec(task))
        .filter(_ -> state.recordingRules().knowsReplicas())
        .map(name -> new ReplicaWarnings(state, run, TaskDatasets.fullName(run, task, name)))
        .flatMap(warnings -> warnings.text(outcome))
        .map(text -> outcome.withWarning(WarningCode.REPLICA_STALE_MODELS.of(text)))
        .orElse(outcome);
  }

  private Optional<String> text(Outcome outcome) {
    boolean dated = Replicas.isDated(state, replica);
    ChangedTimes times =
        ChangedTimes.parse(
            outcome
                .values()
                .text(dated ? ReplicaFacts.CHANGED : ReplicaFacts.REWRITTEN)
                .orElse(""));
    Optional<String> advice;
    if (times.equals(ChangedTimes.NONE)) {
      return Optional.empty();
    } else if (times.all()) {
      advice =
          readerOf(times)
              .map(_ -> "at unknown times, as after a restore; run: signalbox repair " + replica)
              .or(() -> inOwnJob(times));
    } else if (dated) {
      advice = inOwnJob(times.listed());
    } else {
      advice =
          readerOf(times)
              .map(
                  "that no date column assigns to a window of job %s; run: signalbox backfill %1$s --from DATE"
                      ::formatted);
    }
    return advice.map(text -> "earlier rows of " + replica + " have changed " + text);
  }

  /** The first job that keeps a result for each window, and has run one since these times. */
  private Optional<String> readerOf(ChangedTimes times) {
    return Replicas.readersOf(state, replica).stream()
        .filter(FullName.sameNamespace(replica))
        .filter(job -> state.lineage().kindOfJob(job) != DatasetKind.SNAPSHOT)
        .filter(
            job ->
                state
                    .datasets()
                    .parts()
                    .runs(job)
                    .flatMap(runs -> runs.coverage().last().stream())
                    .anyMatch(times::precedes))
        .findFirst();
  }

  /** A job's own updates neither start nor outdate it. */
  private Optional<String> inOwnJob(ChangedTimes times) {
    Optional<DataWindow> own = state.windowOf(run.submission());
    List<Instant> ticks =
        Replicas.madeInOwnJob(state, replica)
            .filter(output -> !state.lineage().kindOf(output).catchesUp())
            .flatMap(output -> Replicas.affected(state, Versions.whole(state, output), times))
            .filter(window -> own.filter(window::matches).isEmpty())
            .map(window -> Instant.ofEpochMilli(window.tick().timeMs()))
            .sorted()
            .toList();
    return ticks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "that this job's further tasks have read; run: signalbox backfill %s --from %s --to %s. To automate that, move them into a job with \"on\", or set \"dataset-kind: snapshot\" if they replace their tables"
                .formatted(run.spec().name(), ticks.getFirst(), ticks.getLast()));
  }
}
