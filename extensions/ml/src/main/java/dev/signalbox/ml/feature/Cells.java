package dev.signalbox.ml.feature;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.ExtendedException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Interprets single values, whatever the type of their column. */
final class Cells {
  private static final Pattern NUMBER =
      Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
  private static final Pattern DATE =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d([ T]\\d\\d:\\d\\d[\\d:.]*+(Z|[-+][\\d:]++)?)?");
  private static final Pattern TIME = Pattern.compile("(\\d++):(\\d\\d):(\\d\\d(?:\\.\\d++)?).*");
  private static final Pattern MONEY =
      Pattern.compile("\\D*+(\\d[\\d.,'’\\h]*?)(?:[.,](\\d\\d?))?\\D*+");
  private static final double SECONDS_PER_DAY = 86_400;
  private static final int EXAMPLE_CHARS_MAX = 40;

  private Cells() {}

  /** Whether the value is NULL, NaN, or text that imported files use for a missing number. */
  static boolean isMissing(Value value) {
    return switch (value) {
      case Value.Null _ -> true;
      case Value.Real(double number) -> Double.isNaN(number);
      case Value.Text(_, String text) -> text.isBlank() || text.equalsIgnoreCase("nan");
      default -> false;
    };
  }

  /** NaN if the value is not a number. */
  static double number(Value value) {
    return switch (value) {
      case Value.Bool(boolean truth) -> truth ? 1 : 0;
      case Value.Int(long number) -> (double) number;
      case Value.Real(double number) -> number;
      case Value.Text(Value.Kind kind, String text) ->
          kind == Value.Kind.DECIMAL ? Double.parseDouble(text) : number(text);
      default -> Double.NaN;
    };
  }

  static double number(String text) {
    return NUMBER.matcher(text.strip()).matches() ? Double.parseDouble(text.strip()) : Double.NaN;
  }

  /** A number, or PostgreSQL's money in any locale: -$1,200.50, ($3.00) or 1.200,50 €. Else NaN. */
  static double money(Value value) {
    double plain = number(value);
    if (!Double.isNaN(plain) || !(value instanceof Value.Text(_, String text))) {
      return plain;
    }
    Matcher match = MONEY.matcher(text);
    if (!match.matches()) {
      return Double.NaN;
    }
    double amount =
        number(
            match.group(1).replaceAll("\\D", "")
                + "."
                + Objects.requireNonNullElse(match.group(2), "0"));
    return (text.contains("-") || text.contains("(")) ? -amount : amount;
  }

  /** Days since 1970-01-01 UTC, or NaN if the value is not a date or timestamp. */
  static double days(Value value) {
    if (!(value instanceof Value.Text(_, String text))) {
      return Double.NaN;
    }
    Matcher match = DATE.matcher(text);
    if (!match.matches()) {
      return Double.NaN;
    }
    try {
      if (match.group(1) == null) {
        return (double) LocalDate.parse(text).toEpochDay();
      }
      String iso = text.replace(' ', 'T') + (match.group(2) == null ? "Z" : "");
      return OffsetDateTime.parse(iso).toEpochSecond() / SECONDS_PER_DAY;
    } catch (DateTimeParseException e) {
      return Double.NaN;
    }
  }

  /** Seconds since midnight, or NaN if the value is not a time of day. */
  static double seconds(Value value) {
    if (!(value instanceof Value.Text(_, String text))) {
      return Double.NaN;
    }
    Matcher match = TIME.matcher(text);
    boolean typed = value instanceof Value.Text(Value.Kind kind, _) && kind == Value.Kind.TIME;
    return match.matches() && (typed || match.end(3) == text.length())
        ? 3600 * number(match.group(1)) + 60 * number(match.group(2)) + number(match.group(3))
        : Double.NaN;
  }

  /**
   * The elements of an array or of delimited text, which may be in brackets. Any other value is its
   * only element. An empty delimiter leaves text whole.
   */
  static List<Value> elements(Value value, String delimiter) {
    List<Value> elements = new ArrayList<>();
    switch (value) {
      case Value.Null _ -> {}
      case Value.Array(List<Value> items) -> items.forEach(item -> flatten(item, elements));
      case Value.Text(Value.Kind kind, String text)
          when !delimiter.isEmpty() && kind != Value.Kind.DECIMAL ->
          split(text, delimiter, elements);
      default -> elements.add(value);
    }
    return elements;
  }

  private static void flatten(Value value, List<Value> elements) {
    if (value instanceof Value.Array(List<Value> items)) {
      items.forEach(item -> flatten(item, elements));
    } else {
      elements.add(value);
    }
  }

  private static void split(String text, String delimiter, List<Value> elements) {
    String list = text.strip();
    if (list.startsWith("[") && list.endsWith("]")) {
      list = list.substring(1, list.length() - 1).strip();
    }
    int from = 0;
    while (!list.isEmpty() && from <= list.length()) {
      int found = list.indexOf(delimiter, from);
      int to = found < 0 ? list.length() : found;
      String item = list.substring(from, to).strip();
      if (!item.isEmpty() || !delimiter.isBlank()) {
        elements.add(item.isEmpty() || item.equals("null") ? Value.Null.NULL : Value.Text.of(item));
      }
      from = to + delimiter.length();
    }
  }

  /** Identifies a category. TRUE, 1 and 1.0 are the same, as are a date and its midnight. */
  static String key(Value value) {
    return switch (value) {
      case Value.Bool(boolean truth) -> truth ? "1" : "0";
      case Value.Int(long number) -> Long.toString(number);
      case Value.Real(double number) ->
          Double.isFinite(number)
              ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
              : Double.toString(number);
      case Value.Text(Value.Kind kind, String text) ->
          switch (kind) {
            case DECIMAL -> text.contains(".") ? text.replaceFirst("\\.?0*$", "") : text;
            case TIMESTAMP -> text.replaceFirst("[T ]00:00(:00(\\.0+)?)?$", "");
            default -> text;
          };
      case Value.Bytes(byte[] bytes) -> HexFormat.of().formatHex(bytes);
      case Value.Array(List<Value> items) -> items.stream().map(Cells::key).toList().toString();
      case Value.Null _ -> "NULL";
    };
  }

  static ExtendedException invalid(String column, Value value, String problem) {
    return new ExtendedException(
        ErrorCode.MODEL_INVALID_ROWS,
        "column \"%s\" has the value %s, %s".formatted(column, quote(value), problem));
  }

  static String quote(Value value) {
    String text = value instanceof Value.Bool(boolean truth) ? String.valueOf(truth) : key(value);
    String shown =
        text.length() > EXAMPLE_CHARS_MAX ? text.substring(0, EXAMPLE_CHARS_MAX) + "…" : text;
    return value instanceof Value.Text ? "'" + shown + "'" : shown;
  }

  /** A number as a feature or a label, with NaN for a missing value. */
  static float toFloat(String column, Value value) {
    double number = number(value);
    if (Double.isNaN(number) && !isMissing(value)) {
      throw invalid(column, value, "but the model needs a number there.");
    }
    return finite(column, (float) number);
  }

  static float finite(String column, float number) {
    if (Float.isInfinite(number)) {
      throw new ExtendedException(
          ErrorCode.MODEL_INVALID_ROWS,
          ("column \"%s\" has a value that is infinite or beyond 3.4e38. Filter out"
                  + " such rows, or replace the value with NULL.")
              .formatted(column));
    }
    return number;
  }
}
