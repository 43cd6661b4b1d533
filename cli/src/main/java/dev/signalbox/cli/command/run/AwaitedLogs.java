package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.cli.follow.LogCopy;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.text.Times;

/** Prints the logs of other runs that a finished run's tasks started and waited for. */
record AwaitedLogs(Session session, Screen screen) {
  void print(String runId) {
    try {
      print(session.getRun(runId));
    } catch (CliException e) {
      screen.errLine("signalbox: cannot show the logs of the separate runs: " + e.line());
    }
  }

  private void print(Run run) {
    for (Task task : run.getTasksList()) {
      String id = task.getValuesOrDefault("run", "");
      // Skip nested jobs, which have no attempts, and tasks with "wait: false", which end before
      // the run that they started.
      if (task.getKind().equals("job") && task.getAttemptsCount() > 0 && !id.isEmpty()) {
        Run other = session.getRun(id);
        var ended = Times.instant(task.getAttemptsList().getLast().getEndTime());
        if (other.hasEndTime() && !Times.instant(other.getEndTime()).isAfter(ended)) {
          screen.errLine("signalbox: %s ran %s %s".formatted(task.getName(), id, other.getName()));
          copyLogs(id);
          print(other);
        }
      }
    }
  }

  private void copyLogs(String id) {
    LogCopy copy = new LogCopy(screen, false);
    session.call(
        stub -> {
          copy.again();
          stub.logs(LogsRequest.newBuilder().setRun(id).build()).forEachRemaining(copy::chunk);
          return true;
        });
  }
}
