package dev.signalbox.core.validation;

import static dev.signalbox.core.text.Quoting.quote;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.SecretReferences;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Lookups;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.text.Nearest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Reports all problems of a job at once. The state machine can run any job that passes.
 *
 * <p>A run stores the first problem that appears when its tasks are expanded or its variables are
 * filled in. Rewording a message that can appear then needs a feature level.
 */
public final class SpecCheck {
  /** Further problems are not reported. */
  public static final int PROBLEMS_MAX = 50;

  /** Twice the limit for user input, because encryption makes the value longer. */
  static final int DATASOURCE_BYTES_MAX = 2 * Datasource.BYTES_MAX;

  private static final Pattern UMASK = Pattern.compile(Bounds.UMASK_PATTERN);

  private final List<Problem> problems = new ArrayList<>();
  private long bytesTotal;
  private int needsMax = Bounds.NEEDS_MAX;

  /** The prefix for paths passed to {@link #add}. A full path is built only for a problem. */
  private String at = "";

  public SpecCheck(JobSpec spec, Map<String, String> params) {
    spec(spec);
    spec.tasks().stream()
        // Skip the tasks of nested jobs, which were checked with their own job's parameters.
        .filter(task -> task.parent().isEmpty())
        .forEach(task -> references(task, params));
    at = "";
    if (!params.isEmpty()) {
      filled(spec, params);
    }
  }

  private SpecCheck() {}

  /**
   * Checks only the {@code changed} tasks, because a loop over a nested job expands once per item.
   */
  public static List<Problem> ofExpansion(JobSpec job, List<TaskSpec> changed) {
    SpecCheck check = new SpecCheck();
    for (TaskSpec task : changed) {
      check.require(
          Bounds.bytes(Objects.toString(FanOut.variableOf(task), "")) <= Bounds.VALUE_BYTES_MAX,
          "tasks." + task.name(),
          "its item exceeds 64 KiB; use smaller items, or the names of artifacts");
    }
    check.needsMax = Bounds.RUN_TASKS_MAX;
    Set<String> needed = new LinkedHashSet<>();
    changed.forEach(
        task -> task.needs().stream().filter(need -> job.indexOf(need) >= 0).forEach(needed::add));
    changed.forEach(task -> check.task(task, needed, job.tasks().size()));

    Engines.problem(
            changed.isEmpty() || changed.stream().anyMatch(Engines::isInWorkflow)
                ? job
                : job.withTasks(changed))
        .ifPresent(check.problems::add);
    return List.copyOf(check.problems);
  }

  /** A validation error at a path such as {@code tasks.load.needs}. */
  public record Problem(String path, String message) {
    @Override
    public String toString() {
      return path + ": " + message;
    }
  }

  public static List<Problem> check(JobSpec spec) {
    return new SpecCheck(spec, spec.params()).result();
  }

  /** All problems found, including an excessive total size. */
  public List<Problem> result() {
    total();
    return List.copyOf(problems);
  }

  /** Validates a name. Call this first, because the record constructors throw on invalid names. */
  public static Optional<Problem> name(String path, String value) {
    if (Bounds.isName(value)) {
      return Optional.empty();
    }
    String what = value.isEmpty() ? "a name is missing" : quote(value) + " is not a name";
    String form = " letters, digits, _ - or . beginning with a letter, a digit or _";
    return Optional.of(new Problem(path, what + ": use 1 to " + Bounds.NAME_CHARS_MAX + form));
  }

  /** Validates a job or queue name of the form {@code NAME} or {@code NAMESPACE/NAME}. */
  public static Optional<Problem> fullName(String path, String value) {
    if (value.indexOf('/') < 0 || FullName.is(value)) {
      return FullName.is(value) ? Optional.empty() : name(path, value);
    }
    String form = "write NAMESPACE/NAME, or only NAME in the default namespace";
    return Optional.of(new Problem(path, quote(value) + " is not a full name: " + form));
  }

