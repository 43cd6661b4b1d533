package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.JobParameters;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.StoredValue;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Artifact;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.StoredItem;
import dev.signalbox.core.job.TaskDisplay;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck.Problem;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.core.validation.Variables;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Expands loops and nested jobs. Their tasks are appended to the run's job, and the task that was
 * expanded then depends on them. All that are due together are expanded at once, because each
 * expansion copies and checks the whole job.
 */
final class Expansion {
  /** A task cannot be expanded. The run stores the message. */
  private static final class ExpansionFailure extends Exception {
    private static final long serialVersionUID = 1;

    ExpansionFailure(String why) {
      super(why);
    }
  }

  private final Run run;
  private final RunContext context;
  private final List<TaskSpec> tasks;
  private final Set<String> addedNames = new LinkedHashSet<>();
  private final Map<Integer, String> rejected = new TreeMap<>();

  /** A lower bound for the size of the tasks. */
  private long bytes;

  Expansion(Run run, RunContext context) {
    this.run = run;
    this.context = context;
    this.tasks = new ArrayList<>(run.spec().tasks());
    bytes = context.rules().flow().bytesBeforeExpansion(run.spec());
  }

  private boolean isTaken(String name) {
    return run.spec().indexOf(name) >= 0 || addedNames.contains(name);
  }

  private boolean take(String name) {
    return !isTaken(name) && addedNames.add(name);
  }

  /** The error for each task that could not be expanded, keyed by task index. */
  Map<Integer, String> rejected() {
    return rejected;
  }

  /** The run's job with these tasks expanded; unchanged if it would be invalid or too large. */
  JobSpec of(List<Integer> due) {
    for (int index : due) {
      TaskSpec one = run.taskSpec(index);
      boolean items = one.fanOut().isDue();
      try {
        tasks.set(
            index,
            items
                ? forItems(one, context.resolver(run, index))
                : ofJob(index, context.resolver(run, index)));
      } catch (ExpansionFailure e) {
        rejected.put(index, code(items).message(String.valueOf(e.getMessage())));
      }
      if (isTooLarge()) {
        return rejectAll(due, tooLarge());
      }
    }
    JobSpec job = run.spec().withTasks(tasks);
    List<TaskSpec> changed = new ArrayList<>(tasks.subList(run.tasks().size(), tasks.size()));
    due.forEach(index -> changed.add(tasks.get(index)));
    List<Problem> problems =
        context.rules().flow().problems(job, changed, run.submission().effectiveParams());
    return problems.isEmpty() ? job : rejectAll(due, problems.getFirst().toString());
  }

  private JobSpec rejectAll(List<Integer> due, String why) {
    for (int index : due) {
      rejected.putIfAbsent(index, code(run.taskSpec(index).fanOut().isDue()).message(why));
    }
    return run.spec();
  }

  private void reserve(long more) throws ExpansionFailure {
    bytes += more;
    if (isTooLarge()) {
      throw new ExpansionFailure(tooLarge());
    }
  }

  private String tooLarge() {
    return "the run's tasks together would have more than the "
        + context.rules().flow().runBytesMax()
        + " bytes allowed; use fewer items, or move long scripts and arguments into assets";
  }

  private boolean isTooLarge() {
    return bytes > context.rules().flow().expansionBytesMax();
  }

  private static ErrorCode code(boolean items) {
    return items ? ErrorCode.TASK_FOR_EACH_FAILED : ErrorCode.TASK_JOB_FAILED;
  }

