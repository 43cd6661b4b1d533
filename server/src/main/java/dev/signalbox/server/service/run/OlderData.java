package dev.signalbox.server.service.run;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.retry.PlannedRetry;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.server.service.common.LaterRuns;
import java.util.List;
import java.util.stream.Stream;

/** Finds the tables that a retry would replace with an older file than they have. */
final class OlderData {
  private OlderData() {}

  /** A location with a reference belongs to the run, unlike a query, which reads today's rows. */
  static PlannedRetry addWarning(PlannedRetry retry, Run retried, LaterRuns later) {
    List<String> tables =
        retry.submission().spec().allTasks().stream()
            .filter(task -> !retry.plan().reused().contains(task.name()))
            .flatMap(
                task ->
                    task.action() instanceof Action.Copy copy
                        ? Stream.of(copy.target())
                        : Stream.empty())
            .filter(copy -> copy.mode() == CopySpec.Mode.REPLACE && copy.load().contains("${"))
            .map(CopySpec::table)
            .filter(table -> !table.isEmpty() && !table.contains("${"))
            .toList();
    if (tables.isEmpty()) {
      return retry;
    }
    return retry.withWarnings(
        WarningCode.RETRY_OLDER_DATA,
        later.newerSuccess(retried).stream()
            .map(
                newer ->
                    "this replaces %s with older data than %s has loaded"
                        .formatted(String.join(", ", tables), newer))
            .toList());
  }
}
