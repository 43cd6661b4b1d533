package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.HexFormat;

/**
 * A cell is a value that has been checked against its column: a Boolean, Long, Double, BigDecimal,
 * LocalDate, LocalDateTime, OffsetDateTime in UTC, byte[], {@link Expression}, or a String that the
 * database parses.
 */
public final class Cells {
  /** SQL that computes the value, for MySQL. It contains no user-supplied text. */
  public record Expression(String sql) {}

  private Cells() {}

  /** Formats a value as text that the database can parse. */
  public static String text(Object cell, Product product) {
    if (cell instanceof String text) {
      return text;
    }
    StringBuilder text = new StringBuilder();
    append(cell, product, text);
    return text.toString();
  }

  public static void append(Object cell, Product product, StringBuilder text) {
    switch (cell) {
      case Long number -> text.append(number.longValue());
      case Double number -> text.append(number.doubleValue());
      case BigDecimal number -> text.append(number.toPlainString());
      case LocalDate date -> era(date, product, date(date, product, text));
      case LocalDateTime time -> era(time.toLocalDate(), product, timestamp(time, product, text));
      case OffsetDateTime time -> {
        timestamp(time.toLocalDateTime(), product, text);
        era(time.toLocalDate(), product, text.append(product == Product.MYSQL ? "" : "+00:00"));
      }
      case byte[] bytes ->
          text.append(
              product == Product.POSTGRES
                  ? "\\x" + HexFormat.of().formatHex(bytes)
                  : HexFormat.of().withPrefix("\\x").formatHex(bytes));
      default -> text.append(cell);
    }
  }

  /** A JDBC parameter. Dates become text, because drivers apply time zones to date objects. */
  public static Object parameter(Object cell, Product product) {
    boolean plain =
        cell instanceof Boolean
            || cell instanceof Long
            || cell instanceof Double
            || cell instanceof byte[]
            || (cell instanceof BigDecimal && product == Product.MYSQL);
    return plain ? cell : text(cell, product);
  }

  private static StringBuilder date(LocalDate date, Product product, StringBuilder text) {
    int year = date.getYear();
    if (year <= 0 && product == Product.POSTGRES) {
      year = 1 - year;
    }
    digits(Math.abs(year), 4, year < 0 ? text.append('-') : text);
    digits(date.getMonthValue(), 2, text.append('-'));
    return digits(date.getDayOfMonth(), 2, text.append('-'));
  }

  private static StringBuilder timestamp(LocalDateTime time, Product product, StringBuilder text) {
    digits(time.getHour(), 2, date(time.toLocalDate(), product, text).append(' '));
    digits(time.getMinute(), 2, text.append(':'));
    digits(time.getSecond(), 2, text.append(':'));
    int nanos = time.getNano();
    if (nanos != 0) {
      digits(nanos, 9, text.append('.'));
      text.setLength(text.length() - (nanos % 1_000_000 == 0 ? 6 : nanos % 1000 == 0 ? 3 : 0));
    }
    return text;
  }

  private static void era(LocalDate date, Product product, StringBuilder text) {
    if (date.getYear() <= 0 && product == Product.POSTGRES) {
      text.append(" BC");
    }
  }

  private static StringBuilder digits(int number, int width, StringBuilder text) {
    for (int limit = 10, digits = 1; digits < width; limit *= 10, digits++) {
      if (number < limit) {
        text.append('0');
      }
    }
    return text.append(number);
  }
}