  /** Adds a task for each item of the loop, and returns the replacement for the loop's task. */
  private TaskSpec forItems(TaskSpec one, Resolver inputs) throws ExpansionFailure {
    Optional<StoredValue> stored =
        OutputPlan.workerList(one)
            .flatMap(inputs.values()::text)
            .flatMap(StoredValue::in)
            .filter(list -> list.items() > 0);
    List<TypedValue> items =
        stored.isEmpty() ? selected(one, typed(one, inputs), inputs) : List.of();
    int count = stored.map(StoredValue::items).orElse(items.size());
    int tasksMax = context.rules().flow().tasksMax();
    if (tasks.size() + count > tasksMax) {
      throw new ExpansionFailure(
          "with " + count + " items the run has more than " + tasksMax + " tasks");
    }
    if (!Bounds.isName(one.name() + "." + tasksMax)) {
      throw new ExpansionFailure("the task's name is too long to be counted for each item");
    }
    FanOut done = new FanOut("", List.of(), one.fanOut().atMost(), one.name());
    TaskSpec plain = one.withFanOut(done).withListLoop("").withWhen(one.when().withCondition(""));
    if (stored.isPresent()
        || (!one.fanOut().over().isEmpty() && list(one, inputs).type() == ValueType.JSON)) {
      plain = plain.with(TaskOption.TYPED_ITEMS, true);
    }
    List<TaskSpec> expanded =
        stored.isPresent()
            ? withStoredItems(plain, stored.get())
            : withItems(forAll(plain, one, items), items);
    if (one.isRound()) {
      chainRounds(expanded, one.get(TaskOption.REPEAT).until());
    }
    tasks.addAll(expanded);
    // The loop task becomes a placeholder. Only its item tasks keep the action and settings.
    return plain
        .withAction(context.rules().flow().loopOf(one.action()))
        .with(TaskOption.INLINE_JOB, List.of())
        .withEnv(Map.of())
        .withWorkdir("")
        .withFiles(FileSpec.NONE.withInherited(passedOn(one, expanded.isEmpty())))
        .withNeeds(expanded.stream().map(TaskSpec::name).toArray(String[]::new))
        .withWhen(expanded.isEmpty() ? TriggerRule.ALL_SUCCEEDED : TriggerRule.NONE_FAILED);
  }

  /** A loop without items has no dependencies left, so it holds the upstream artifacts itself. */
  private List<Artifact> passedOn(TaskSpec loop, boolean isEmpty) {
    return isEmpty && context.rules().flow().passesArtifactsThroughEmptyLoops()
        ? Artifacts.before(run, run.spec().indexOf(loop.name()))
        : loop.files().inherited();
  }

  /** Inserting an item that looks like a reference would let it read any value. */
  private static TaskSpec forAll(TaskSpec task, TaskSpec loop, List<TypedValue> items) {
    return !loop.fanOut().over().isEmpty()
            && items.stream().anyMatch(item -> FanOut.mayStartReference(item.text()))
        ? task.with(TaskOption.OPAQUE_ITEM, true).with(TaskOption.EXPRESSIONS, true)
        : task;
  }

  private List<TaskSpec> withItems(TaskSpec task, List<TypedValue> items) throws ExpansionFailure {
    List<String> texts = items.stream().map(TypedValue::text).toList();
    reserve(TaskSize.ofCopies(task, texts));
    List<TaskSpec> expanded = FanOut.tasks(task, texts, this::take);
    for (int i = 0; i < expanded.size(); i++) {
      if (task.action() instanceof Action.JobCall && context.rules().flow().recordsItems()) {
        // Record the item, so that nested tasks store their values by item and not by position.
        expanded.set(i, expanded.get(i).with(TaskOption.ITEM, List.of(texts.get(i))));
      }
      if (items.get(i).type() == ValueType.TEXT) {
        expanded.set(i, expanded.get(i).with(TaskOption.TEXT_ITEM, true));
      }
    }
    return expanded;
  }

  private List<TaskSpec> withStoredItems(TaskSpec task, StoredValue list) throws ExpansionFailure {
    TaskSpec later = TaskDisplay.withoutDescriptions(task);
    reserve(list.items() * TaskSize.of(later));
    List<TaskSpec> expanded = new ArrayList<>(list.items());
    for (int number = 1; expanded.size() < list.items(); number++) {
      String name = task.name() + "." + number;
      if (take(name)) {
        expanded.add(
            (expanded.isEmpty() ? task : later)
                .withName(name)
                .with(
                    TaskOption.STORED_ITEM,
                    List.of(new StoredItem(list.parts().getFirst(), expanded.size()))));
      }
    }
    return expanded;
  }

