package dev.signalbox.jobfile.tasks;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.jobfile.keys.TaskKeys;
import dev.signalbox.jobfile.yaml.Fields;
import dev.signalbox.jobfile.yaml.Problem.Place;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.YamlJson;
import dev.signalbox.jobfile.yaml.YamlNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Reads {@code for-each}. A literal list is expanded into task copies at parse time, and dependents
 * of the original depend on all copies. Expansion waits until run time for a reference, a list with
 * {@code at-most}, or a loop that must remain a single task.
 */
final class ForEach {
  private static final Pattern REFERENCE = Pattern.compile(TaskKeys.ITEMS_REFERENCE);

  private record Items(List<String> texts, Place place) {}

  private final Problems problems;
  private final GraphCheck graph;
  private final Map<String, Items> items = new HashMap<>();

  /** The total size of all item lists read so far. */
  private long itemBytes;

  /** A lower bound for the size of the expanded tasks. */
  private long taskBytes;

  ForEach(Problems problems, GraphCheck graph) {
    this.problems = problems;
    this.graph = graph;
  }

  /** Returns the loop to expand at run time; NONE if absent or expanded at parse time. */
  FanOut read(String task, Fields fields) {
    int atMost = TaskKeys.AT_MOST.get(fields);
    YamlNode node = TaskKeys.FOR_EACH.node(fields).orElse(null);
    if (TaskKeys.FAIL_FAST.get(fields) && !TaskKeys.AT_MOST.isIn(fields)) {
      TaskKeys.FAIL_FAST.reject(
          fields, "requires \"at-most\", without which all items start at once");
    }
    if (node == null) {
      if (TaskKeys.AT_MOST.isIn(fields)) {
        TaskKeys.AT_MOST.reject(fields, "requires \"for-each\"");
      }
      return FanOut.NONE;
    }
    Matcher reference = REFERENCE.matcher(node.text());
    if (reference.matches()
        && (reference.group(1).matches("[\\w.-]+")
            || Expression.parse(reference.group(1)).isPresent())) {
      return FanOut.over(reference.group(1), atMost);
    }
    if (itemBytes > Bounds.SPEC_BYTES_MAX) {
      return FanOut.NONE;
    }
    List<String> texts = node instanceof YamlNode.Mapping ? range(fields) : list(fields, node);
    itemBytes += TaskSize.ofTexts(texts);
    if (itemBytes > Bounds.SPEC_BYTES_MAX) {
      tooLarge(node.place());
    }
    // A "job" or "wait-for" task that produces a dataset is expanded at run time instead. Copies
    // made here have no environment variable that links them to their loop, so each would count as
    // a separate producer of the dataset.
    boolean producesAsOne =
        TaskKeys.PRODUCES.isIn(fields)
            && (TaskKeys.JOB.isIn(fields) || TaskKeys.WAIT_FOR.isIn(fields));
    if (atMost > 0 || hasTypedItems(fields) || producesAsOne) {
      return FanOut.of(texts, atMost);
    }
    items.put(task, new Items(texts, node.place()));
    return FanOut.NONE;
  }

  /** Whether an item is written as a list or a map. */
  static boolean hasTypedItems(Fields task) {
    return TaskKeys.FOR_EACH.node(task).orElse(null) instanceof YamlNode.Sequence list
        && !list.items().stream().allMatch(YamlNode.Scalar.class::isInstance);
  }

  private void tooLarge(Place place) {
    problems.add(
        place,
        ErrorCode.JOB_TOO_LARGE,
        "with these items the job has more than the "
            + Bounds.SPEC_BYTES_MAX
            + " bytes allowed; use fewer items, or move long scripts and arguments into assets");
  }

  /** Adds to the job's size, and returns whether it still fits. Reports only the first excess. */
  private boolean reserve(long bytes, Place place) {
    if (taskBytes <= Bounds.SPEC_BYTES_MAX && taskBytes + bytes > Bounds.SPEC_BYTES_MAX) {
      tooLarge(place);
    }
    taskBytes += bytes;
    return taskBytes <= Bounds.SPEC_BYTES_MAX;
  }

  private static List<String> list(Fields task, YamlNode node) {
    Predicate<YamlNode> valid =
        item ->
            Bounds.bytes(YamlJson.flatten(item).text()) <= Bounds.VALUE_BYTES_MAX
                && (item instanceof YamlNode.Scalar
                    || !YamlJson.flatten(item).text().contains("${"));
    if (node instanceof YamlNode.Sequence
        && !node.items().isEmpty()
        && node.items().stream().allMatch(valid)) {
      return node.items().stream().map(YamlJson::flatten).map(YamlNode::text).toList();
    }
    String forms =
        "must be a list of strings such as [north, south], a range such as {from: 1, to: 12}, or a"
            + " reference to a list: ${params.NAME}, ${vars.NAME} or ${tasks.TASK.NAME}";
    task.report(TaskKeys.FOR_EACH.name(), node, ErrorCode.JOB_WRONG_TYPE, forms);
    return List.of();
  }

  private static List<String> range(Fields task) {
    Fields range = TaskKeys.RANGE.open(task, TaskKeys.FOR_EACH);
    Optional<Integer> from = TaskKeys.FROM.find(range);
    Optional<Integer> to = TaskKeys.TO.find(range);
    if (!TaskKeys.FROM.isIn(range) || !TaskKeys.TO.isIn(range)) {
      if (!range.hasUnknown()) {
        range.report(ErrorCode.JOB_MISSING_KEY, "needs both \"from\" and \"to\"");
      }
    } else if (from.isPresent() && to.isPresent()) {
      long count = (long) to.get() - from.get() + 1;
      if (count < 1) {
        range.report(
            ErrorCode.JOB_INVALID_VALUE, "must count up, but \"to\" is less than \"from\"");
      } else if (count > Bounds.TASKS_MAX) {
        range.report(
            ErrorCode.JOB_INVALID_VALUE,
            "has " + count + " items; the limit is " + Bounds.TASKS_MAX);
      } else {
        return LongStream.rangeClosed(from.get(), to.get()).mapToObj(Long::toString).toList();
      }
    }
    return List.of();
  }

