package dev.signalbox.core.job;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the namespace variables that scripts, SQL programs and templates read. */
public final class VariableReferences {
  /** The prefix of a variable in the environment. */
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

  private VariableReferences() {}

  /** Whether each attempt of the task gets the variable's current value, not that of its run. */
  public static boolean isReadByAttempt(TaskSpec task, String name) {
    List<String> names = task.get(TaskOption.READS_VARS);
    return names.contains("*") || names.contains(name);
  }

  /** Adds those that a file reads, as a script or as a template. */
  static void inFile(String text, Set<String> names) {
    find(ENVIRONMENT, IN_SCRIPT, text, names);
    if (text.contains("vars")) {
      OF_TEMPLATE
          .matcher(text)
          .results()
          .forEach(part -> find("vars", IN_TEMPLATE, part.group(), names));
    }
  }

  /**
   * Adds those that a script or a SQL program reads.
   *
   * @param exact skips SQL strings such as 'vars.csv' that may be something else
   */
  public static void inAction(Action action, boolean exact, Set<String> names) {
    if (action instanceof Action.Script script) {
      find(ENVIRONMENT, IN_SCRIPT, script.text(), names);
    } else if (action instanceof Action.Database) {
      for (String text : action.code()) {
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
