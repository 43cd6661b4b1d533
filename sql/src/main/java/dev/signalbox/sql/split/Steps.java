package dev.signalbox.sql.split;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Where a program may go on with a new connection. Words count wherever they stand, also in strings
 * and comments: one found in vain only keeps statements together that could have been apart.
 */
public final class Steps {
  /** Each costs seconds; the last one has the rest. */
  static final int STEPS_MAX = 50;

  private static final List<Integer> ONE = List.of(1);

  /** Statements that leave nothing in their session, unless they have one of the next words. */
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?i)[(\\s]*(select|with|values|table|show|describe|desc|explain|insert|update|delete"
              + "|merge|replace|copy|create|alter|drop|truncate|rename|comment|grant|revoke|analyze"
              + "|vacuum|refresh)\\b");

  private static final Pattern WRITES_SESSION =
      Pattern.compile(
          "(?i)\\b(temp|temporary|pg_temp|pg_settings|set_config|setseed|get_lock)\\b|_advisory_|dblink_"
              + "|:=|\\binto\\s*@|/\\*M?!|\\bvalues\\.");

  /** These ask for what any statement before may have left. */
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

  /**
   * The number of the first statement of each step.
   *
   * @param database its kind, as URLs name it
   */
  public static List<Integer> of(String program, String database) {
    return switch (database) {
      case "postgresql", "postgres" -> of(program, Dialect.POSTGRES);
      case "mysql", "mariadb" -> {
        // Which of the two it is, only a connection tells.
        List<Integer> steps = of(program, Dialect.MYSQL);
        yield steps.equals(of(program, Dialect.MARIADB)) ? steps : ONE;
      }
      // It lives in the process, or its sessions are not known well enough.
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
