package dev.signalbox.core.dataset;

import dev.signalbox.core.machine.Step;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunInputs;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskDatasets;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Handles two overlapping runs of one job and window, such as a triggered run and the retry of an
 * older one. If the run with the older inputs writes last, the other one's success must not make
 * the data count as up to date.
 */
final class OverwrittenRuns {
  private OverwrittenRuns() {}

  /** Gives the live runs that wrote before {@code stale} its versions of the changed inputs. */
  static void mark(
      Step<? extends DatasetView> step,
      Run stale,
      @Nullable DataWindow window,
      List<String> changed) {
    DatasetView state = step.state();
    String job = SameWork.job(state, stale);
    RunInputs read = RunMetadata.of(stale).inputs();
    List<Run> others =
        state
            .datasets()
            .holds()
            .onWholeJob(job, read.key(), window)
            .filter(hold -> hold.run() != stale.id().value())
            .flatMap(hold -> Stream.ofNullable(state.runs().get(hold.run())))
            .filter(other -> !Versions.changed(state, other.submission()).containsAll(changed))
            .filter(other -> wroteFirst(other, stale))
            .toList();
    for (Run other : others) {
      RunInputs own = RunMetadata.of(other).inputs();
      Map<String, Long> versions = new TreeMap<>(own.versions());
      read.versions().forEach((name, version) -> versions.merge(name, version, Math::min));
      Submission next =
          RunMetadata.warned(
              RunMetadata.withInputs(
                  other.submission(), own.with(own.key(), versions, own.waiting())),
              WarningCode.DATASET_OVERWRITTEN.of(
                  "%s may have overwritten this run's results, using an older version of %s; run: signalbox repair %s"
                      .formatted(stale.id(), String.join(" and ", changed), job)));
      step.emit(new RunEvent.InputsRead(other.id(), next.origin().details()));
    }
  }

  private static boolean wroteFirst(Run run, Run other) {
    long lastMs = writeEnds(other).max().orElse(Long.MIN_VALUE);
    return writeEnds(run).anyMatch(endedMs -> endedMs <= lastMs);
  }

  /** When the successful attempts of the tasks that produce datasets ended. */
  private static LongStream writeEnds(Run run) {
    return IntStream.range(0, run.tasks().size())
        .filter(task -> TaskDatasets.produces(run, task).findAny().isPresent())
        .mapToObj(task -> run.task(task).last())
        .flatMap(Optional::stream)
        .filter(attempt -> attempt.state() == AttemptState.SUCCEEDED)
        .mapToLong(Attempt::endedMs);
  }
}
