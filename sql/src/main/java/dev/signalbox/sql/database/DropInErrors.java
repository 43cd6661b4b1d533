package dev.signalbox.sql.database;

import dev.signalbox.sql.split.Dialect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the errors of operator-installed drivers, and puts the cause on the first line. */
final class DropInErrors {
  private static final int CAUSES_MAX = 8;
  private static final Pattern STACK_FRAME = Pattern.compile("\\n\\t+(at |\\.\\.\\. \\d+ more).*");
  private static final Pattern SPARK_PREFIX =
      Pattern.compile(
          "^(\\S+HiveSQLException: )?Error running query: (\\[\\S+\\] )?(org\\.apache\\.spark\\.\\S+:\\s+)?");

  /** Trino counts columns from 1, and Spark from 0. */
  private static final Pattern PLACE =
      Pattern.compile("(?:\\): |; |\\()line ([1-9]\\d{0,8})(:|,? pos )(\\d{1,9})");

  private DropInErrors() {}

  /** The message with those of its causes, and without the stack traces of a server. */
  static String message(Throwable error) {
    List<String> parts = new ArrayList<>();
    Throwable cause = error;
    for (int i = 0; cause != null && i < CAUSES_MAX; i++, cause = cause.getCause()) {
      String text =
          cause instanceof LinkageError
              ? cause.toString()
              : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
      for (String part :
          STACK_FRAME.matcher(text).replaceAll("").split("\nCaused by: (\\S+: )?", -1)) {
        String plain = SPARK_PREFIX.matcher(part).replaceFirst("").strip();
        if (parts.stream().noneMatch(earlier -> earlier.contains(plain))) {
          parts.add(plain);
        }
      }
    }
    return String.join("; caused by: ", parts);
  }

  /** {@code sent} is the SQL text that the database received in place of {@code body}. */
  static Failure failure(SQLException error, Dialect engine, String body, String sent) {
    String message = message(error);
    String state =
        Objects.requireNonNullElse(
            error.getSQLState(), engine == Dialect.TRINO ? trinoState(error.getErrorCode()) : "");
    Matcher place = PLACE.matcher(message);
    if ((engine == Dialect.TRINO || engine == Dialect.SPARK) && place.find()) {
      int line = Integer.parseInt(place.group(1));
      int column = Integer.parseInt(place.group(3)) - (place.group(2).equals(":") ? 1 : 0);
      String[] lines = body.split("\n", -1);
      String[] sentLines = sent.split("\n", -1);
      if (line <= lines.length && lines.length == sentLines.length) {
        String text = lines[line - 1];
        boolean exact =
            text.equals(sentLines[line - 1])
                && column >= 0
                && column <= text.codePointCount(0, text.length());
        return new Failure(message, state, line, exact ? text.offsetByCodePoints(0, column) : -1);
      }
    }
    return Failure.withoutPlace(message, state);
  }

  /** Maps Trino's StandardErrorCode numbers to SQLSTATEs, which Trino does not report. */
  private static String trinoState(int code) {
    return switch (code) {
      case 1, 6, 44, 45, 46, 47, 58 -> "42000";
      case 4 -> "42501";
      case 8 -> "22012";
      case 9 -> "22018";
      case 13 -> "0A000";
      case 19 -> "22003";
      default -> "HY000";
    };
  }
}
