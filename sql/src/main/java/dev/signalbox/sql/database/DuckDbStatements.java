package dev.signalbox.sql.database;

import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import java.util.List;
import java.util.Set;

/** Classifies DuckDB statements by their leading keywords. */
public final class DuckDbStatements {
  private static final Set<String> OF_DATABASE_OR_SESSION =
      Set.of(
          "SELECT",
          "WITH",
          "FROM",
          "VALUES",
          "TABLE",
          "PIVOT",
          "UNPIVOT",
          "SHOW",
          "DESCRIBE",
          "SUMMARIZE",
          "INSERT",
          "UPDATE",
          "DELETE",
          "MERGE",
          "TRUNCATE",
          "COPY",
          "ALTER",
          "BEGIN",
          "COMMIT",
          "ROLLBACK",
          "CHECKPOINT");

  private static final Set<String> BEFORE_KIND =
      Set.of("CREATE", "DROP", "OR", "REPLACE", "TEMP", "TEMPORARY", "UNIQUE");

  private static final Set<String> KINDS =
      Set.of("TABLE", "VIEW", "INDEX", "SEQUENCE", "SCHEMA", "TYPE", "MACRO", "FUNCTION");

  private static final int WORDS = 6;

  /** Statements that start with these keywords may return no result. */
  private static final Set<String> COMMANDS = Set.of("PRAGMA", "CALL", "CHECKPOINT", "FORCE");

  private DuckDbStatements() {}

  public static boolean looksLikeQuery(Statement statement) {
    if (statement.kind() == Statement.Kind.EXTENDED) {
      // A statement with a syntax error never runs, so it counts as read-only.
      return Parser.tryParse(statement, Dialect.DUCKDB)
          .map(DuckDbStatements::onlyReads)
          .orElse(true);
    }
    return statement.kind() == Statement.Kind.QUERY && !isCommand(statement.body().text());
  }

  private static boolean onlyReads(ExtendedStatement statement) {
    return statement.written().isEmpty() && !(statement instanceof ExtendedStatement.Run);
  }

  /** Whether a statement is run for its side effects, although it may also return rows. */
  static boolean isCommand(String body) {
    return COMMANDS.contains(verb(body));
  }

  /** The first word, in upper case. */
  static String verb(String body) {
    return SqlToken.first(body, Dialect.DUCKDB, 1).stream()
        .map(SqlToken::upper)
        .findFirst()
        .orElse("");
  }

  /** Whether a statement leaves the instance's global state unchanged. Ignores function calls. */
  static boolean leavesInstance(String body) {
    List<String> words =
        SqlToken.first(body, Dialect.DUCKDB, WORDS).stream().map(SqlToken::upper).toList();
    String first = words.isEmpty() ? "" : words.getFirst();
    if (first.equals("CREATE") || first.equals("DROP")) {
      return words.stream()
          .dropWhile(BEFORE_KIND::contains)
          .findFirst()
          .filter(KINDS::contains)
          .isPresent();
    }
    return OF_DATABASE_OR_SESSION.contains(first);
  }
}
