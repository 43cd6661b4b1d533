package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.api.v1.WhyResponse;
import dev.signalbox.cli.session.Outcomes;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.text.Nearest;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code signalbox why}: what a run waits for. */
@Command(
    name = "why",
    customSynopsis = "signalbox why [OPTIONS] RUN [TASK]",
    description = {
      "Explain what a run is waiting for.",
      "",
      "A run can wait for its queue, a worker, another task, a point in time or a paused job.",
      ""
    },
    footer = {
      "",
      "Examples:",
      "  signalbox why r42",
      "  signalbox why r42/load",
      "  signalbox why nightly load"
    })
public final class WhyCommand extends SingleRunCommand {

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "TASK",
      description = "Explain only this task. With a run id, you can also write RUN/TASK.")
  private String task = "";

  public WhyCommand(ProcessContext context) {
    super(context);
  }

  @Override
  public Integer call() {
    String[] parts = run.split("/", 2);
    if (parts.length == 2 && RunId.parse(parts[0]).isPresent()) {
      run = parts[0];
      task = parts[1];
    }
    try (Session session = open()) {
      GetRequest request = selected();
      WhyResponse all = session.call(stub -> stub.why(request));
      WhyResponse why = task.isEmpty() ? all : ofTask(all, session.call(stub -> stub.get(request)));
      target.printer(context).document(why, () -> text(request.getRun(), why));
      return ExitCode.SUCCEEDED;
    }
  }

  /** What holds up the whole run holds up the task, too. If nothing does, its state is told. */
  private WhyResponse ofTask(WhyResponse why, Run whole) {
    List<String> names = whole.getTasksList().stream().map(Task::getName).toList();
    if (!names.contains(task)) {
      throw CliException.usage(
          ErrorCode.TASK_NOT_FOUND,
          "run " + whole.getId() + " has no task " + task + Nearest.sentence(task, names));
    }
    WhyResponse.Builder only = why.toBuilder().clearReasons();
    why.getReasonsList().stream()
        .filter(reason -> reason.getTask().isEmpty() || reason.getTask().equals(task))
        .forEach(only::addReasons);
    if (only.getReasonsCount() == 0) {
      Task found = whole.getTasks(names.indexOf(task));
      only.addReasonsBuilder()
          .setTask(task)
          .setText((found.getState() + " " + found.getMessage()).strip());
    }
    return only.build();
  }

  private String text(String of, WhyResponse why) {
    // What the status would say is among the reasons.
    String state = why.getStatus().getCode().name();
    StringBuilder text =
        new StringBuilder(
                why.getReasonsCount() > 0
                    ? of + " " + state
                    : Outcomes.summary(of, why.getStatus(), ""))
            .append('\n');
    for (WhyResponse.Reason reason : why.getReasonsList()) {
      text.append("  ").append(line(reason, context.clock().getZone())).append('\n');
    }
    return text.toString();
  }

  static String line(WhyResponse.Reason reason, ZoneId zone) {
    return (reason.getTask().isEmpty() ? "" : reason.getTask() + ": ")
        + Cells.printable(reason.getText())
        + (reason.hasUntil() ? ", at " + Times.full(reason.getUntil(), zone) : "");
  }
}
