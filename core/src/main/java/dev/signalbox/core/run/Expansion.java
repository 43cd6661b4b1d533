package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.Items;
import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.expression.TypedValue;
import dev.signalbox.core.expression.ValueType;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.registry.JobVersion;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.validation.SpecCheck.Problem;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.core.validation.Variables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What becomes of a run's job when others are made of some of its tasks: one for each of several
 * items, or those of another job. They are added at its end, under the names of those that they are
 * made of, which wait for them. All that are due together are done at once, since it costs as much
 * as the run has tasks.
 */
final class Expansion {
  /** Nothing can be made of one of them, and the message says why. */
  private static final class Impossible extends Exception {
    private static final long serialVersionUID = 1;

    Impossible(String why) {
      super(why);
    }
  }

  private static final String TOO_LARGE =
      "the run's tasks together would have more than the "
          + Bounds.SPEC_BYTES_MAX
          + " bytes allowed; use fewer items, or move long scripts and arguments into assets";

  private static final Action NOTHING = new Action.Command(List.of("true"));

  /**
   * Below {@link Feature#BOUNDED_EXPANSION}, tasks were made first and measured afterwards. Replay
   * still does that, with the same message, as long as it is safe.
   */
  private static final long REPLAYED_BYTES_MAX = 8L * Bounds.SPEC_BYTES_MAX;

  private final Run run;
  private final RunContext context;
  private final List<TaskSpec> tasks;
  private final Set<String> names = new LinkedHashSet<>();
  private final Map<Integer, String> refused = new TreeMap<>();

  /** A lower bound for the size of the tasks that were added. */
  private long bytes;

  Expansion(Run run, RunContext context) {
    this.run = run;
    this.context = context;
    this.tasks = new ArrayList<>(run.spec().tasks());
    tasks.forEach(task -> names.add(task.name()));
  }

  /** Why nothing could be made of some of them, by their indices. */
  Map<Integer, String> refused() {
    return refused;
  }

  /** The run's job with the tasks that are made of these; without any if that is too much. */
  JobSpec of(List<Integer> makers) {
    for (int maker : makers) {
      TaskSpec one = run.taskSpec(maker);
      boolean items = one.fanOut().isDue();
      try {
        tasks.set(maker, items ? forItems(one, run.inputs(maker)) : ofJob(one, run.inputs(maker)));
      } catch (Impossible e) {
        refused.put(maker, code(items).message(String.valueOf(e.getMessage())));
      }
      if (isTooLarge()) {
        return refuseAll(makers, TOO_LARGE);
      }
    }
    JobSpec job = run.spec().withTasks(tasks);
    List<Problem> problems = new SpecCheck(job, run.submission().effectiveParams()).result();
    return problems.isEmpty() ? job : refuseAll(makers, problems.getFirst().toString());
  }

  private JobSpec refuseAll(List<Integer> makers, String why) {
    for (int maker : makers) {
      refused.putIfAbsent(maker, code(run.taskSpec(maker).fanOut().isDue()).message(why));
    }
    return run.spec();
  }

  private void reserve(long more) throws Impossible {
    bytes += more;
    if (isTooLarge()) {
      throw new Impossible(TOO_LARGE);
    }
  }

  private boolean isTooLarge() {
    boolean bounded = context.level().has(Feature.BOUNDED_EXPANSION);
    return bytes > (bounded ? Bounds.SPEC_BYTES_MAX : REPLAYED_BYTES_MAX);
  }

  private static ErrorCode code(boolean items) {
    return items ? ErrorCode.TASK_FOR_EACH_FAILED : ErrorCode.TASK_JOB_FAILED;
  }

  // ---- for each item -------------------------------------------------------------------------

