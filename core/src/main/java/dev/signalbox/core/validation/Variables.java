package dev.signalbox.core.validation;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.References;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.Values;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The values of a job's variables when a run is created. The run stores them with its parameters,
 * so they are visible and stay fixed.
 *
 * @param values keyed by {@code vars.NAME}
 * @param problem why the run cannot be created; empty if it can
 */
public record Variables(Values values, String problem) {
  private static final Variables NONE = new Variables(Values.NONE, "");

  /** The total size limit for one run's variables. */
  public static final int BYTES_MAX = 512 * 1024;

  /** Resolves the variables for a new run. {@code lookup} takes a variable's full name. */
  public static Variables of(
      JobSpec job,
      Map<String, String> params,
      Function<String, Optional<String>> lookup,
      ValueRules rules) {
    Set<String> early = rules.bindsToNamespace() ? EarlyVariables.names(job, params) : Set.of();
    Set<String> names = withAssets(job, false, early);
    names.addAll(rules.variablesInItems(job));
    if (names.isEmpty() || !rules.resolvesVariables()) {
      return NONE;
    }
    Map<String, String> values = new TreeMap<>();
    Set<String> required = namedByTasks(job, rules.exemptsSqlStrings());
    required.addAll(early);
    int bytes = 0;
    for (String name : names) {
      String fullName = FullName.in(FullName.namespace(job.name()), name);
      Optional<String> value = lookup.apply(fullName);
      if (value.isEmpty() && !required.contains(name)) {
        // No task requires this missing variable, so it is no error here. A template file that
        // mentions it either supplies a default, or reports it when it is rendered.
        continue;
      }
      if (value.isEmpty()) {
        return new Variables(Values.NONE, ErrorCode.VARIABLE_NOT_FOUND.message(missing(fullName)));
      }
      values.put(ValueNames.variable(name), value.get());
      bytes += Bounds.bytes(value.get());
    }
    if (bytes > BYTES_MAX) {
      String problem = bytes + " bytes of variables are more than the " + BYTES_MAX + " of a run";
      return new Variables(Values.NONE, ErrorCode.VARIABLES_TOO_LARGE.message(problem));
    }
    return checked(job, params, values, !early.isEmpty());
  }

  private static Variables checked(
      JobSpec job, Map<String, String> params, Map<String, String> values, boolean early) {
    Map<String, String> all = new TreeMap<>(params);
    all.putAll(values);
    if (early) {
      Optional<String> invalid =
          invalidDefault(job, params, values)
              .or(
                  () ->
                      job.tasks().stream()
                          .flatMap(
                              task ->
                                  invalidTask(task, values)
                                      .map(why -> "task " + task.name() + ": " + why)
                                      .stream())
                          .findFirst());
      if (invalid.isPresent()) {
        return new Variables(Values.NONE, ErrorCode.VARIABLE_INVALID.message(invalid.get()));
      }
      EarlyVariables.defaults(job, params)
          .forEach((name, text) -> all.put(name, EarlyVariables.replace(text, values)));
    }
    Values found =
        early && !EarlyVariables.defaults(job, params).isEmpty()
            ? Values.of(values).edit().resolvingDefaults().build()
            : Values.of(values);
    return new SpecCheck(job, all)
        .result().stream()
            .findFirst()
            .map(
                problem ->
                    new Variables(
                        Values.NONE, ErrorCode.VARIABLES_TOO_LARGE.message(problem.toString())))
            .orElseGet(() -> new Variables(found, ""));
  }

  private static Optional<String> invalidDefault(
      JobSpec job, Map<String, String> params, Map<String, String> values) {
    int bytes = 0;
    for (Map.Entry<String, String> each : EarlyVariables.defaults(job, params).entrySet()) {
      String value = EarlyVariables.replace(each.getValue(), values);
      bytes += Bounds.bytes(value);
      Optional<String> form =
          (bytes > BYTES_MAX
                  || Bounds.bytes(value) > Bounds.VALUE_BYTES_MAX
                  || EarlyVariables.areIn(value))
              ? Optional.of(
                  "at most 64 KiB, of 512 KiB for all defaults, and have no further variables")
              : job.parameters().stream()
                  .filter(declared -> declared.name().equals(each.getKey()))
                  .findFirst()
                  .flatMap(declared -> declared.problem(value));
      if (form.isPresent()) {
        return Optional.of(
            "the default %s of parameter %s is %s; it must be %s"
                .formatted(
                    Quoting.quote(each.getValue()),
                    each.getKey(),
                    Quoting.quote(value),
                    form.get()));
      }
    }
    return Optional.empty();
  }

  private static Optional<String> invalidTask(TaskSpec task, Map<String, String> values) {
    if (!task.parent().isEmpty() || !EarlyVariables.areUsedBy(task)) {
      return Optional.empty();
    }
    for (String written : Datasource.all(task).toList()) {
      String source = EarlyVariables.replace(written, values);
      // After substitution, the data source must be a name or a plain URL. Reject blank variables
      // too, because an empty database name would select the driver's default database.
      if (EarlyVariables.areIn(written)
          && (!(Bounds.isName(source) || Datasource.isPlainUrl(source))
              || EarlyVariables.names(written)
                  .anyMatch(
                      name -> values.getOrDefault(ValueNames.variable(name), "").isBlank()))) {
        return Optional.of(
            "the variables in datasource "
                + Quoting.quote(written)
                + " must not be empty, and must give a name or a URL without a password");
      }
    }
    TaskSpec bound = EarlyVariables.replace(task, values);
    return (task.container().isNone() || Container.isImage(bound.container().image()))
        ? Engines.problem(bound)
        : Optional.of(
            "the image %s is %s, which is not an image name"
                .formatted(
                    Quoting.quote(task.container().image()),
                    Quoting.quote(bound.container().image())));
  }

  public static String missing(String fullName) {
    return "there is no variable "
        + fullName
        + "; set it with: signalbox variable set "
        + fullName
        + " VALUE";
  }

  /** The variables that the job's tasks and files reference, without the namespace. */
  public static Set<String> named(JobSpec job) {
    return withAssets(job, false, EarlyVariables.names(job, job.params()));
  }

  /** Like {@link #named}, without SQL strings such as 'vars.csv' that only look like variables. */
  public static Set<String> expected(JobSpec job) {
    Set<String> names = new TreeSet<>();
    job.withInlineJobs()
        .forEach(
            each ->
                names.addAll(withAssets(each, true, EarlyVariables.names(each, each.params()))));
    return names;
  }

  private static Set<String> withAssets(JobSpec job, boolean exact, Set<String> early) {
    Set<String> names = namedByTasks(job, exact);
    names.addAll(early);
    names.addAll(job.assets().variables());
    return names;
  }

  private static Set<String> namedByTasks(JobSpec job, boolean exact) {
    Set<String> names = new TreeSet<>();
    for (TaskSpec task : job.tasks()) {
      // Skip the tasks of nested jobs, whose variables are resolved separately.
      if (task.parent().isEmpty()) {
        named(task, exact, names);
      }
    }
    return names;
  }

  private static void named(TaskSpec task, boolean exact, Set<String> names) {
    for (String name : exact ? References.required(task) : References.of(task)) {
      if (ValueNames.isVariable(name)) {
        names.add(ValueNames.nameOfVariable(name));
      }
    }
    Set<String> inCode = new TreeSet<>();
    VariableReferences.inAction(task.action(), exact, inCode);
    if (task.action() instanceof Action.Script) {
      inCode.removeIf(name -> VariableReferences.isReadByAttempt(task, name));
    }
    names.addAll(inCode);
  }
}
