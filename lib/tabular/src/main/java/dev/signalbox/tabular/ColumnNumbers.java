package dev.signalbox.tabular;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.tabular.FieldStyle.Quotes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the numbers of one column, and learns its decimal separator from them. */
final class ColumnNumbers {
  private static final String NAME_THE_DECIMAL =
      "Set \"decimal\" in \"load\" to \".\" or \",\", or make the column text with \"types\"";

  /** A spreadsheet shows this many digits. Further ones are errors of binary arithmetic. */
  private static final MathContext SHOWN_DIGITS = new MathContext(15);

  private final FieldStyle style;
  private final TypeGuess guess;
  private final boolean pointIsUsual;
  private char decimal;
  private String doubt = "";
  private boolean readAsNumber;
  private String firstGrouped = "";
  private String currency = "";
  private boolean neededDecimal;

  /** With {@code pointIsUsual}, 1.234 is a fraction if nothing shows the decimal separator. */
  ColumnNumbers(FieldStyle style, char decimal, boolean pointIsUsual) {
    this.style = style;
    this.guess = new TypeGuess();
    this.decimal = decimal;
    this.pointIsUsual = pointIsUsual;
  }

  /** A reader with the same decimal separator, which has seen no values. */
  ColumnNumbers fresh() {
    return new ColumnNumbers(style, decimal, pointIsUsual);
  }

  /** The column's types so far, which decide whether 123 456 is a number. */
  TypeGuess guess() {
    return guess;
  }

  /** Whether a value was read with the job's {@code decimal}, and may be no number without it. */
  boolean neededDecimal() {
    return neededDecimal;
  }

  Optional<TableFileException> doubt() {
    return doubt.isEmpty()
        ? Optional.empty()
        : Optional.of(new TableFileException(doubt, NAME_THE_DECIMAL, null));
  }

  List<String> warnings(String column) {
    List<String> notes = new ArrayList<>();
    if (readAsNumber && guess.isUnevenlyPadded()) {
      notes.add(
          WarningCode.LOAD_NUMBER_FORMAT.prefix()
              + column
              + " is read as numbers, so 1.10 is the same as 1.1. If it has codes, make it text with \"types\".");
    }
    if (readAsNumber && !firstGrouped.isEmpty() && guess.type(false).id() == TypeId.BIGINT) {
      notes.add(
          WarningCode.LOAD_NUMBER_FORMAT.prefix()
              + "%s in %s is read as one number. If it is a list, make the column text with \"types\"; otherwise set \"decimal\"."
                  .formatted(Quoting.quote(firstGrouped), column));
    }
    return notes;
  }

  /** The number or boolean that a field is without a known type, or null. */
  @Nullable Value scalar(String text) {
    int separator = NumberText.simpleSeparator(text, decimal);
    if (separator == text.length() || (separator >= 0 && decimal == '.')) {
      return number(text);
    }
    String number = digits(text);
    if (number == null) {
      return word(text);
    }
    if (!style.decimalIsGiven() && separator < 0 && NumberText.mayBeCode(text)) {
      // It could be a phone number, so it stays text unless the column already had decimals.
      return decimalWasSeen() ? number(number) : null;
    }
    neededDecimal |= style.decimalIsGiven() && text.indexOf(',') >= 0;
    if (doubt.isEmpty() && isAmbiguous(text)) {
      doubt = ambiguity(text);
    } else if (doubt.isEmpty() && !style.decimalIsGiven() && text.indexOf(style.delimiter()) >= 0) {
      // The field may be a number that is quoted because of its comma, or text such as a list.
      boolean unclear = style.quotes() == Quotes.MARK_TEXT || separator >= 0;
      doubt = unclear ? Quoting.quote(text) + " can be a number or text" : "";
      firstGrouped = firstGrouped.isEmpty() ? text : firstGrouped;
    }
    return number(number);
  }

  private boolean decimalWasSeen() {
    TypeId id = guess.type(false).id();
    return id == TypeId.DECIMAL || id == TypeId.DOUBLE;
  }

