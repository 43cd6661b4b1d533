package dev.signalbox.core.validation;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.expression.Parameters;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.VariableReferences;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The variables that a job names, as they are when a run of it is made. The run keeps them among
 * its parameters, so that it can be seen what it used, and nothing changes while it runs.
 *
 * @param values by the names that runs have them under, {@code vars.NAME}
 * @param problem why no run can be made with them; empty if one can
 */
public record Variables(Map<String, String> values, String problem) {
  private static final Variables NONE = new Variables(Map.of(), "");

  /** Of one run. */
  public static final int BYTES_MAX = 512 * 1024;

  public Variables {
    values = Bounds.copy(values);
  }

  /**
   * What a run of the job is given.
   *
   * @param params the run's others
   * @param kept gives a variable by its full name
   */
  public static Variables of(
      JobSpec job,
      Map<String, String> params,
      Function<String, Optional<String>> kept,
      FeatureLevel level) {
    Set<String> names = named(job);
    if (names.isEmpty() || !level.has(Feature.REFERENCES)) {
      return NONE;
    }
    Map<String, String> values = new TreeMap<>();
    Set<String> required = namedByTasks(job, level.has(Feature.EXACT_SQL_VARIABLES));
    int bytes = 0;
    for (String name : names) {
      String fullName = FullName.in(FullName.namespace(job.name()), name);
      Optional<String> value = kept.apply(fullName);
      if (value.isEmpty() && !required.contains(name)) {
        // A file may have a default for it, and a template that has none says so.
        continue;
      }
      if (value.isEmpty()) {
        return new Variables(Map.of(), ErrorCode.VARIABLE_NOT_FOUND.message(missing(fullName)));
      }
      values.put(Parameters.variable(name), value.get());
      bytes += Bounds.bytes(value.get());
    }
    if (bytes > BYTES_MAX) {
      String problem = bytes + " bytes of variables are more than the " + BYTES_MAX + " of a run";
      return new Variables(Map.of(), ErrorCode.VARIABLES_TOO_LARGE.message(problem.toString()));
    }
    Map<String, String> all = new TreeMap<>(params);
    all.putAll(values);
    return new SpecCheck(job, all)
        .result().stream()
            .findFirst()
            .map(
                problem ->
                    new Variables(
                        Map.of(), ErrorCode.VARIABLES_TOO_LARGE.message(problem.toString())))
            .orElseGet(() -> new Variables(values, ""));
  }

  /** What to say of a variable that is not there. */
  public static String missing(String fullName) {
    return "there is no variable "
        + fullName
        + "; set it with: signalbox variable set "
        + fullName
        + " VALUE";
  }

  /** The names of all that the job's tasks and files refer to, without the namespace. */
  public static Set<String> named(JobSpec job) {
    Set<String> names = namedByTasks(job, false);
    names.addAll(job.assets().variables());
    return names;
  }

  /** Like {@link #named}, without SQL strings such as 'vars.csv' that may be something else. */
  public static Set<String> expected(JobSpec job) {
    Set<String> names = namedByTasks(job, true);
    names.addAll(job.assets().variables());
    return names;
  }

  private static Set<String> namedByTasks(JobSpec job, boolean exact) {
    Set<String> names = new TreeSet<>();
    for (TaskSpec task : job.tasks()) {
      // A job within this one has had its own.
      if (task.parent().isEmpty()) {
        named(task, exact, names);
      }
    }
    return names;
  }

  private static void named(TaskSpec task, boolean exact, Set<String> names) {
    for (String name : exact ? Parameters.requiredReferences(task) : Parameters.references(task)) {
      if (Parameters.isVariable(name)) {
        names.add(Parameters.nameOfVariable(name));
      }
    }
    VariableReferences.inAction(task.action(), exact, names);
  }
}
