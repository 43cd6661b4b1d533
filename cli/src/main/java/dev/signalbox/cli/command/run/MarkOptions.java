package dev.signalbox.cli.command.run;

import dev.signalbox.api.v1.MarkRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.session.Session;
import dev.signalbox.cli.session.TargetOptions;
import dev.signalbox.cli.source.JobFiles;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.ExitCode;
import dev.signalbox.core.error.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and logic that {@code mark} and {@code skip} share, for one run or many. */
final class MarkOptions {
  private static final Set<String> UNFINISHED = Set.of("WAITING", "READY", "RUNNING");
  private static final int NAMES_MAX = 10;

  @Option(names = "--reason", paramLabel = "TEXT", description = "The reason to record in the run.")
  private String reason = "";

  @Mixin private RunFilters filters = new RunFilters();
  @Mixin private TargetOptions target = new TargetOptions();

  /** Returns the exit code. {@code words} are a run and a task, or with filters only a task. */
  int mark(ProcessContext context, List<String> words, String state) {
    if (words.size() > 2) {
      throw CliException.usage(
          ErrorCode.CLI_OPTION_CONFLICT, "too many arguments; specify one run and one task");
    }
    String run = words.size() > 1 ? words.getFirst() : "";
    boolean many = filters.given(run);
    MarkRequest.Builder request =
        MarkRequest.newBuilder()
            .setTask(words.getLast())
            .setState(state.toUpperCase(Locale.ROOT))
            .setReason(reason)
            .setAuthor(JobFiles.author(context));
    try (Session session = Session.open(context, target)) {
      if (!many) {
        send(context, session, request.setRun(filters.one(context, run)).build());
        return ExitCode.SUCCEEDED;
      }
      List<Run> live = filters.find(context, session, "QUEUED", "RUNNING");
      if (live.isEmpty()) {
        context.terminal().printErr("no active runs match the filters\n");
      }
      return RunFilters.each(
          context,
          live.reversed(),
          each -> send(context, session, request.setRun(each.getId()).build()));
    }
  }

  private void send(ProcessContext context, Session session, MarkRequest request) {
    Run marked = session.call(stub -> stub.mark(request));
    String message =
        marked.getId()
            + "/"
            + request.getTask()
            + " is "
            + request.getState().toLowerCase(Locale.ROOT);
    target.printer(context).document(marked, () -> message + "\n");
    List<String> overtaken = overtaken(marked, request.getTask());
    if (!overtaken.isEmpty()) {
      context
          .terminal()
          .printErr(
              "warning: the tasks after %s no longer wait for these unfinished tasks: %s\n"
                  .formatted(request.getTask(), String.join(", ", overtaken)));
    }
  }

  /**
   * Returns the unfinished dependencies of a task that is marked as skipped or succeeded. The task
   * ends at once, so its downstream tasks no longer wait for those dependencies.
   */
  private static List<String> overtaken(Run run, String name) {
    boolean isLoop = run.getTasksList().stream().noneMatch(task -> task.getName().equals(name));
    Predicate<String> isMarked = task -> isLoop ? task.startsWith(name + ".") : task.equals(name);
    Set<String> needs = new HashSet<>();
    boolean hasDependents = false;
    for (Task task : run.getTasksList()) {
      if (isMarked.test(task.getName())) {
        needs.addAll(task.getNeedsList());
      }
      hasDependents |=
          !task.getState().equals("SKIPPED") && task.getNeedsList().stream().anyMatch(isMarked);
    }
    return run.getTasksList().stream()
        .filter(task -> needs.contains(task.getName()) && UNFINISHED.contains(task.getState()))
        .map(Task::getName)
        .limit(hasDependents ? NAMES_MAX : 0)
        .toList();
  }
}