  /** Makes each repetition of a nested job follow the previous one until the condition holds. */
  private static void chainRounds(List<TaskSpec> rounds, String until) {
    Trigger again = new Trigger(TriggerRule.ALL_SUCCEEDED, "!(" + until + ")");
    for (int i = 0; i < rounds.size(); i++) {
      // A failed repetition stops the loop, even if the repeating task is optional.
      TaskSpec round = rounds.get(i).with(TaskOption.OPTIONAL, false);
      rounds.set(i, i == 0 ? round : round.withNeeds(rounds.get(i - 1).name()).withWhen(again));
    }
  }

  /** The items. They are stored as text, so a string such as "12" gets its type. */
  private List<TypedValue> typed(TaskSpec loop, Resolver inputs) throws ExpansionFailure {
    List<TypedValue> items = new ArrayList<>();
    items(loop, inputs).forEach(item -> items.add(TypedValue.untyped(item)));
    if (loop.fanOut().over().isEmpty() || !context.rules().values().of(loop).refinesItems()) {
      return items;
    }
    TypedValue list = list(loop, inputs);
    if ((list.type() == ValueType.JSON || loop.get(TaskOption.TYPED_ITEMS))
        && list.text().strip().startsWith("[")) {
      Map<String, String> json = JsonArray.fields(list.text()).orElse(Map.of());
      for (int i = 0; i < items.size(); i++) {
        if (TypedValue.ofJson(json.getOrDefault(Integer.toString(i), "null")).isTextLikeJson()) {
          items.set(i, new TypedValue(items.get(i).text(), ValueType.TEXT));
        }
      }
    }
    return items;
  }

  /** The items for which the loop's condition holds. The others get no task. */
  private static List<TypedValue> selected(TaskSpec loop, List<TypedValue> items, Resolver inputs)
      throws ExpansionFailure {
    if (!References.selectsItems(loop)) {
      return items;
    }
    List<TypedValue> selected = new ArrayList<>();
    for (TypedValue item : items) {
      try {
        TypedValue value =
            new TypedValue(
                loop.fanOut().over().isEmpty() ? inputs.text(item.text()) : item.text(),
                loop.get(TaskOption.TEXT_ITEM) ? ValueType.TEXT : item.type());
        Resolver withItem = inputs.with(loop, inputs.values().with("each", value.structured()));
        if (withItem.holds(loop.when().condition())) {
          selected.add(item);
        }
      } catch (ExpressionException e) {
        throw new ExpansionFailure(
            "its condition cannot be evaluated for the item %s: %s"
                .formatted(Quoting.quote(item.text()), e.explanation()));
      }
    }
    return selected;
  }

  private List<String> items(TaskSpec task, Resolver inputs) throws ExpansionFailure {
    FanOut fanOut = task.fanOut();
    if (fanOut.over().isEmpty()) {
      return fanOut.items();
    }
    TypedValue value = list(task, inputs);
    List<String> items;
    try {
      items =
          task.get(TaskOption.TYPED_VALUES)
              ? Items.exact(value)
              : context.rules().values().items(value);
    } catch (Items.InvalidListException e) {
      throw new ExpansionFailure(fanOut.over() + " " + e.getMessage());
    }
    if (items.stream().anyMatch(item -> context.rules().flow().rejectsItem(task, item))) {
      throw new ExpansionFailure(
          "an item of " + fanOut.over() + " holds ${, which would be replaced");
    }
    return items;
  }