  private void spec(JobSpec spec) {
    count(spec.name());
    count(spec.queue());
    bytesTotal += spec.assets().bytes();
    variables("spec.params", spec.params(), Bounds.PARAMS_MAX);
    for (Parameter parameter : spec.parameters()) {
      count(parameter.name());
      count(
          parameter.help()
              + parameter.constraints().min()
              + parameter.constraints().max()
              + parameter.constraints().pattern());
      parameter.choices().forEach(this::count);
    }
    duration("spec.timeout", spec.timeoutMs());
    duration("spec.expected", spec.limits().expectedMs());
    duration("spec.deadline", spec.limits().deadlineMs());
    if (!spec.limits().key().isEmpty()) {
      text("spec.concurrency.key", spec.limits().key(), RunLimits.KEY_BYTES_MAX);
    }
    require(
        RunLimits.isKey(spec.limits().key()),
        "spec.concurrency.key",
        "only parameters can be referenced, as in ${params.customer}");
    Set<String> names = new LinkedHashSet<>();
    for (TaskSpec task : spec.tasks()) {
      if (!names.add(task.name())) {
        add("tasks." + task.name(), "duplicate task name");
      }
    }
    spec.tasks().forEach(task -> task(task, names, names.size()));
    at = "";
    Engines.problem(spec).ifPresent(problem -> add(problem.path(), problem.message()));
    if (problems.isEmpty() && names.size() > 1) {
      Cycle.find(spec.tasks())
          .ifPresent(cycle -> add("tasks", "dependency cycle: " + String.join(" → ", cycle)));
    }
  }

  private void task(TaskSpec task, Set<String> names, int tasks) {
    at = "tasks." + task.name();
    bytesTotal += Bounds.TASK_BYTES;
    bytesTotal += TaskOption.bytes(task);
    count(task.name());
    needs(task, names);
    new ActionCheck(this, task).run();
    datasource(task.get(TaskOption.DATASOURCE));
    require(
        !SecretReferences.areExposed(task),
        "",
        "everybody can read arguments, so a secret can only be in a variable: write secrets:"
            + " [NAME], or env: {VARIABLE: \"${secrets.NAME}\"}");
    input(task, tasks);
    variables(".env", task.env(), Bounds.ENV_MAX);
    for (String name : task.get(TaskOption.ENV_AS_FILES)) {
      require(
          task.env().containsKey(name) || task.standsForOthers(),
          ".env-as-files",
          quote(name) + " is not in env");
    }
    if (!task.workdir().isEmpty()) {
      text(".workdir", task.workdir(), Bounds.PATH_BYTES_MAX);
      require(
          task.workdir().startsWith("/"),
          ".workdir",
          quote(task.workdir()) + " is not an absolute path");
    }
    retry(task.retry());
    duration(".timeout", task.timeoutMs());
    duration(".grace", task.graceMs());
    limits(task.limits());
    resources(task);
    task.get(TaskOption.IDENTITY).problem().ifPresent(why -> add(".identity", why));
    lookups(task);
    runsOn(task.runsOn());
    container(task);
    count(task.fanOut().over());
    count(task.fanOut().of());
    if (!task.parent().isEmpty()) {
      count(task.parent());
    }
    atMost(".forEach", task.fanOut().items().size(), Bounds.TASKS_MAX);
    task.fanOut().items().forEach(item -> text(".forEach", item, Bounds.VALUE_BYTES_MAX));
    require(
        task.when().rule() == TriggerRule.ALL_SUCCEEDED || !task.needs().isEmpty(),
        ".when",
        "a trigger rule requires at least one task in needs");
  }

  private void lookups(TaskSpec task) {
    for (String entry : task.get(TaskOption.LOOKS_UP)) {
      require(Lookups.isEntry(entry), ".looks-up", quote(entry) + " is not a name or a pattern");
      require(task.container().isNone(), ".looks-up", "does not work in a container");
    }
    if (task.get(TaskOption.CHECKPOINTS)) {
      require(task.container().isNone(), ".checkpoints", "does not work in a container");
      require(
          task.action() instanceof Action.Command
              || task.action() instanceof Action.Script
              || task.action() instanceof Action.Python
              || task.action() instanceof Action.Loop,
          ".checkpoints",
          "is only for a command, a script or a Python task");
    }
  }

