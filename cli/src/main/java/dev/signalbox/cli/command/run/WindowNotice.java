package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.text.Cells;
import java.util.Optional;

/** Shows the data interval that the server chose for a manual run of a scheduled job. */
final class WindowNotice {
  private WindowNotice() {}

  static Optional<String> of(RunRequest request, Run run) {
    if (request.containsParams("window_date")
        && !run.containsParams("tick")
        && run.getSpec().toString().contains("${run.date")) {
      return Optional.of(
          "warning: window_date does not change run.date; to repeat a scheduled run, give its scheduled time instead: -p tick=TIME");
    }
    if (!run.containsParams("window_start")
        || !run.containsParams("window_end")
        || request.containsParams("window_start")) {
      return Optional.empty();
    }
    String window =
        "window %s to %s"
            .formatted(run.getParamsOrThrow("window_start"), run.getParamsOrThrow("window_end"));
    String date = request.getParamsOrDefault("window_date", "");
    boolean named =
        request.containsParams("tick")
            || (!date.isEmpty() && run.getParamsOrThrow("window_start").startsWith(date));
    boolean implied = !named && request.getRetry().isEmpty();
    return Optional.of(
        Cells.printable(window)
            + (implied ? ", for the latest scheduled time; -p tick=TIME selects another" : ""));
  }

  static void show(Session session, RunRequest request, Job accepted) {
    try {
      of(request, session.getRun(accepted.getId())).ifPresent(session.link()::notice);
    } catch (CliException e) {
      // The run is already submitted, so this must not fail the command.
      session.link().notice("see the run's parameters with: signalbox status " + accepted.getId());
    }
  }
}