  private TypedValue list(TaskSpec task, Resolver inputs) throws ExpansionFailure {
    String over = task.fanOut().over();
    boolean expressions = task.get(TaskOption.EXPRESSIONS) && Expression.parse(over).isPresent();
    if (!expressions && !inputs.values().has(ValueNames.key(over))) {
      throw new ExpansionFailure("there is no " + over + " to take its items from");
    }
    TypedValue value;
    try {
      value = inputs.value(over).or(() -> inputs.values().find(ValueNames.key(over))).orElseThrow();
    } catch (ExpressionException e) {
      throw new ExpansionFailure(e.explanation());
    }
    if (task.get(TaskOption.TYPED_VALUES)) {
      return Items.typed(value);
    }
    return expressions ? value : context.rules().values().of(task).loopList(over, value);
  }

  /** Adds the nested job's tasks, and returns the replacement for the calling task. */
  private TaskSpec ofJob(int index, Resolver inputs) throws ExpansionFailure {
    TaskSpec one = run.taskSpec(index);
    if (!(one.action() instanceof Action.NestedJob call)) {
      throw new IllegalStateException(one.name() + " runs no job");
    }
    String missing = context.rules().texts().unknownJob(Quoting.quote(call.name()));
    JobLookup.Called registered =
        inlineJob(index)
            .or(() -> context.jobs().called(call.name()))
            .orElseThrow(() -> new ExpansionFailure(missing + "; apply it, or correct the name"));
    if (depth(one) >= Action.NestedJob.DEPTH_MAX) {
      throw new ExpansionFailure(
          "more than " + Action.NestedJob.DEPTH_MAX + " jobs would run within each other");
    }
    // Count the nested job against the run's size limit first, so that an oversized run fails
    // before the parameter check, whose cost grows with the job's size.
    long reserved = context.rules().flow().reservedBytes(registered.spec());
    reserve(reserved);
    Values params = params(registered, call, inputs, one.callsInlineJob());
    if (one.callsInlineJob()) {
      params = InlineArguments.typed(params, call, inputs);
    }
    List<TaskSpec> expanded = new ArrayList<>(registered.spec().tasks().size());
    Assets assets = one.callsInlineJob() ? Assets.NONE : registered.spec().assets();
    long size = assets.bytes() + TaskSize.ofTexts(params.encoded().values());
    boolean repeated = TaskDisplay.isInLaterItem(run.spec(), index);
    for (TaskSpec written : checkedTasks(registered.spec(), call, inputs)) {
      TaskSpec task = repeated ? TaskDisplay.withoutDescriptions(written) : written;
      expanded.add(
          within(one, context.rules().recoveryOf(task).withJobTimeout(task, registered.spec())));
      size += TaskSize.of(expanded.getLast());
      if (size
          > Math.max(FlowRules.GENERATED_BYTES_MAX, context.rules().flow().expansionBytesMax())) {
        // Stop early: reserve throws at this size. Generated tasks copy the calling task's
        // dependencies, so even one nested job can grow beyond the limit.
        reserve(size);
      }
    }
    accept(expanded);
    reserve(size - reserved);
    return one.withAction(
            new Action.NestedJob(
                one.callsInlineJob() ? registered.spec().name() : call.name(),
                params,
                registered.version(),
                assets))
        .with(TaskOption.INLINE_JOB, List.of())
        .withNeeds(expanded.stream().map(TaskSpec::name).toArray(String[]::new))
        .withWhen(new Trigger(TriggerRule.NONE_FAILED, ""));
  }

  /** The job's tasks, with a warning if a null has widened a location in its parameters. */
  private List<TaskSpec> checkedTasks(JobSpec job, Action.NestedJob call, Resolver inputs)
      throws ExpansionFailure {
    try {
      Optional<Warning> widened = context.rules().flow().checkLocations(call.params(), inputs, job);
      return widened.isEmpty()
          ? job.tasks()
          : job.tasks().stream()
              .map(
                  task ->
                      KnownFiles.hasLocations(task)
                          ? PythonHazards.with(task, widened.get())
                          : task)
              .toList();
    } catch (ExpressionException e) {
      throw new ExpansionFailure(context.rules().texts().of(e));
    }
  }

