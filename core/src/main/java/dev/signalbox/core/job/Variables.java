package dev.signalbox.core.job;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;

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

  /** What the environment has a variable as. */
  public static final String ENVIRONMENT = "SIGNALBOX_VAR_";

  private static final String NAME = "([A-Za-z_][A-Za-z0-9_]*)";

  private static final Pattern IN_SCRIPT = Pattern.compile(ENVIRONMENT + NAME);

  /** Databases have their names in quotes, some after a word of ours. */
  private static final Pattern IN_SQL = Pattern.compile("['\"`.]vars\\." + NAME + "['\"`]");

  /** How DuckDB, PostgreSQL and MySQL read a variable. */
  private static final Pattern READ_IN_SQL =
      Pattern.compile(
          "(?i:getvariable\\s*\\(\\s*'|'signalbox\\.|@['\"`])vars\\." + NAME + "['\"`]");

  /** SQLite reads variables from this table, by any query. */
  private static final String SQLITE_TABLE = "signalbox_params";

  private static final Pattern OF_TEMPLATE = Pattern.compile("(?s)\\{[{%].*?[%}]\\}");
  private static final Pattern IN_TEMPLATE =
      Pattern.compile("(?<![A-Za-z0-9_.])vars(?:\\.|\\[['\"])" + NAME);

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
        return new Variables(Map.of(), "SB-VARIABLE-404: " + missing(fullName));
      }
      values.put(Parameters.variable(name), value.get());
      bytes += Bounds.bytes(value.get());
    }
    if (bytes > BYTES_MAX) {
      String problem = bytes + " bytes of variables are more than the " + BYTES_MAX + " of a run";
      return new Variables(Map.of(), "SB-VARIABLE-413: " + problem);
    }
    Map<String, String> all = new TreeMap<>(params);
    all.putAll(values);
    return new SpecCheck(job, all)
        .result().stream()
            .findFirst()
            .map(problem -> new Variables(Map.of(), "SB-VARIABLE-413: " + problem))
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

  /** Those that a file refers to, as a script or as a template. */
  static void inFile(String text, Set<String> names) {
    find(ENVIRONMENT, IN_SCRIPT, text, names);
    if (text.contains("vars")) {
      OF_TEMPLATE
          .matcher(text)
          .results()
          .forEach(part -> find("vars", IN_TEMPLATE, part.group(), names));
    }
  }

  private static void named(TaskSpec task, boolean exact, Set<String> names) {
    for (String name : Parameters.references(task)) {
      if (Parameters.isVariable(name)) {
        names.add(Parameters.nameOfVariable(name));
      }
    }
    if (task.action() instanceof Action.Script script) {
      find(ENVIRONMENT, IN_SCRIPT, script.text(), names);
    } else if (task.action() instanceof Action.Sql sql) {
      for (String text : List.of(sql.text(), sql.setup())) {
        find("vars.", exact && !text.contains(SQLITE_TABLE) ? READ_IN_SQL : IN_SQL, text, names);
      }
    }
  }

  private static void find(String sign, Pattern pattern, String text, Set<String> names) {
    // Texts may be long, and few of them name any.
    if (text.contains(sign)) {
      pattern.matcher(text).results().forEach(found -> names.add(found.group(1)));
    }
  }
}
