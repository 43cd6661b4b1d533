package dev.signalbox.core.compat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
import java.util.stream.Collectors;

/** Adapts a worker's reports to a cluster that has not finished its upgrade. */
public final class OlderReports {
  /** Starts the warnings in an attempt's message. */
  public static final String WARNING_NOTE = "warning: ";

  private OlderReports() {}

  /** Drops the optional details, such as resource usage, that the level cannot store yet. */
  public static Command at(FeatureLevel level, Command report) {
    return switch (report) {
      case AttemptCommand.ReportEnded end
          when !level.has(Feature.WARNINGS) && !end.outcome().warnings().isEmpty() ->
          at(level, end.with(withoutWarnings(end.outcome()), end.datasets()));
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

  /** Differences between releases matter most during an upgrade, so the message keeps those. */
  private static Outcome withoutWarnings(Outcome outcome) {
    String differences =
        outcome.warnings().stream()
            .filter(
                each ->
                    each.code().equals(WarningCode.RELEASE_CHANGED_RESULT.id())
                        || each.code().equals(WarningCode.RELEASE_KEPT_RESULT.id()))
            .map(Warning::text)
            .collect(Collectors.joining(" "));
    Outcome plain = outcome.withWarnings(List.of());
    return differences.isEmpty() ? plain : plain.withNote(WARNING_NOTE + differences);
  }
}