  /** Gives what stands for the tasks that it adds. */
  private TaskSpec forItems(TaskSpec one, Map<String, String> inputs) throws Impossible {
    List<String> items = items(one, inputs);
    if (tasks.size() + items.size() > Bounds.TASKS_MAX) {
      throw new Impossible(
          "with " + items.size() + " items the run has more than " + Bounds.TASKS_MAX + " tasks");
    }
    if (!Bounds.isName(one.name() + "." + Bounds.TASKS_MAX)) {
      throw new Impossible("the task's name is too long to be counted for each item");
    }
    FanOut done = new FanOut("", List.of(), one.fanOut().atMost(), one.name());
    TaskSpec plain = one.withFanOut(done).withWhen(one.when().withCondition(""));
    if (!one.fanOut().over().isEmpty() && list(one, inputs).type() == ValueType.JSON) {
      plain = plain.with(TaskOption.TYPED_ITEMS, true);
    }
    reserve(TaskSize.ofCopies(plain, items));
    List<TaskSpec> made = FanOut.tasks(plain, items, names);
    if (one.action() instanceof Action.SubJob && context.level().has(Feature.TASK_STATE)) {
      // The state of the nested tasks belongs to the item, whatever its position is.
      for (int i = 0; i < made.size(); i++) {
        made.set(i, made.get(i).with(TaskOption.ITEM, List.of(items.get(i))));
      }
    }
    for (int i = 0; one.isRound() && i < made.size(); i++) {
      // A failed round ends the repetition, even if that is optional as a whole.
      TaskSpec round = made.get(i).with(TaskOption.OPTIONAL, false);
      made.set(
          i,
          i == 0
              ? round
              : round
                  .withNeeds(made.get(i - 1).name())
                  .withWhen(
                      new Trigger(
                          TriggerRule.ALL_SUCCEEDED,
                          "!(" + one.get(TaskOption.REPEAT).until() + ")")));
    }
    tasks.addAll(made);
    // What it would do, and the values it would take for that, are theirs now.
    return plain
        .withAction(NOTHING)
        .withEnv(Map.of())
        .withWorkdir("")
        .withFiles(FileSpec.NONE.withInherited(one.files().inherited()))
        .withNeeds(made.stream().map(TaskSpec::name).toArray(String[]::new))
        .withWhen(made.isEmpty() ? TriggerRule.ALL_SUCCEEDED : TriggerRule.NONE_FAILED);
  }

  private List<String> items(TaskSpec task, Map<String, String> inputs) throws Impossible {
    FanOut fanOut = task.fanOut();
    if (fanOut.over().isEmpty()) {
      return fanOut.items();
    }
    TypedValue value = list(task, inputs);
    List<String> items;
    try {
      items =
          context.level().has(Feature.EXACT_VALUES)
              ? Items.of(value.text(), value.type())
              : Items.commaSeparated(value.text());
    } catch (Items.InvalidListException e) {
      throw new Impossible(fanOut.over() + " " + e.getMessage());
    }
    if (items.stream().anyMatch(item -> item.contains("${"))) {
      throw new Impossible("an item of " + fanOut.over() + " holds ${, which would be replaced");
    }
    return items;
  }

  private TypedValue list(TaskSpec task, Map<String, String> inputs) throws Impossible {
    String over = task.fanOut().over();
    Optional<Expression> expression =
        Expression.parse(over).filter(_ -> task.get(TaskOption.EXPRESSIONS));
    try {
      if (expression.isPresent()) {
        return expression.get().evaluate(inputs, task.get(TaskOption.READS));
      }
    } catch (Parameters.UnknownParameterException e) {
      throw new Impossible(e.explanation());
    }
    String value = inputs.get(Parameters.key(over));
    if (value == null) {
      throw new Impossible("there is no " + over + " to take its items from");
    }
    ValueType type = ValueType.of(inputs, Parameters.key(over));
    boolean known =
        type == ValueType.JSON
            ? context.level().has(Feature.EXPRESSIONS)
            : Parameters.isOfTask(over);
    return new TypedValue(value, known ? type : ValueType.UNKNOWN);
  }

  // ---- of another job ------------------------------------------------------------------------

