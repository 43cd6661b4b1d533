package dev.signalbox.sql.split;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Groups a program's statements into steps that can each use a new connection. Keywords also match
 * in strings and comments, which is safe: a false match only keeps statements in one step.
 */
public final class Steps {
  /** Each step takes seconds to start. The last one gets all remaining statements. */
  static final int STEPS_MAX = 50;

  private static final List<Integer> ONE = List.of(1);

  /** Statements that leave no session state, unless they match {@link #WRITES_SESSION}. */
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?i)[(\\s]*(select|with|values|table|show|describe|desc|explain|insert|update|delete"
              + "|merge|replace|copy|create|alter|drop|truncate|rename|comment|grant|revoke|analyze"
              + "|vacuum|refresh)\\b");

  private static final Pattern WRITES_SESSION =
      Pattern.compile(
          "(?i)\\b(temp|temporary|pg_temp|pg_settings|set_config|setseed|get_lock)\\b|_advisory_|dblink_"
              + "|:=|\\binto\\s*@|/\\*M?!|\\bvalues\\.");

  /** Functions and variables that read session state left by any earlier statement. */
  private static final Pattern READS_SESSION =
      Pattern.compile(
          "(?i)\\b(last_insert_id|found_rows|currval|lastval|previous\\s+value|pg_backend_pid"
              + "|connection_id|diagnostics|warnings|errors)\\b|\\brow_count\\s*\\(|@@");

  private static final Pattern BEGIN =
      Pattern.compile(
          "(?is)begin(\\s+(work|transaction|isolation|read)\\b.*)?|start\\s+transaction.*");
  private static final Pattern END =
      Pattern.compile("(?i)(commit|rollback|end)(\\s+(work|transaction))?");

  private Steps() {}

  /** The number of each step's first statement. {@code database} is the scheme of a URL. */
  public static List<Integer> of(String program, String database) {
    return switch (database) {
      case "postgresql", "postgres" -> of(program, Dialect.POSTGRES);
      case "mysql", "mariadb" -> {
        // Without connecting, we cannot tell MySQL from MariaDB.
        List<Integer> steps = of(program, Dialect.MYSQL);
        yield steps.equals(of(program, Dialect.MARIADB)) ? steps : ONE;
      }
      // Other databases are embedded, or we do not know which statements leave session state.
      default -> ONE;
    };
  }

  private static List<Integer> of(String program, Dialect dialect) {
    if (READS_SESSION.matcher(program).find()) {
      return ONE;
    }
    List<Integer> steps = new ArrayList<>();
    boolean inTransaction = false;
    for (Statement statement : Splitter.split(program, dialect).statements()) {
      if (!inTransaction && steps.size() < STEPS_MAX) {
        steps.add(statement.number());
      }
      String text = statement.body().text();
      if (BEGIN.matcher(text).matches()) {
        inTransaction = true;
      } else if (END.matcher(text).matches()) {
        inTransaction = false;
      } else if (!PLAIN.matcher(text).lookingAt() || WRITES_SESSION.matcher(text).find()) {
        break;
      }
    }
    return steps.isEmpty() ? ONE : List.copyOf(steps);
  }
}