  /** A task must depend on every task whose outputs it references. */
  private void references(TaskSpec task, Map<String, String> params) {
    at = "tasks." + task.name();
    String condition = task.when().condition();
    if (!condition.isEmpty()) {
      text(".if", condition, Condition.BYTES_MAX);
      Condition.problem(condition, task.get(TaskOption.EXPRESSIONS))
          .ifPresent(why -> add(".if", why));
    }
    for (String name : References.of(task)) {
      if (ValueNames.isOutput(name)
          && !task.needs().contains(ValueNames.taskOf(name))
          && !task.get(TaskOption.READS).contains(ValueNames.taskOf(name))
          && !params.containsKey(name)) {
        add("", name + " is of a task that it does not need: add that to its needs");
      }
    }
  }

  private void datasource(String source) {
    if (!source.isEmpty()) {
      text(".datasource", source, DATASOURCE_BYTES_MAX);
    }
  }

  private void resources(TaskSpec task) {
    Resources asked = task.get(TaskOption.RESOURCES);
    asked.problem().ifPresent(why -> add(".resources", why));
    long maxBytes = task.get(TaskOption.MEMORY_MAX);
    if (maxBytes != 0) {
      String path = ".resources.memory-max";
      long bytes = asked.get(Resources.MEMORY);
      Resources.NONE.with(Resources.MEMORY, maxBytes).problem().ifPresent(why -> add(path, why));
      require(bytes > 0 && bytes < maxBytes, path, "it needs a smaller resources.memory");
      require(task.attemptsMax() > 1, path, "only a retry gets more memory, so add retries");
    }
    String template = task.get(TaskOption.POD_TEMPLATE);
    if (!template.isEmpty()) {
      name(".pod-template", template).ifPresent(found -> add(found.path(), found.message()));
    }
  }

  private void runsOn(List<String> labels) {
    atMost(".runsOn", labels.size(), Bounds.LABELS_MAX);
    for (String label : labels) {
      count(label);
      require(
          Bounds.isLabel(label),
          ".runsOn",
          quote(label) + " is not a label: write a name, as gpu, or two, as disk=ssd");
    }
  }

  private void container(TaskSpec task) {
    Container container = task.container();
    if (container.isNone()) {
      return;
    }

    require(
        EarlyVariables.mayBeImage(container.image()),
        ".container.image",
        quote(container.image()) + " is not the name of an image, such as python:3.15");
    atMost(".container.entrypoint", container.entrypoint().size(), Bounds.ARGV_MAX);
    container
        .entrypoint()
        .forEach(text -> text(".container.entrypoint", text, Bounds.VALUE_BYTES_MAX));
    text(".container.user", container.user(), Bounds.NAME_CHARS_MAX);
    text(".container.network", container.network(), Bounds.NAME_CHARS_MAX);
    atMost(".container.mounts", container.mounts().size(), Container.MOUNTS_MAX);
    for (String mount : container.mounts()) {
      text(".container.mounts", mount, 2 * Bounds.PATH_BYTES_MAX);
      require(
          Container.isMount(mount),
          ".container.mounts",
          quote(mount) + " is not " + Container.MOUNT_FORM);
    }
    notNegative(".container.memory", container.memoryBytes());
    notNegative(".container.cpus", container.cpuMillis());
    require(
        task.limits().umask().isEmpty(),
        ".limits.umask",
        "a container has a umask of its own: set it in the script");
  }

  /** Parameter substitution can push a task beyond the OS limit for starting a process. */
  private void filled(JobSpec spec, Map<String, String> params) {
    Map<String, Integer> sizes = new TreeMap<>();
    params.forEach((name, value) -> sizes.put(name, Bounds.bytes(value)));
    for (TaskSpec task : spec.tasks()) {
      long bytes = task.parent().isEmpty() ? TaskSize.withValues(task, sizes) : 0;
      require(
          bytes <= Bounds.SPEC_BYTES_MAX,
          "tasks." + task.name(),
          () ->
              bytes
                  + " bytes with its parameters are more than the "
                  + Bounds.SPEC_BYTES_MAX
                  + " allowed: write what is long to a file, and name that");
    }
  }