  private static @Nullable Value word(String text) {
    return (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))
        ? new Value.Bool(Boolean.parseBoolean(text))
        : NumberText.notFinite(text).map(Value.Real::new).orElse(null);
  }

  /** Normalizes a number's text. The first unambiguous number determines the decimal separator. */
  private @Nullable String digits(String text) {
    if (decimal != NumberText.UNKNOWN) {
      return NumberText.read(text, decimal);
    }
    String withPoint = NumberText.read(text, '.');
    String withComma = NumberText.read(text, ',');
    if ((withPoint == null) != (withComma == null) && doubt.isEmpty()) {
      decimal = withPoint == null ? ',' : '.';
    }
    return withPoint == null ? withComma : withPoint;
  }

  private boolean isAmbiguous(String text) {
    if (decimal != NumberText.UNKNOWN || (text.indexOf(',') < 0 && text.indexOf('.') < 0)) {
      return false;
    }
    if (pointIsUsual && text.indexOf(',') < 0) {
      decimal = '.';
      return false;
    }
    String withPoint = NumberText.read(text, '.');
    String withComma = NumberText.read(text, ',');
    return withPoint != null && withComma != null && !withPoint.equals(withComma);
  }

  private static String ambiguity(String text) {
    return "%s can mean %s or %s"
        .formatted(Quoting.quote(text), NumberText.read(text, '.'), NumberText.read(text, ','));
  }

  static Value number(String digits) {
    boolean whole =
        NumberText.simpleSeparator(digits, '.') == digits.length()
            && (digits.length() < 19 || new BigInteger(digits).bitLength() < Long.SIZE);
    return whole ? new Value.Int(Long.parseLong(digits)) : new Value.Text(Kind.DECIMAL, digits);
  }

  /**
   * Removes the error of a calculation, as in 3.3000000000000003. A declared decimal also rounds
   * results that never end, such as a third.
   */
  static String asShown(String digits, @Nullable ColumnType declared) {
    BigDecimal exact =
        digits.length() > SHOWN_DIGITS.getPrecision() ? new BigDecimal(digits) : BigDecimal.ZERO;
    if (exact.scale() <= 0 || exact.precision() < SHOWN_DIGITS.getPrecision()) {
      return digits;
    }
    BigDecimal shown = exact.round(SHOWN_DIGITS).stripTrailingZeros();
    if (declared != null && declared.id() == TypeId.DECIMAL) {
      shown =
          exact.scale() > declared.scale()
              ? shown.setScale(declared.scale(), RoundingMode.HALF_UP)
              : exact;
    } else if (exact.scale() - shown.scale() < 4) {
      shown = exact;
    }
    return shown.compareTo(exact) == 0 ? digits : shown.toPlainString();
  }

  String undecorated(String text) {
    String symbol = NumberText.currency(text);
    currency = currency.isEmpty() ? symbol : currency;
    if (!symbol.isEmpty() && !symbol.equals(currency)) {
      throw new TableFileException(
          Quoting.quote(text) + " has another currency than " + currency,
          "Make the column text with \"types\" in \"load\"",
          null);
    }
    String bare = NumberText.withoutDecoration(text);
    return (NumberText.read(bare, '.') == null && NumberText.read(bare, ',') == null) ? text : bare;
  }

  /** Parses a field for a numeric column, accepting forms such as +5 or 2E5 that could be ids. */
  Value asNumber(String text, @Nullable Value known) {
    readAsNumber = true;
    boolean isNumber =
        known instanceof Value.Int
            || (known instanceof Value.Text typed && typed.kind() == Kind.DECIMAL);
    if (known != null && isNumber && !isAmbiguous(text)) {
      return known;
    }
    String bare = text.strip().replaceFirst("^\\+(?=[\\d.,])", "");
    if (isAmbiguous(bare)) {
      throw new TableFileException(ambiguity(bare), NAME_THE_DECIMAL, null);
    }
    String number = digits(bare.replaceFirst("(?<=\\d[eE])(?=\\d)", "+"));
    if (number != null) {
      return number(number);
    }
    if (NumberText.read(bare, '.') != null || NumberText.read(bare, ',') != null) {
      throw new TableFileException(
          "%s is not a number with the decimal separator \"%s\""
              .formatted(Quoting.quote(text), decimal),
          NAME_THE_DECIMAL,
          null);
    }
    return Objects.requireNonNullElse(word(bare), Value.Text.of(text));
  }
}
