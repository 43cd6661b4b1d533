package dev.signalbox.ml.table;

import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.TypeId;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites ISO 8601 text for a database. Throws IllegalArgumentException where a part would be
 * lost.
 */
final class Temporals {
  private static final String OFFSET = "(Z|[-+]\\d\\d(?::?\\d\\d){0,2})?";
  private static final Pattern TIME =
      Pattern.compile(
          "(?:[01]\\d|2[0-3]|24(?=:00:00(?!\\.0*[1-9]))):\\d\\d(?::\\d\\d(?:\\.\\d+)?)?" + OFFSET);
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "([-+]?\\d{4,9})(-\\d\\d-\\d\\d)(?:[T ](\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?)"
              + OFFSET
              + ")?");
  private static final Pattern INTERVAL =
      Pattern.compile(
          "P(?:(-?\\d+)Y)?(?:(-?\\d+)M)?(?:(-?\\d+)D)?(?:T(?:(-?\\d+)H)?(?:(-?\\d+)M)?(?:(-?[\\d.]+)S)?)?");
  private static final List<String> UNITS = List.of("years", "months", "days", "hours", "minutes");

  private Temporals() {}

  /** MySQL's TIME can also be a duration. */
  static boolean isTime(String text) {
    return TIME.matcher(text).matches();
  }

  static String time(String text, TypeId id, int digits, Product product) {
    Matcher time = TIME.matcher(text);
    if (time.matches()) {
      Conversion.require(id == TypeId.TIMETZ || time.group(1) == null, "would lose its offset");
    } else {
      Conversion.require(
          product == Product.MYSQL && text.matches("-?\\d+:\\d\\d:[\\d.]+"),
          "is not a time such as 14:30:00");
    }
    requireDigits(text, digits);
    return text.replace("Z", "+00:00");
  }

  /** Also for a date. */
  static String timestamp(String text, TypeId id, int digits, Product product) {
    if (text.equals("infinity") || text.equals("-infinity")) {
      return text;
    }
    Matcher parts = TIMESTAMP.matcher(text);
    Conversion.require(
        parts.matches(), "is not in ISO 8601, such as 2026-01-31 or 2026-01-31 14:30:00");
    requireDigits(text, digits);
    String time = Objects.requireNonNullElse(parts.group(3), "00:00:00");
    String offset = Objects.requireNonNullElse(parts.group(4), "").replace("Z", "+00:00");
    if (id != TypeId.TIMESTAMPTZ && !offset.isEmpty()) {
      Conversion.require(offset.matches("[-+0:]+"), "would lose its offset");
      offset = "";
    }
    Conversion.require(
        id != TypeId.DATE || time.equals("00:00:00") || time.matches("[0:.]+"),
        "would lose its time");
    String rest = parts.group(2) + (id == TypeId.DATE ? "" : " " + time + offset);
    int year = Integer.parseInt(parts.group(1));
    Conversion.require(
        (product != Product.MYSQL && product != Product.OTHER) || parts.group(1).length() == 4,
        "is out of range");
    return (year <= 0 && product == Product.POSTGRES)
        ? String.format(Locale.ROOT, "%04d%s BC", 1 - year, rest)
        : parts.group(1).replace("+", "") + rest;
  }

  /** DuckDB does not read ISO 8601 here. */
  static String interval(String text, int digits, Product product) {
    requireDigits(text, digits);
    Matcher parts = INTERVAL.matcher(text);
    if (product != Product.DUCKDB || !parts.matches()) {
      return text;
    }
    StringBuilder words = new StringBuilder();
    for (int i = 0; i < UNITS.size(); i++) {
      words
          .append(Objects.requireNonNullElse(parts.group(i + 1), "0"))
          .append(' ')
          .append(UNITS.get(i))
          .append(' ');
    }
    return words
        .append(
            new BigDecimal(Objects.requireNonNullElse(parts.group(6), "0"))
                .movePointRight(6)
                .toBigInteger())
        .append(" microseconds")
        .toString();
  }

  private static void requireDigits(String text, int digits) {
    int point = text.indexOf('.');
    for (int at = point + 1;
        point >= 0 && at < text.length() && Character.isDigit(text.charAt(at));
        at++) {
      Conversion.require(at - point <= digits || text.charAt(at) == '0', Conversion.ROUNDED);
    }
  }
}
