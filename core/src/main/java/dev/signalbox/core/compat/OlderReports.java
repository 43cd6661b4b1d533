package dev.signalbox.core.compat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.Usage;
import java.util.List;

/** Adapts a worker's reports to a cluster that has not finished its upgrade. */
public final class OlderReports {
  private OlderReports() {}

  /** Drops the optional details, such as resource usage, that the level cannot store yet. */
  public static Command at(FeatureLevel level, Command report) {
    return switch (report) {
      case AttemptCommand.ReportEnded end when !level.has(Feature.CHECKS) -> {
        var plain = end.with(end.outcome().withUsage(Usage.NONE), end.datasets().with(List.of()));
        yield level.has(Feature.QUOTAS) ? plain : plain.withoutOutputBytes();
      }
      case AttemptCommand.ReportChildren(var key, var children)
          when !level.has(Feature.DBT_GRAPH) ->
          new AttemptCommand.ReportChildren(
              key, children.stream().map(child -> child.with(List.of(), List.of())).toList());
      default -> report;
    };
  }
}
