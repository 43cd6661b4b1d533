package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import java.sql.SQLException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses DuckDB's error messages, which mark the position with a caret and have no SQLSTATE. */
final class DuckDbErrors {
  private static final Pattern MISSING_EXTENSION =
      Pattern.compile(
          "(?:Failed to (?:download|install local) extension|Extension(?= \"[^\"]+\" not found))"
              + ".*?/(v[^/]+/\\w+/(\\w+)\\.duckdb_extension)");

  private static final Pattern QUOTED = Pattern.compile("\"([^\"\n]+)\"");

  /**
   * Matches the source excerpt: line number, the line (with dots where it is shortened), spaces and
   * caret. The caret may be missing, because the driver truncates messages with characters beyond
   * U+FFFF.
   */
  private static final Pattern EXCERPT =
      Pattern.compile("\n*LINE (\\d+): ([^\n]*)(?:\n([ .]*)(\\^?)\\^*\\s*)?");

  /** The SQLSTATE for each prefix of DuckDB's error messages. */
  private static final Map<String, String> SQL_STATES =
      Map.ofEntries(
          Map.entry("Parser Error", "42601"),
          Map.entry("Syntax Error", "42601"),
          Map.entry("Binder Error", "42000"),
          Map.entry("Catalog Error", "42000"),
          Map.entry("Permission Error", "42501"),
          Map.entry("Constraint Error", "23000"),
          Map.entry("Conversion Error", "22018"),
          Map.entry("Mismatch Type Error", "22005"),
          Map.entry("Out of Range Error", "22003"),
          Map.entry("Invalid Input Error", "22000"),
          Map.entry("TransactionContext Error", "40000"),
          Map.entry("Not implemented Error", "0A000"),
          Map.entry("Out of Memory Error", "53200"),
          Map.entry("IO Error", "58030"),
          Map.entry("HTTP Error", "58030"),
          Map.entry("INTERRUPT Error", "57014"));

  private DuckDbErrors() {}

  static boolean isLocked(SQLException error) {
    String message = String.valueOf(error.getMessage());
    return message.contains("Could not set lock on file") || message.contains("Conflicting lock");
  }

  static boolean isReadOnly(SQLException error) {
    return String.valueOf(error.getMessage()).contains("attached in read-only mode");
  }

  static boolean abortsTransaction(SQLException error) {
    return !String.valueOf(error.getMessage()).matches("(?s)(Parser|Binder|Catalog) Error.*");
  }

  static Failure failure(SQLException error, String body) {
    String message = DuckDbText.repaired(String.valueOf(error.getMessage()));

    String state = sqlState(error, message);
    Matcher missing = MISSING_EXTENSION.matcher(message);
    if (missing.find()) {
      message =
          ErrorCode.SQL_EXTENSION_MISSING.message(
                  "the DuckDB extension \"%s\" is not installed. Put %s into the directory that sql.extensions names."
                      .formatted(missing.group(2), missing.group(1)))
              + "\n"
              + message.substring(missing.start());
    }
    Matcher excerpt = EXCERPT.matcher(message);
    if (!excerpt.find()) {
      return Failure.withoutPlace(message.strip(), state);
    }
    String rest = message.substring(0, excerpt.start()) + "\n" + message.substring(excerpt.end());
    int line = Integer.parseInt(excerpt.group(1));
    boolean caret = "^".equals(excerpt.group(4));
    String code = lineOf(body, line);
    int column = caret ? column(excerpt, code) : columnOfNamed(rest, code);
    return new Failure(rest.strip(), state, line, column);
  }

  /** The column of the message's first quoted name, if it occurs only once in the line; else -1. */
  private static int columnOfNamed(String message, String line) {
    Matcher quoted = QUOTED.matcher(message);
    if (!quoted.find()) {
      return -1;
    }
    String name = quoted.group(1);
    int at = line.indexOf('"' + name + '"');
    at = at < 0 ? line.indexOf(name) : at;
    return line.indexOf(name) == line.lastIndexOf(name) ? at : -1;
  }

  private static String sqlState(SQLException error, String message) {
    String given = error.getSQLState();
    if (given != null) {
      return given;
    }
    int colon = message.indexOf(':');
    return colon < 0 ? "" : SQL_STATES.getOrDefault(message.substring(0, colon), "");
  }

  /**
   * Maps the caret to a column of the full line, because the excerpt may be shortened. The caret's
   * position counts terminal cells, not characters.
   */
  private static int column(Matcher excerpt, String line) {
    String shown = excerpt.group(2);
    int cells = excerpt.group(3).length() - "LINE : ".length() - excerpt.group(1).length();
    int at = line.indexOf(shown);
    if (at < 0) {
      int front = shown.startsWith("...") ? 3 : 0;
      int back = shown.endsWith("...") ? 3 : 0;
      if (shown.length() < front + back) {
        return -1;
      }
      at = line.indexOf(shown.substring(front, shown.length() - back).stripTrailing());
      cells -= front;
    }
    if (at < 0) {
      return -1;
    }
    while (cells > 0 && at < line.length()) {
      int c = line.codePointAt(at);
      cells -= cells(c);
      at += Character.charCount(c);
    }
    // Skip zero-width characters, which precede the error position.
    while (at < line.length() && cells(line.codePointAt(at)) == 0) {
      at += Character.charCount(line.codePointAt(at));
    }
    return cells == 0 ? at : -1;
  }

  private static int cells(int c) {
    if (c < ' ' || Character.getType(c) == Character.NON_SPACING_MARK) {
      return 0;
    }
    return (c >= 0x1100 && c <= 0x115F)
            || (c >= 0x2E80 && c <= 0xA4CF)
            || (c >= 0xAC00 && c <= 0xD7A3)
            || (c >= 0xF900 && c <= 0xFAFF)
            || (c >= 0xFF00 && c <= 0xFF60)
            || c >= 0x1F300
        ? 2
        : 1;
  }

  private static String lineOf(String body, int line) {
    return body.lines().skip(line - 1L).findFirst().orElse("");
  }
}