  private void needs(TaskSpec task, Set<String> names) {
    atMost(".needs", task.needs().size(), needsMax);
    Set<String> seen = new LinkedHashSet<>();
    for (String need : task.needs()) {
      if (need.equals(task.name())) {
        add(".needs", "a task cannot depend on itself");
      } else if (!names.contains(need)) {
        add(".needs", "there is no task " + quote(need) + "." + Nearest.hint(need, names));
      } else if (!seen.add(need)) {
        add(".needs", quote(need) + " is there twice");
      }
      count(need);
    }
  }

  /** Validates a task that reads client input. Input is not stored, so it cannot be retried. */
  private void input(TaskSpec task, int tasks) {
    if (task.input()) {
      require(tasks == 1, ".input", "only the one task of a run can have an input");
      require(task.retry().count() == 0, ".input", "a task with an input cannot have retries");
      require(
          !(task.action() instanceof Action.Fake), ".input", "a fake task cannot have an input");
    }
  }

  public void variables(String path, Map<String, String> map, int max) {
    atMost(path, map.size(), max);
    map.forEach(
        (name, value) -> {
          require(
              Bounds.isVariable(name),
              path,
              () ->
                  quote(name)
                      + " is not a name for a variable: use letters, digits and _, no digit first");
          text(path + "." + name, value, Bounds.VALUE_BYTES_MAX);
          count(name);
        });
  }

  private void retry(RetryPolicy retry) {
    require(
        retry.count() >= 0 && retry.count() <= Bounds.RETRIES_MAX,
        ".retry.count",
        () -> retry.count() + " is not 0 to " + Bounds.RETRIES_MAX);
    duration(".retry.delay", retry.delayMs());
    duration(".retry.delayMax", retry.delayMaxMs());
    // Written so that NaN is rejected too.
    require(
        retry.multiplier() >= 1 && retry.multiplier() <= Bounds.MULTIPLIER_MAX,
        ".retry.multiplier",
        () -> retry.multiplier() + " is not 1 to " + Bounds.MULTIPLIER_MAX);
    require(
        retry.jitter() >= 0 && retry.jitter() <= 1,
        ".retry.jitter",
        () -> retry.jitter() + " is not 0 to 1");
  }

  private void limits(ResourceLimits limits) {
    notNegative(".limits.memoryBytes", limits.memoryBytes());
    notNegative(".limits.cpuSeconds", limits.cpuSeconds());
    notNegative(".limits.openFiles", limits.openFiles());
    notNegative(".limits.fileBytes", limits.fileBytes());
    require(
        limits.umask().isEmpty() || UMASK.matcher(limits.umask()).matches(),
        ".limits.umask",
        () -> quote(limits.umask()) + " is not octal: write it as 0027");
  }

  public void duration(String path, long ms) {
    require(ms >= 0, path, "a duration cannot be negative");
    require(ms <= Bounds.DURATION_MS_MAX, path, "longer than 365 days");
  }

  private void notNegative(String path, long value) {
    require(value >= 0, path, () -> value + " is negative; 0 is the worker's own limit");
  }

  public void text(String path, String text, int bytesMax) {
    int bytes = count(text);
    require(
        bytes <= bytesMax, path, () -> bytes + " bytes are more than the " + bytesMax + " allowed");
    require(text.indexOf('\0') < 0, path, "it holds a NUL character");
  }

  int count(String text) {
    int bytes = Bounds.bytes(text);
    bytesTotal += bytes + Bounds.TEXT_BYTES;
    return bytes;
  }

  void atMost(String path, int count, int max) {
    require(count <= max, path, () -> count + " entries are more than the " + max + " allowed");
  }

  void countBytes(long bytes) {
    bytesTotal += bytes;
  }

  private void total() {
    require(
        bytesTotal <= Bounds.SPEC_BYTES_MAX,
        "spec",
        () ->
            bytesTotal + " bytes together are more than the " + Bounds.SPEC_BYTES_MAX + " allowed");
  }

  void require(boolean valid, String path, String message) {
    if (!valid) {
      add(path, message);
    }
  }

  void require(boolean valid, String path, Supplier<String> message) {
    if (!valid) {
      add(path, message.get());
    }
  }

  private void add(String path, String message) {
    if (problems.size() < PROBLEMS_MAX) {
      problems.add(new Problem(at + path, message));
    }
  }
}
