package dev.signalbox.tabular;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.tabular.Line.Form;
import java.math.BigInteger;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One column of a file: reads its fields as values, and finds its type. */
public final class FileColumn {
  private static final String NAME_THE_DECIMAL =
      "Set \"decimal\" in \"load\" to \".\" or \",\", or make the column text with \"types\"";

  /** What quotes mean in a delimited file. */
  enum Quotes {
    /** All text is quoted, so a quoted number is text, unless it contains the delimiter. */
    MARK_TEXT,
    /** Fields are quoted only where necessary, such as a number that contains the delimiter. */
    WHERE_NEEDED,
    EVERYWHERE
  }

  /** Formatting conventions that all columns of a file share. */
  record Style(char delimiter, Quotes quotes, DateText dates, boolean decimalIsGiven) {
    /** Whether the field's quoting allows it to be a number. */
    boolean mayBeNumber(String text, Form form) {
      return form == Form.PLAIN
          || (form == Form.QUOTED && (quotes == Quotes.EVERYWHERE || text.indexOf(delimiter) >= 0));
    }
  }

  private final String name;
  private final @Nullable ColumnType declared;
  private final Style style;
  private final TypeGuess guess = new TypeGuess();
  private final boolean pointIsUsual;
  private char decimal;
  private String doubt = "";
  private boolean readAsNumber;
  private String firstGrouped = "";

  /** With {@code pointIsUsual}, 1.234 is a fraction if nothing shows the decimal separator. */
  FileColumn(
      String name, @Nullable ColumnType declared, Style style, char decimal, boolean pointIsUsual) {
    this.pointIsUsual = pointIsUsual;
    this.name = name;
    this.declared = declared;
    this.style = style;
    this.decimal = decimal;
  }

  public String name() {
    return name;
  }

  public boolean isDeclared() {
    return declared != null;
  }

  /**
   * The type that holds all values that have been read; ANY if they are all NULL.
   *
   * @param grows whether later files will be added to a column of this type
   */
  public ColumnType type(boolean grows) {
    return declared == null ? guess.type(grows) : declared;
  }

  /** An error if the values are ambiguous, so that {@link #type} is unsafe for a new column. */
  public Optional<TableFileException> doubt() {
    return (doubt.isEmpty() || declared != null || guess.isText())
        ? Optional.empty()
        : Optional.of(
            new TableFileException(
                "column " + Quoting.quote(name) + ": " + doubt, NAME_THE_DECIMAL, null));
  }

  /** Whether only some fractions end in 0, which suggests identifiers such as version 1.10. */
  boolean mayBeCodes() {
    return readAsNumber && declared == null && guess.isUnevenlyPadded();
  }

  /** A field such as 101,205 that was read as a whole number, but could be a list. */
  Optional<String> possibleList() {
    return Optional.of(firstGrouped)
        .filter(
            text ->
                !text.isEmpty()
                    && readAsNumber
                    && declared == null
                    && guess.type(false).id() == TypeId.BIGINT);
  }

  /** Records a field's type and returns its parsed value, or null if the field is text. */
  @Nullable Value observe(String text, Form form) {
    if (text.isEmpty() && (form == Form.NULL || style.quotes == Quotes.EVERYWHERE)) {
      return Value.Null.NULL;
    }
    Value value = guess.isText() ? null : meaning(text, form);
    if (!guess.isText()) {
      guess.add(value == null ? Value.Text.of(text) : value, form != Form.NUMBER);
    }
    return value;
  }

  /** The field as a value for a column of the target's type. Text columns get it unchanged. */
  Value read(String text, Form form, TypeId target) {
    Value value = observe(text, form);
    TypeId wanted = (declared == null || declared.id() == TypeId.VARCHAR) ? target : declared.id();
    if (form == Form.NULL) {
      return Value.Null.NULL;
    }
    if (form == Form.ERROR) {
      throw new TableFileException(
          "the cell has no value, but " + Quoting.quote(text),
          "Correct the formula, and save the workbook in a spreadsheet program",
          null);
    }
    if (wanted == TypeId.VARCHAR || wanted == TypeId.OTHER) {
      return Value.Text.of(text);
    }
    if (wanted == TypeId.ANY) {
      return (value == null || (!text.isEmpty() && (form == Form.PLAIN || form == Form.QUOTED)))
          ? Value.Text.of(text)
          : value;
    }
    if (text.isBlank()) {
      return Value.Null.NULL;
    }
    return switch (wanted) {
      case TINYINT, SMALLINT, INTEGER, BIGINT, FLOAT, DOUBLE, DECIMAL ->
          asNumber(text, form, value);
      case UTINYINT, USMALLINT, UINTEGER, UBIGINT -> asNumber(text, form, value);
      case DATE, TIMESTAMP, TIMESTAMP_NS, TIMESTAMPTZ -> asDate(text, value);
      case JSON ->
          form == Form.STRING
              ? new Value.Text(Kind.JSON, JsonText.TRUSTING.of(Value.Text.of(text)))
              : Value.Text.of(text);
      default -> Value.Text.of(text);
    };
  }

  private @Nullable Value meaning(String text, Form form) {
    return switch (form) {
      case NULL, ERROR -> Value.Null.NULL;
      case NUMBER -> number(text);
      case BOOLEAN -> new Value.Bool(Boolean.parseBoolean(text));
      case DATE -> new Value.Text(text.contains("T") ? Kind.TIMESTAMP : Kind.DATE, text);
      case TIME -> new Value.Text(Kind.TIME, text);
      case JSON -> new Value.Text(Kind.JSON, text);
      case PLAIN, QUOTED, STRING -> {
        Value date = style.dates.read(text);
        yield (date != null || !style.mayBeNumber(text, form)) ? date : scalar(text);
      }
    };
  }

  private @Nullable Value scalar(String text) {
    int separator = NumberText.simpleSeparator(text, decimal);
    if (separator == text.length() || (separator >= 0 && decimal == '.')) {
      return number(text);
    }
    String number = digits(text);
    if (number == null) {
      return word(text);
    }
    if (!style.decimalIsGiven && separator < 0 && NumberText.mayBeCode(text)) {
      // It could be a phone number, so it stays text unless the column already had decimals.
      return decimalWasSeen() ? number(number) : null;
    }
    if (doubt.isEmpty() && isAmbiguous(text)) {
      doubt = ambiguity(text);
    } else if (doubt.isEmpty() && !style.decimalIsGiven && text.indexOf(style.delimiter) >= 0) {
      // The field may be a number that is quoted because of its comma, or text such as a list.
      boolean unclear = style.quotes == Quotes.MARK_TEXT || separator >= 0;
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

  /** Parses a field for a numeric column, accepting forms such as +5 or 2E5 that could be ids. */
  private Value asNumber(String text, Form form, @Nullable Value known) {
    if (form == Form.NUMBER) {
      return number(text);
    }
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

  private Value asDate(String text, @Nullable Value known) {
    if (known instanceof Value.Text typed && typed.kind() != Kind.DECIMAL) {
      return known;
    }
    Value date = style.dates.read(text.strip());
    if (date == null && !text.strip().matches("[-+]?(\\d{4,}-\\d\\d-\\d\\d.*|infinity)")) {
      throw new TableFileException(
          Quoting.quote(text) + " is not a date in a known format",
          "Set \"date-format\" in \"load\", such as \"%d.%m.%Y\" or \"%m/%d/%Y %H:%M\"",
          null);
    }
    return date == null ? Value.Text.of(text.strip()) : date;
  }
}
