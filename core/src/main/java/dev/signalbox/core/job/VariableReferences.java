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

  /** Matches a quoted {@code vars.NAME} in SQL, also after a prefix such as {@code signalbox.}. */
  private static final Pattern IN_SQL = Pattern.compile("['\"`.]vars\\." + NAME + "['\"`]");

  /** Matches the syntax with which SQL for DuckDB, PostgreSQL or MySQL reads {@code vars.NAME}. */
  private static final Pattern READ_IN_SQL =
      Pattern.compile(
          "(?i:getvariable\\s*\\(\\s*'|'signalbox\\.|@['\"`])vars\\." + NAME + "['\"`]");

  /** SQLite programs read variables from this table, with no fixed syntax to search for. */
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

  /** Adds the variables that a script or template file reads. */
  static void inFile(String text, Set<String> names) {
    find(ENVIRONMENT, IN_SCRIPT, text, names);
    if (text.contains("vars")) {
      OF_TEMPLATE
          .matcher(text)
          .results()
          .forEach(part -> find("vars", IN_TEMPLATE, part.group(), names));
    }
  }

  /** Adds the variables that the code reads. {@code exact} skips SQL strings like 'vars.csv'. */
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
    // A cheap check before the regex: texts may be long, and few refer to variables.
    if (text.contains(sign)) {
      pattern.matcher(text).results().forEach(found -> names.add(found.group(1)));
    }
  }
}
