package dev.signalbox.server.service.run;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.retry.Work;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.submission.SeparateRuns;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.server.service.common.LaterRuns;
import dev.signalbox.server.service.common.RunFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Warns if a retry repeats work that a later run has done. */
record RepairedWork(Run before, RunFinder runs, LaterRuns later) {
  PlannedRetry addWarnings(PlannedRetry retry) {
    if (!LevelRules.at(runs.replica().levels().active()).common().recovery().carriesOver()) {
      return retry;
    }
    List<String> warnings = new ArrayList<>();
    // The plan itself warns of a repair by another retry.
    repairOf(before)
        .filter(repair -> later.family(before).stream().noneMatch(run -> run.id().equals(repair)))
        .map(
            repair ->
                "%s has already repaired %s, so this repeats its work"
                    .formatted(repair, before.id()))
        .ifPresent(warnings::add);
    for (int task = 0; task < before.tasks().size(); task++) {
      String name = before.taskSpec(task).name();
      SeparateRuns.failed(before, task)
          .filter(_ -> retry.plan().tasks().contains(name))
          .flatMap(runs.history()::find)
          .flatMap(this::repairOf)
          .map(
              repair ->
                  "%s has already repaired the run that task %s started, so this repeats its work; to avoid that, add --done %2$s"
                      .formatted(repair, name))
          .ifPresent(warnings::add);
    }
    return retry.withWarnings(WarningCode.RETRY_REPEATED_WORK, warnings);
  }

  private Optional<RunId> repairOf(Run failed) {
    return Optional.ofNullable(
        later.repairs().of(failed.spec().name(), Work.of(failed)).repairedBy());
  }
}
