package dev.signalbox.server.service.common;

import dev.signalbox.api.v1.RunWarning;
import dev.signalbox.core.compat.OlderReports;
import dev.signalbox.core.compat.RuleWarnings;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.LevelHistory;
import dev.signalbox.core.run.Attempt;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A run's warnings in the API. */
public final class RunWarnings {
  private static final int TASKS_MAX = 10;

  private RunWarnings() {}

  /** The differences between releases that the run has not recorded as warnings. */
  public static List<Warning> derived(Run run, LevelHistory levels) {
    Stream<Warning> ofCopies =
        IntStream.range(0, levels.predates(FeatureLevel.L6) ? run.tasks().size() : 0)
            .boxed()
            .flatMap(task -> ofMessages(run, task))
            .limit(TASKS_MAX);
    return Stream.concat(
            RuleWarnings.of(run, levels).stream().map(WarningCode.RELEASE_CHANGED_RESULT::of),
            ofCopies)
        .toList();
  }

  private static Stream<Warning> ofMessages(Run run, int task) {
    String name = run.taskSpec(task).name();
    return run.task(task).attempts().stream()
        .map(Attempt::message)
        .filter(message -> message.startsWith(OlderReports.WARNING_NOTE))
        .filter(_ -> RunMetadata.warnings(run).stream().allMatch(each -> each.task().isEmpty()))
        .map(message -> message.substring(OlderReports.WARNING_NOTE.length()))
        .map(text -> WarningCode.RUN_UNCODED.of(text).in(name))
        .limit(1);
  }

  public static dev.signalbox.api.v1.Run.Builder addTo(
      dev.signalbox.api.v1.Run.Builder message, List<Warning> warnings) {
    for (Warning warning : warnings) {
      message
          .addWarnings(warning.describe())
          .addWarningDetails(
              RunWarning.newBuilder()
                  .setCode(warning.code())
                  .setTask(warning.task())
                  .setMessage(warning.text())
                  .setRemedy(WarningCode.find(warning.code()).map(WarningCode::remedy).orElse(""))
                  .setMore(warning.more()));
    }
    return addCodes(message, warnings);
  }

  static dev.signalbox.api.v1.Run.Builder addCodes(
      dev.signalbox.api.v1.Run.Builder message, List<Warning> warnings) {
    for (Warning warning : warnings) {
      if (!message.getWarningCodesList().contains(warning.code())) {
        message.addWarningCodes(warning.code());
      }
    }
    return message;
  }

  /** {@code filter} is a code, {@code *} for any, or empty for no filter. */
  public static boolean matches(dev.signalbox.api.v1.Run run, String filter) {
    return filter.isEmpty()
        || (filter.equals("*")
            ? run.getWarningCodesCount() > 0
            : run.getWarningCodesList().contains(filter));
  }
}