  /**
   * Converts the literal {@code for-each} lists that cannot be expanded at parse time into run-time
   * loops. Examples are loops that another task refers to as a whole, and those that save state or
   * use their item in an expression.
   */
  private List<TaskSpec> defer(List<TaskSpec> tasks) {
    Set<String> whole = new HashSet<>();
    Set<String> byItem = new HashSet<>();
    Set<String> names = tasks.stream().map(TaskSpec::name).collect(Collectors.toSet());
    for (TaskSpec task : tasks) {
      whole.addAll(task.get(TaskOption.TEARS_DOWN));
      if (!task.get(TaskOption.STATE).isEmpty()
          || task.callsInlineJob()
          || References.conditionReads(task, "each")
          || !task.get(TaskOption.EXPORTS).isEmpty()
          || task.get(TaskOption.SQL_REFERENCES).containsKey("each")) {
        whole.add(task.name());
      }
      for (Expression each : TaskExpressions.of(asLoop(task))) {
        if (each.root().equals("each") && !each.isPlain()) {
          whole.add(task.name());
        }
        each.source(names::contains)
            .ifPresent(loop -> (namesItem(each, loop) ? byItem : whole).add(loop));
      }
    }
    // If an item is not valid in a task name, parse-time copies are named by list index. State that
    // a nested job saves between runs would then follow the index instead of the item, so such
    // loops are expanded at run time.
    tasks.stream()
        .filter(
            task ->
                task.action() instanceof Action.JobCall
                    && !byItem.contains(task.name())
                    && !asLoop(task).fanOut().items().stream()
                        .allMatch(item -> Bounds.isName(task.name() + "." + item)))
        .forEach(task -> whole.add(task.name()));
    List<TaskSpec> result =
        tasks.stream().map(task -> whole.contains(task.name()) ? asLoop(task) : task).toList();
    items.keySet().removeAll(whole);
    return result;
  }

  private TaskSpec asLoop(TaskSpec task) {
    Items of = items.get(task.name());
    return of == null ? task : task.withFanOut(FanOut.of(of.texts(), 0));
  }

  /** Whether the reference reads a single item's task, as {@code tasks.load.north.rows} does. */
  private boolean namesItem(Expression reference, String loop) {
    Items of = items.get(loop);
    String rest = reference.path().substring("tasks.".length() + loop.length() + 1);
    return of != null
        && (rest.matches("[0-9]+\\..+")
            || of.texts().stream().anyMatch(item -> rest.startsWith(item + ".")));
  }

  /** Replaces each literal {@code for-each} task with its copies, and updates dependencies. */
  List<TaskSpec> expand(List<TaskSpec> written) {
    if (items.isEmpty()) {
      return written;
    }
    List<TaskSpec> tasks = defer(written);
    Set<String> taken = new HashSet<>();
    tasks.forEach(task -> taken.add(task.name()));
    Map<String, List<TaskSpec>> itemsByLoop = new LinkedHashMap<>();
    for (TaskSpec task : tasks) {
      Items of = items.get(task.name());
      itemsByLoop.put(task.name(), of == null ? List.of(task) : copies(task, of, taken));
    }
    List<TaskSpec> expanded = new ArrayList<>();
    for (TaskSpec task : tasks) {
      List<TaskSpec> copies = itemsByLoop.getOrDefault(task.name(), List.of());
      String[] needs = needs(task, itemsByLoop);
      // Counts the added size: each copy depends on every copy of its upstream tasks.
      long added = TaskSize.ofTexts(List.of(needs)) - TaskSize.ofTexts(task.needs());
      Optional<Items> cause =
          task.needs().stream().map(items::get).filter(Objects::nonNull).findFirst();
      if (cause.isPresent() && !reserve(Math.max(0, added) * copies.size(), cause.get().place())) {
        return tasks;
      }
      copies.forEach(copy -> expanded.add(copy.withNeeds(needs)));
    }
    return expanded;
  }

  private static String[] needs(TaskSpec task, Map<String, List<TaskSpec>> itemsByLoop) {
    return task.needs().stream()
        .flatMap(need -> itemsByLoop.getOrDefault(need, List.of()).stream())
        // Keeps one more than the limit, so that job validation reports the excess.
        .limit(Bounds.NEEDS_MAX + 1)
        .map(TaskSpec::name)
        .toArray(String[]::new);
  }

  private List<TaskSpec> copies(TaskSpec task, Items of, Set<String> taken) {
    if (taken.size() - 1 + of.texts().size() > Bounds.TASKS_MAX) {
      problems.add(
          of.place(),
          ErrorCode.JOB_TOO_LARGE,
          "with these items the job has more than " + Bounds.TASKS_MAX + " tasks");
      return List.of();
    }
    if (!Bounds.isName(task.name() + "." + Bounds.TASKS_MAX)) {
      problems.add(
          of.place(),
          ErrorCode.JOB_TOO_LARGE,
          "the task name is too long to append an item number; shorten it");
      return List.of();
    }
    if (!reserve(TaskSize.ofCopies(task, of.texts()), of.place())) {
      return List.of();
    }
    List<TaskSpec> copies =
        FanOut.tasks(task, of.texts(), taken::add).stream()
            .map(copy -> copy.withListLoop(task.name()))
            .toList();
    copies.forEach(copy -> graph.addTask(copy.name(), graph.placeOf(task.name())));
    return copies;
  }
}