  /** An inline job has the name, and so the namespace, the assets and the window of its caller. */
  private Optional<JobLookup.Called> inlineJob(int caller) {
    return run.taskSpec(caller)
        .inlineJob()
        .map(job -> job.as(TaskDatasets.job(run, caller), job.queue(), job.timeoutMs()))
        .map(job -> new JobLookup.Called(job.withAssets(run.assets(caller)), 1, true));
  }

  private int depth(TaskSpec task) {
    int depth = 0;
    TaskSpec each = task;
    while (!each.parent().isEmpty()) {
      each = run.taskSpec(run.spec().indexOf(each.parent()));
      depth++;
    }
    return depth;
  }

  /** All parameters of the nested job, checked like those of a run. */
  private Values params(
      JobLookup.Called registered, Action.NestedJob call, Resolver inputs, boolean inline)
      throws ExpansionFailure {
    JobSpec job = registered.spec();
    try {
      Submission alone = Submission.of(job).withParams(inputs.texts(call.params()));
      if (registered.scheduled() && context.rules().flow().passesWindows()) {
        alone = alone.withWindowOf(inputs.values().texts());
      }
      String problem = JobParameters.problem(job, alone.params()).orElse("");
      if (problem.isEmpty()) {
        problem =
            SubmissionCheck.check(alone).stream().findFirst().map(Problem::toString).orElse("");
      }
      if (inline
          && alone.params().values().stream()
              .anyMatch(text -> Bounds.bytes(text) > Bounds.VALUE_BYTES_MAX)) {
        throw new ExpansionFailure(
            "a parameter of a group can have 64 KiB; pass a longer list as an artifact, or loop over it with for-each");
      }
      if (!problem.isEmpty()) {
        throw new ExpansionFailure(
            "job " + job.name() + " cannot run with these params: " + problem);
      }
      Variables found = context.variablesOf(alone);
      if (!found.problem().isEmpty()) {
        throw new ExpansionFailure("job " + job.name() + " cannot run: " + found.problem());
      }
      return JobParameters.typed(
          alone.withVariables(found).effectiveValues(),
          job.parameters(),
          context.rules().values().of(job.rules())::storesType);
    } catch (ExpressionException e) {
      throw new ExpansionFailure(context.rules().texts().of(e));
    }
  }

  /** Adapts a nested job's task to the run. {@code parent} is the task that calls the job. */
  private TaskSpec within(TaskSpec parent, TaskSpec task) throws ExpansionFailure {
    String prefix = parent.name() + ".";
    if (!Bounds.isName(prefix + task.name())) {
      throw new ExpansionFailure("the name " + prefix + task.name() + " would be too long");
    }
    TaskSpec expanded = task.withName(prefix + task.name()).withParent(parent.name());
    if (context.rules().flow().recordsListLoops()) {
      expanded = expanded.withListLoop(task.listLoop().isEmpty() ? "" : prefix + task.listLoop());
    }
    return task.needs().isEmpty()
        ? expanded
            .withNeeds(parent.needs().toArray(String[]::new))
            .withWhen(parent.when().withCondition(task.when().condition()))
        : expanded.withNeeds(
            task.needs().stream().map(need -> prefix + need).toArray(String[]::new));
  }

  private void accept(List<TaskSpec> expanded) throws ExpansionFailure {
    if (tasks.size() + expanded.size() > context.rules().flow().tasksMax()) {
      throw new ExpansionFailure(
          "the run would have more than " + context.rules().flow().tasksMax() + " tasks");
    }
    for (TaskSpec task : expanded) {
      if (isTaken(task.name())) {
        throw new ExpansionFailure(
            "the run has a task " + task.name() + " already; rename one of them");
      }
    }
    expanded.forEach(task -> addedNames.add(task.name()));
    tasks.addAll(expanded);
  }
}
