package dev.signalbox.sql.database;

import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SqlToken;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Keeps programs written for DuckDB 1.5 working, and their databases readable by that version. */
final class DuckDbCompatibility {
  static final Map<String, String> SETTINGS =
      Map.of(
          "storage_compatibility_version", "v0.10.2",
          "lambda_syntax", "ENABLE_SINGLE_ARROW",
          "error_on_division_by_zero", "false",
          "legacy_disable_null_type", "true",
          "default_transaction_invalidation_policy", "SYNTACTIC_ERRORS_DO_NOT_INVALIDATE",
          "regex_match_operator_semantics", "full");

  private static final String NANOSECONDS = "TIMESTAMPTZ_NS";
  private static final Pattern TYPE_PART = Pattern.compile("\"[^\"]*\"|'[^']*'|\\w+\\(?");
  private static final Pattern CREATE =
      Pattern.compile("CREATE (OR REPLACE )?(TEMP |TEMPORARY )?(TABLE|VIEW) ");
  private static final Pattern TEXT_FILE = Pattern.compile("READ_(CSV|JSON|NDJSON)|\\.(CSV|JSON)");

  /** Keywords that can precede a parenthesis, and are not the name of a function. */
  private static final Pattern KEYWORD =
      Pattern.compile(
          "SELECT|DISTINCT|ALL|FROM|WHERE|HAVING|QUALIFY|ON|BY|AS|AND|OR|NOT|CASE|WHEN|THEN|ELSE"
              + "|IN|BETWEEN|I?LIKE|RETURNING");

  private DuckDbCompatibility() {}

  /** DuckDB 1.5 called a tuple STRUCT. */
  static String typeName(String type) {
    return replaceType(type, "TUPLE(", "STRUCT(");
  }

  private static String replaceType(String type, String from, String to) {
    return type.contains(from)
        ? TYPE_PART.matcher(type).replaceAll(part -> part.group().equals(from) ? to : "$0")
        : type;
  }

  /**
   * Makes CREATE … AS store TIMESTAMPTZ_NS as TIMESTAMPTZ, unless the statement names that type.
   * DuckDB 2 infers it from Parquet files and writes it to any database, which 1.5 then cannot
   * open.
   */
  static String withOldColumnTypes(String sql, DuckDb database) throws SQLException {
    String upper = sql.toUpperCase(Locale.ROOT);
    // Skip text files: they never have this type, and inspecting them would read them twice.
    if (upper.contains(NANOSECONDS)
        || (TEXT_FILE.matcher(upper).find() && !upper.contains("PARQUET"))) {
      return sql;
    }
    int start = queryStart(sql);
    if (start < 0) {
      return sql;
    }
    String from = " from (" + sql.substring(start) + "\n)";
    List<String> casts = new ArrayList<>();
    database
        .inspect("describe select *" + from)
        .forEach(
            (name, type) -> {
              String old = replaceType(type, NANOSECONDS, "TIMESTAMPTZ");
              if (!old.equals(type)) {
                casts.add("%1$s::%2$s as %1$s".formatted(DuckDbEngine.quoted(name), old));
              }
            });
    return casts.isEmpty()
        ? sql
        : sql.substring(0, start) + " select * replace (" + String.join(", ", casts) + ")" + from;
  }

  /** The offset of the query of CREATE TABLE or CREATE VIEW; -1 if there is none. */
  private static int queryStart(String sql) {
    StringBuilder head = new StringBuilder();
    int depth = 0;
    for (SqlToken token : SqlToken.of(sql, Dialect.DUCKDB)) {
      if (depth == 0 && token.upper().equals("AS")) {
        return CREATE.matcher(head).lookingAt() ? token.offset() + 2 : -1;
      }
      depth += nesting(token);
      head.append(token.upper()).append(' ');
    }
    return -1;
  }

  /**
   * Turns {@code j->'a'->>'b'} into {@code (j->'a')->>'b'}. DuckDB 2.0.0 takes everything after the
   * first arrow as its operand, including a comparison. DuckDB 2.0.1 does not need this.
   */
  static String withGroupedJsonPaths(String sql) {
    if (!sql.contains("->>")) {
      return sql;
    }
    List<SqlToken> tokens = SqlToken.of(sql, Dialect.DUCKDB);
    NavigableMap<Integer, String> insertions = new TreeMap<>();
    for (int key = 3; key < tokens.size() - 1; key++) {
      int end = tokens.get(key + 1).offset();
      if (isLiteral(tokens.get(key)) && follows(tokens, key, "->") && sql.startsWith("->>", end)) {
        int first = operandStart(tokens, key);
        if (first >= 0) {
          insertions.merge(tokens.get(first).offset(), "(", String::concat);
          insertions.put(end, ")");
        }
      }
    }
    StringBuilder grouped = new StringBuilder(sql);
    insertions.descendingMap().forEach((offset, text) -> grouped.insert(offset, text));
    return grouped.toString();
  }

  /** Returns the first token's index of the operand that ends at {@code last}; -1 if unknown. */
  private static int operandStart(List<SqlToken> tokens, int last) {
    int depth = 0;
    for (int at = last; at > 0; at--) {
      SqlToken token = tokens.get(at);
      SqlToken before = tokens.get(at - 1);
      depth += nesting(token);
      boolean named =
          before.type() == SqlToken.Type.NAME
              || (before.type() == SqlToken.Type.WORD
                  && !KEYWORD.matcher(before.upper()).matches());
      if (depth < 0
          || (nesting(token) > 0 && named)
          || (token.text().equals("[") && nesting(before) < 0)
          || (token.type() == SqlToken.Type.STRING && before.upper().equals("JSON"))
          || follows(tokens, at, "$")) {
        continue;
      }
      if (follows(tokens, at, ".")) {
        at -= 1;
      } else if (follows(tokens, at, "::") || (isLiteral(token) && follows(tokens, at, "->"))) {
        at -= 2;
      } else if (follows(tokens, at, "->>")) {
        at -= 3;
      } else {
        boolean partial =
            follows(tokens, at, "->")
                || follows(tokens, at, "-")
                || token.upper().matches("END|OVER|FILTER");
        return partial ? -1 : at;
      }
    }
    return -1;
  }

  private static boolean follows(List<SqlToken> tokens, int at, String signs) {
    return at >= signs.length()
        && tokens.subList(at - signs.length(), at).stream()
            .map(SqlToken::text)
            .collect(Collectors.joining())
            .equals(signs);
  }

  private static boolean isLiteral(SqlToken token) {
    return token.type() == SqlToken.Type.STRING || token.type() == SqlToken.Type.NUMBER;
  }

  private static int nesting(SqlToken token) {
    return switch (token.text()) {
      case "(", "[", "{" -> 1;
      case ")", "]", "}" -> -1;
      default -> 0;
    };
  }
}
