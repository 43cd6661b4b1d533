package dev.signalbox.cli.render;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.Task;
import dev.signalbox.cli.terminal.Style;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.cli.text.Durations;
import dev.signalbox.cli.text.Table;
import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.cli.text.Times;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.text.ByteSizes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

public final class RunText {
  /** The outputs with which Python tasks pass exact values to each other. */
  private static final Set<String> PYTHON_ENCODINGS =
      Set.of("result_typed", "result_items", "result_item");

  private static final Pattern BEFORE_ERROR =
      Pattern.compile(
          "^((task \\S+|SB-\\w+-\\d+|exit code \\d+|statement \\d+ failed[^:]*|\\w+ Error): )+");

  private static final int NAMES_CHARS_MAX = 120;

  private final Clock clock;
  private final Style style;
  private final int width;

  public RunText(Terminal terminal, Clock clock) {
    this.clock = clock;
    style = terminal.outStyle();
    width = terminal.outWidth();
  }

  /** One run with its tasks and attempts. */
  public String show(Run run) {
    StringBuilder text = new StringBuilder();
    text.append(style.bold(run.getId() + " " + run.getName()))
        .append("  ")
        .append(style.state(run.getState()));
    if (!run.getMessage().isEmpty()) {
      text.append(": ").append(Cells.printable(run.getMessage()));
    }
    text.append('\n').append(style.dim(facts(run))).append('\n');
    if (!repair(run).isEmpty()) {
      text.append(repair(run)).append('\n');
    }
    text.append(RetryText.unreleased(run)).append(warnings(run));
    for (Task task : run.getTasksList()) {
      new TreeMap<>(task.getStateReadMap())
          .forEach(
              (name, value) ->
                  text.append(
                          style.dim(
                              task.getName()
                                  + " read state."
                                  + name
                                  + "="
                                  + Cells.printable(value)))
                      .append('\n'));
    }
    run.getParamsMap().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            p ->
                text.append(style.dim(param(p.getKey()) + "=" + Cells.printable(p.getValue())))
                    .append('\n'));
    if (run.getTasksCount() > 0) {
      text.append('\n');
      text.append(tasks(run).text(width, style));
    }
    run.getTasksList().stream()
        .filter(task -> task.getApproval().getOpen())
        .forEach(task -> text.append(approval(run, task)));
    return text.toString();
  }

  private static String param(String name) {
    return ValueNames.isVariable(name) ? name : "param " + name;
  }

  /** The tasks as a tree. */
  public String graph(Run run) {
    Map<String, Task> tasks = new LinkedHashMap<>();
    run.getTasksList().forEach(task -> tasks.put(task.getName(), task));
    Map<String, List<String>> needs = new LinkedHashMap<>();
    tasks.forEach(
        (name, task) ->
            needs.put(
                name,
                task.getChildOf().isEmpty() ? task.getNeedsList() : List.of(task.getChildOf())));
    Table table = new Table("TASK", "STATE", "ALSO AFTER", "MESSAGE");
    for (TaskTree.Line line : TaskTree.of(needs)) {
      Task task = Objects.requireNonNull(tasks.get(line.task()));
      List<String> also = wrapped(line.also());
      String message = Cells.labelled(task.getLabel(), message(task));
      table.row(line.label(), state(task), also.getFirst(), message);
      for (String more : also.subList(1, also.size())) {
        table.row("", "", more);
      }
    }
    return table.text(width, style);
  }

  /** Wraps names into lines, because one wide cell would widen every row of the table. */
  private static List<String> wrapped(List<String> names) {
    List<String> lines = new ArrayList<>();
    String line = "";
    for (String name : names) {
      if (line.isEmpty()) {
        line = name;
      } else if (line.length() + name.length() < NAMES_CHARS_MAX) {
        line += ", " + name;
      } else {
        lines.add(line + ",");
        line = name;
      }
    }
    lines.add(line);
    return lines;
  }

  public String list(List<Run> runs) {
    // Omit the queue column if all runs use the default queue, to leave room for the messages.
    boolean queues = runs.stream().anyMatch(run -> !run.getQueue().equals("default"));
    List<String> head = new ArrayList<>(List.of("RUN", "NAME", "STATE", "CREATED", "TOOK"));
    if (queues) {
      head.add("QUEUE");
    }
    boolean callers = runs.stream().anyMatch(run -> !run.getStartedBy().isEmpty());
    if (callers) {
      head.add("BY");
    }
    head.add("MESSAGE");
    Table table = new Table(head);
    table.keepWhole("CREATED");
    for (Run run : runs) {
      List<Cell> cells = new ArrayList<>();
      cells.add(Cell.left(run.getId()));
      cells.add(Cell.left(run.getName()));
      cells.add(state(run.getState()));
      cells.add(Cell.left(time(run.getCreateTime())));
      cells.add(Cell.right(took(run)));
      if (queues) {
        cells.add(Cell.left(run.getQueue()));
      }
      if (callers) {
        cells.add(Cell.left(Cells.printable(run.getStartedBy())));
      }
      // On a terminal, strip the error's prefixes to save space.
      String message =
          width > 0 ? BEFORE_ERROR.matcher(run.getMessage()).replaceFirst("") : run.getMessage();
      String mark = run.getUnreleasedCount() > 0 ? "resources not released" : repair(run);
      if (run.getWarningCodesCount() > 0) {
        mark +=
            (mark.isEmpty() ? "" : "; ")
                + "warning: "
                + Cells.printable(String.join(", ", run.getWarningCodesList()));
      }
      cells.add(Cell.left((mark.isEmpty() ? "" : "(" + mark + ") ") + Cells.printable(message)));
      table.add(cells);
    }
    return table.text(width, style);
  }

  /** Formats the latest failure for display below the list, whose rows truncate errors. */
  public String latestFailure(List<Run> newestFirst, String options) {
    return newestFirst.stream()
        .filter(RunText::failed)
        .findFirst()
        .map(
            run ->
                "\n"
                    + run.getId()
                    + " failed: "
                    + Cells.printable(run.getMessage())
                    + nextSteps(run, options))
        .orElse("");
  }

  /** Suggests commands to run after a failure. The {@code options} select the same server. */
  public String nextSteps(Run run, String options) {
    String target = options + run.getId();
    return failed(run)
        ? "\n"
            + style.dim("see: signalbox logs " + target + "; to retry: signalbox retry " + target)
            + "\n"
            + RetryText.reusedInputs(run, options).map(hint -> style.dim(hint) + "\n").orElse("")
            + (run.getChangedJobsCount() == 0
                ? ""
                : style.dim(RetryText.changedJobs(run.getChangedJobsList())) + "\n")
            + (run.getNewerVersion() == 0
                ? ""
                : style.dim(RetryText.newerVersion(run.getNewerVersion())) + "\n")
        : "";
  }

  private static boolean failed(Run run) {
    return run.getState().equals("FAILED") && repair(run).isEmpty();
  }

  private static String repair(Run run) {
    if (!run.getRepairedBy().isEmpty()) {
      return "repaired by " + run.getRepairedBy();
    }
    return run.getSupersededBy().isEmpty() ? "" : "superseded by " + run.getSupersededBy();
  }

  private String facts(Run run) {
    StringBuilder facts = new StringBuilder();
    facts.append("created ").append(time(run.getCreateTime()));
    if (run.hasStartTime()) {
      facts.append(", started ").append(time(run.getStartTime()));
    }
    if (run.hasEndTime()) {
      facts.append(", ended ").append(time(run.getEndTime()));
    }
    String took = took(run);
    if (!took.isEmpty()) {
      facts.append(" (").append(took).append(')');
    }
    if (!run.getQueue().isEmpty()) {
      facts.append("; queue ").append(run.getQueue());
    }
    if (run.getPriority() != 0) {
      facts.append(", priority ").append(run.getPriority());
    }
    // A webhook's run has the cause manual.
    if (!run.getCause().isEmpty() && !run.getStartedBy().equals("webhook")) {
      facts.append("; ").append(run.getCause());
    }
    if (!run.getRetryOf().isEmpty()) {
      facts
          .append(" of ")
          .append((run.getRetryOf() + " " + Cells.printable(run.getRetryNote())).strip());
    }
    if (!run.getBackfill().isEmpty()) {
      facts.append(' ').append(run.getBackfill());
      facts.append(" for ").append(run.getParamsOrDefault("tick", ""));
    }
    if (!run.getCommit().isEmpty()) {
      facts.append("; commit ").append(run.getCommit(), 0, Math.min(10, run.getCommit().length()));
    }
    if (!run.getStartedBy().isEmpty()) {
      facts.append("; started by ").append(Cells.printable(run.getStartedBy()));
    }
    return facts.toString();
  }

  /** Moves each child task after its parent. The API lists child tasks last. */
  private static List<Task> withChildrenInPlace(Run run) {
    return run.getTasksList().stream()
        .collect(
            Collectors.groupingBy(
                task -> task.getChildOf().isEmpty() ? task.getName() : task.getChildOf(),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private Table tasks(Run run) {
    List<String> head = new ArrayList<>(List.of("TASK", "STATE", "ATTEMPT", "EXIT", "TOOK"));
    head.addAll(run.hasCpuTime() ? List.of("CPU", "MEMORY", "MESSAGE") : List.of("MESSAGE"));
    Table table = new Table(head);
    for (Task task : withChildrenInPlace(run)) {
      if (task.getAttemptsCount() == 0) {
        List<Cell> cells = new ArrayList<>(List.of(Cell.left(task.getName()), state(task)));
        cells.addAll(Collections.nCopies(head.size() - cells.size() - 1, Cell.right("")));
        cells.add(Cell.left(Cells.labelled(task.getLabel(), task.getMessage())));
        table.add(cells);
      }
      for (int i = 0; i < task.getAttemptsCount(); i++) {
        boolean last = i == task.getAttemptsCount() - 1;
        List<Cell> cells = new ArrayList<>(attempt(task, task.getAttempts(i), last));
        if (run.hasCpuTime()) {
          cells.addAll(cells.size() - 1, usage(task.getAttempts(i)));
        }
        table.add(cells);
      }
    }
    return table;
  }

  private static List<Cell> usage(Attempt attempt) {
    Duration cpu = Times.duration(attempt.getCpuTime());
    long bytes = attempt.getPeakMemoryBytes();
    return List.of(
        Cell.right(attempt.hasCpuTime() ? Durations.show(cpu) : ""),
        Cell.right(bytes > 0 ? ByteSizes.text(bytes) : ""));
  }

  private static String approval(Run run, Task task) {
    var approval = task.getApproval();
    List<String> lines =
        new ArrayList<>(List.of(task.getName() + " asks: " + approval.getQuestion()));
    if (approval.getByCount() > 0) {
      lines.add("  approvers: " + String.join(", ", approval.getByList()));
    }
    for (var input : approval.getInputsList()) {
      String form =
          input.getChoicesCount() > 0 ? String.join("|", input.getChoicesList()) : input.getType();
      String preset = input.hasDefault() ? "default: " + input.getDefault() : "required";
      lines.add(
          "  -p %s=<%s> (%s) %s"
              .formatted(input.getName(), form, preset, input.getHelp())
              .stripTrailing());
    }
    lines.add("  to answer: signalbox approve|reject " + run.getId() + " " + task.getName());
    return lines.stream().map(Cells::printable).collect(Collectors.joining("\n", "\n", "\n"));
  }

  private static String message(Task task) {
    String own = task.getApproval().getOpen() ? "waits for approval" : task.getMessage();
    return own + (own.isEmpty() || outputs(task).isEmpty() ? "" : "; ") + outputs(task);
  }

  private static String outputs(Task task) {
    List<String> values = new ArrayList<>();
    task.getValuesMap().entrySet().stream()
        .filter(
            each ->
                !PYTHON_ENCODINGS.contains(each.getKey()) || !each.getValue().contains("\"$type\""))
        .map(
            each ->
                OutputPlan.isLarge(each.getKey(), each.getValue())
                    ? each.getKey() + " (large; see --json)"
                    : each.getKey() + "=" + each.getValue())
        .forEach(values::add);
    task.getOmittedValuesList().forEach(name -> values.add(name + " (large; not loaded)"));
    return values.isEmpty() ? "" : "outputs: " + String.join(", ", values);
  }

  /** Formats an attempt's row. The last attempt's row shows the task's state. */
  private List<Cell> attempt(Task task, Attempt attempt, boolean last) {
    String message = last && attempt.getMessage().isEmpty() ? message(task) : attempt.getMessage();
    String exit =
        attempt.getSignal() != 0
            ? "signal " + attempt.getSignal()
            : attempt.hasExitCode() ? Integer.toString(attempt.getExitCode()) : "";
    return List.of(
        Cell.left(task.getName()),
        last ? state(task) : state(attempt.getState()),
        Cell.right(Integer.toString(attempt.getNumber())),
        Cell.right(exit),
        Cell.right(
            took(
                attempt.hasStartTime(),
                attempt.getStartTime(),
                attempt.hasEndTime(),
                attempt.getEndTime())),
        Cell.left(Cells.labelled(task.getLabel(), message)));
  }

  private Cell state(Task task) {
    return task.getOptionalFailure() ? Cell.left("FAILED (optional)") : state(task.getState());
  }

  private Cell state(String state) {
    return Cell.left(state).with(text -> style.state(state, text));
  }

  private String time(Timestamp time) {
    return Times.full(time, clock.getZone());
  }

  private String took(Run run) {
    return took(run.hasStartTime(), run.getStartTime(), run.hasEndTime(), run.getEndTime());
  }

  private String took(boolean started, Timestamp start, boolean ended, Timestamp end) {
    if (!started) {
      return "";
    }
    Instant until = ended ? Times.instant(end) : clock.instant();
    return Durations.show(Duration.between(Times.instant(start), until));
  }

  /** An older server sends no codes. */
  private static String warnings(Run run) {
    List<String> texts = new ArrayList<>(run.getWarningsList());
    for (int i = 0; i < Math.min(texts.size(), run.getWarningDetailsCount()); i++) {
      texts.set(i, texts.get(i) + " [" + run.getWarningDetails(i).getCode() + "]");
    }
    return RetryText.warnings(texts);
  }
}
