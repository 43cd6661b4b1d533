package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.rows.column.ValueText;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.tabular.Doubles;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** The conversions to text, to binary values, and to the types that are written as text. */
final class Texts {
  private static final Pattern UUID_DIGITS =
      Pattern.compile("\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}");

  private Texts() {}

  /** Formats a value as plain text. Bytes are in hexadecimal, for messages. */
  static String of(Value value) {
    if (value instanceof Value.Text text) {
      return text.value();
    }
    return value instanceof Value.Real(double number) ? Doubles.text(number) : ValueText.of(value);
  }

  static Object limited(Value value, TargetType to) {
    String text = of(value);
    if (to.kind == TargetKind.TEXT && text.length() > to.length) {
      boolean padded = to.declared.matches("char(acter)?\\(.*");
      text = padded ? text.replaceFirst(" +$", "") : text;
      Unfit.unless(text.codePointCount(0, text.length()) <= to.length, "is too long");
    }
    if (to.product == Product.POSTGRES) {
      Unfit.unless(text.indexOf('\0') < 0, "has the character NUL, which PostgreSQL cannot store");
      // PostgreSQL's name and "char" types are limited in bytes, and truncate silently.
      int bytes = to.declared.equals("name") ? 63 : to.declared.equals("\"char\"") ? 1 : 0;
      Unfit.unless(
          bytes == 0 || text.getBytes(StandardCharsets.UTF_8).length <= bytes, "is too long");
    }
    return text;
  }

  static Object decoded(Value value, TargetType to) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(((Value.Bytes) value).value());
      return limited(
          Value.Text.of(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString()), to);
    } catch (CharacterCodingException e) {
      throw new Unfit("is binary, and not UTF-8 text");
    }
  }

  /** Requires exact labels: MySQL would take a number as a position, and ignore case. */
  static Object label(Value value, TargetType to) {
    String text = of(value);
    List<String> given = List.of(text.split(",", -1));
    Unfit.unless(
        to.declared.startsWith("enum")
            ? to.labels.contains(text)
            : (text.isEmpty() || to.labels.stream().filter(given::contains).toList().equals(given)),
        "is not among the column's labels");
    return text;
  }

  static Object binary(Value value, TargetType to) {
    byte[] bytes = ((Value.Bytes) value).value();
    Unfit.unless(bytes.length <= to.length, "is too long");
    Unfit.unless(
        bytes.length == to.length || !to.declared.startsWith("binary("),
        "would be padded with zero bytes");
    return bytes;
  }

  static Object bits(Value value, TargetType to) {
    String text = value instanceof Value.Bool(boolean truth) ? (truth ? "1" : "0") : of(value);
    boolean digits = !(value instanceof Value.Int) && text.matches("[01]*");
    if (to.product != Product.MYSQL) {
      boolean fixed = to.declared.startsWith("bit(");
      Unfit.unless(
          (digits || (to.length == 1 && text.matches("[01]")))
              && (to.product != Product.DUCKDB || !text.isEmpty())
              && (fixed ? text.length() == to.length : text.length() <= to.length),
          "is not a bit string of the column's length");
      return text;
    }
    // Read text of 0s and 1s as binary if it has exactly one digit for each bit of the column. As a
    // decimal number, it would be too large for the column.
    BigInteger number;
    if (digits && text.length() == to.length) {
      number = new BigInteger(text, 2);
    } else if (to.length == 1) {
      number = Numbers.truth(value, to).equals(true) ? BigInteger.ONE : BigInteger.ZERO;
    } else {
      Unfit.unless(
          text.matches("0|[1-9]\\d{0,19}"),
          "is not a number, or a bit string of the column's length");
      number = new BigInteger(text);
    }
    Unfit.unless(number.bitLength() <= to.length, Unfit.OUT_OF_RANGE);
    return new BigDecimal(number);
  }

  /** MySQL needs the exact length, because {@link #bits} reads a shorter string as decimal. */
  static Object bitString(Value value, TargetType to) {
    Unfit.unless(
        to.product != Product.MYSQL || of(value).length() == to.length,
        "is not a bit string of the column's length");
    return bits(value, to);
  }

  static Object uuid(Value value, TargetType to) {
    String text = of(value);
    boolean typed = value instanceof Value.Text known && known.kind() == Kind.UUID;
    Unfit.unless(
        (typed && to.product == Product.SQLITE) || UUID_DIGITS.matcher(text).matches(),
        "is not a UUID");
    return text;
  }

  static Object json(Value value, TargetType to) {
    String text = value instanceof Value.Text given ? given.value() : JsonText.TRUSTING.of(value);
    boolean unchecked = value instanceof Value.Text given && given.kind() != Kind.JSON;
    if (to.dialect == Dialect.MYSQL || (unchecked && to.product != Product.SQLITE)) {
      NestedJson.check(text, to.dialect == Dialect.MYSQL);
    }
    return text;
  }

  static Object unchanged(Value value, TargetType to) {
    return switch (value) {
      case Value.Bool(boolean truth) -> truth;
      case Value.Int(long number) -> number;
      case Value.Real _ -> Numbers.real(value, to);
      case Value.Bytes(byte[] bytes) -> bytes;
      case Value.Text(Kind kind, String digits) when kind == Kind.DECIMAL -> sqliteNumber(digits);
      default -> of(value);
    };
  }

  /** Converts digits to a long or a double, or keeps the text if neither holds them exactly. */
  private static Object sqliteNumber(String digits) {
    if (digits.matches("-?\\d{1,18}")) {
      return Long.valueOf(digits);
    }
    return digits.matches("-?(?=.{3,16}$)\\d+\\.\\d+") ? Double.valueOf(digits) : digits;
  }
}