  /** Gives what stands for the tasks that it adds. */
  private TaskSpec ofJob(TaskSpec one, Map<String, String> inputs) throws Impossible {
    if (!(one.action() instanceof Action.SubJob call)) {
      throw new IllegalStateException(one.name() + " runs no job");
    }
    String name = Quoting.quote(call.name());
    String missing =
        context
            .level()
            .wording("job " + name + " is not registered", "the cluster keeps no job " + name);
    RegisteredJob kept =
        context
            .jobs()
            .get(call.name())
            .orElseThrow(() -> new Impossible(missing + "; apply it, or correct the name"));
    if (depth(one) >= Action.SubJob.DEPTH_MAX) {
      throw new Impossible(
          "more than " + Action.SubJob.DEPTH_MAX + " jobs would run within each other");
    }
    // Counted first, because checking its parameters takes as long as the job is large.
    long reserved =
        context.level().has(Feature.BOUNDED_EXPANSION)
            ? kept.spec().tasks().stream().mapToLong(TaskSize::of).sum()
            : 0;
    reserve(reserved);
    Map<String, String> params = params(kept, one, call, inputs);
    JobVersion version = kept.latest();
    List<TaskSpec> made = new ArrayList<>(kept.spec().tasks().size());
    long size = version.assets().bytes() + TaskSize.ofTexts(params.values());
    for (TaskSpec task : kept.spec().tasks()) {
      made.add(within(one, task));
      size += TaskSize.of(made.getLast());
      if (size > REPLAYED_BYTES_MAX) {
        // Each task repeats the needs of its parent, so even one job can be too large to build.
        reserve(size);
      }
    }
    accept(made);
    reserve(size - reserved);
    return one.withAction(
            new Action.SubJob(call.name(), params, version.number(), version.assets()))
        .withNeeds(made.stream().map(TaskSpec::name).toArray(String[]::new))
        .withWhen(new Trigger(TriggerRule.NONE_FAILED, ""));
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

  /** All parameters of the job, which is given them as any run of it would be. */
  private Map<String, String> params(
      RegisteredJob kept, TaskSpec task, Action.SubJob call, Map<String, String> inputs)
      throws Impossible {
    JobSpec job = kept.spec();
    try {
      Submission alone =
          Submission.of(job).withParams(Parameters.resolve(task, call.params(), inputs));
      if (!kept.schedule().isNone() && context.level().has(Feature.MANUAL_RUN_WINDOWS)) {
        alone = alone.withWindowOf(inputs);
      }
      String problem = Parameters.problem(job, alone.params()).orElse("");
      if (problem.isEmpty()) {
        problem =
            SubmissionCheck.check(alone).stream().findFirst().map(Problem::toString).orElse("");
      }
      if (!problem.isEmpty()) {
        throw new Impossible("job " + job.name() + " cannot run with these params: " + problem);
      }
      Variables found = context.variablesOf(alone);
      if (!found.problem().isEmpty()) {
        throw new Impossible("job " + job.name() + " cannot run: " + found.problem());
      }
      return ValueType.withDeclared(alone.withVariables(found).effectiveParams(), job.parameters());
    } catch (Parameters.UnknownParameterException e) {
      throw new Impossible(Parameters.stored(e, context.level()));
    }
  }

  /** What comes first in its job waits for what the one that runs the job has waited for. */
  private static TaskSpec within(TaskSpec parent, TaskSpec task) throws Impossible {
    String prefix = parent.name() + ".";
    if (!Bounds.isName(prefix + task.name())) {
      throw new Impossible("the name " + prefix + task.name() + " would be too long");
    }
    TaskSpec made = task.withName(prefix + task.name()).withParent(parent.name());
    return task.needs().isEmpty()
        ? made.withNeeds(parent.needs().toArray(String[]::new))
            .withWhen(parent.when().withCondition(task.when().condition()))
        : made.withNeeds(task.needs().stream().map(need -> prefix + need).toArray(String[]::new));
  }

  private void accept(List<TaskSpec> made) throws Impossible {
    if (tasks.size() + made.size() > Bounds.TASKS_MAX) {
      throw new Impossible("the run would have more than " + Bounds.TASKS_MAX + " tasks");
    }
    for (TaskSpec task : made) {
      if (names.contains(task.name())) {
        throw new Impossible("the run has a task " + task.name() + " already; rename one of them");
      }
    }
    made.forEach(task -> names.add(task.name()));
    tasks.addAll(made);
  }
}
