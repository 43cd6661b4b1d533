package dev.signalbox.core.dataset;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.DatasetKind;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Reuse;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.run.TaskState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a later write lets consumers stop waiting for a failed one. Whether the failure
 * is resolved is for {@code Repair} to say.
 */
public final class SameWork {
  private SameWork() {}

  /** A hash of the parameters that are not defaults, the window or the key. 0 if there are none. */
  public static long hash(DatasetView state, Run run) {
    Map<String, String> params = new TreeMap<>(ValueNames.ofWork(run.submission().values()));
    params.keySet().removeAll(ValueNames.OF_SCHEDULE);
    params.entrySet().removeAll(run.submission().spec().params().entrySet());
    state.jobs().get(job(state, run)).ifPresent(job -> params.remove(job.keys().param()));
    return (params.isEmpty() || RunMetadata.isOfBackfill(run))
        ? 0
        : new ByteReader(Hashes.sha256().digest(new ByteWriter(64).map(params).toByteArray()))
            .i64();
  }

  /** The current name of the run's job. */
  public static String job(DatasetView state, Run run) {
    return state.recordingRules().recordsVersions()
        ? state.jobs().currentName(run.spec().name())
        : run.spec().name();
  }

  /** Whether the update ends the failure, for the windows that it covers. */
  public static boolean ends(
      DatasetView state, Hold failed, DatasetUpdate update, @Nullable Run run) {
    if ((!update.key().isEmpty() && !update.key().equals(failed.key()))
        || (run != null && wroteBefore(run, failed))) {
      return false;
    }
    return run == null
        || repeats(state, failed, run)
        || state
            .lineage()
            .ofDataset(update.dataset())
            .anyMatch(
                edge ->
                    edge.job().equals(job(state, run))
                        && edge.datasetKind() == DatasetKind.SNAPSHOT);
  }

  /**
   * Whether any later work ends the failure, because its job keeps the rules of release 0.5. For an
   * ad hoc run without a registered job, {@code otherKeeps} decides: that of the job that asks.
   */
  public static boolean endsWithAnyWork(DatasetView state, Hold failed, boolean otherKeeps) {
    return state.jobs().get(failed.job()).map(RegisteredJob::keepsRelease05).orElse(otherKeeps);
  }

  /** Whether the run has the failed one's job and parameters. Keys and windows are not compared. */
  public static boolean repeats(DatasetView state, Hold failed, Run run) {
    if (failed.isMerged()) {
      return false;
    }
    String job = job(state, run);
    if (failed.job().equals(job)) {
      return failed.work() == 0
          || failed.work() == hash(state, run)
          || RunMetadata.of(run).carryover().runs().contains(new RunId(failed.run()));
    }
    return state.jobs().nestedJobs(failed.job()).contains(job)
        || state.jobs().nestedJobs(job).contains(failed.job());
  }

  /**
   * Whether the run relies on a write that the failed run may have overwritten, because the two ran
   * concurrently or the run reuses an older result.
   */
  public static boolean wroteBefore(Run run, Hold failed) {
    return failed.phase() == Hold.Phase.FAILED
        && !RunMetadata.of(run).carryover().runs().contains(new RunId(failed.run()))
        && IntStream.range(0, run.tasks().size())
            .filter(task -> TaskDatasets.produces(run, task).anyMatch(failed.dataset()::equals))
            .filter(task -> TaskDatasets.key(run, task).equals(failed.key()))
            .anyMatch(task -> Reuse.isLeftOut(run, task) || succeededBefore(run, task, failed));
  }

  private static boolean succeededBefore(Run run, int task, Hold failed) {
    Reuse.Result reused = Reuse.successOf(run, task).orElse(null);
    if (reused != null) {
      RunId writer = reused.run();
      return writer != null
          && (writer.value() < failed.run() || reused.endedMs() < failed.failedMs());
    }
    List<Attempt> attempts = run.task(task).attempts();
    return run.task(task).state() == TaskState.SUCCEEDED
        && !attempts.isEmpty()
        && attempts.getLast().endedMs() < failed.failedMs();
  }
}
