package dev.signalbox.tabular;

import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.rows.sql.OriginWarning;
import dev.signalbox.tabular.FieldStyle.Quotes;
import dev.signalbox.tabular.Line.Form;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One column of a file: reads its fields as values, and finds its type. */
public final class FileColumn {
  private static final Map<String, Boolean> ANSWERS =
      Map.of("yes", true, "y", true, "on", true, "no", false, "n", false, "off", false);

  /** Matches the names of columns whose numbers identify something. */
  private static final Pattern LABEL =
      Pattern.compile("(?is)(.*[\\W_])?(id|no|nr|code|year|zip)\\W*");

  /** Matches dates whose day is their month, so that the order does not matter. */
  private static final Pattern SYMMETRIC = Pattern.compile("(\\d\\d?)([-/])\\1\\2\\d{4}.*");

  /** Matches a code such as 12E3. Programs write an exponent with a sign or after a fraction. */
  private static final Pattern BARE_EXPONENT = Pattern.compile("\\d+[eE]\\d+");

  /** Matches how Excel writes a number of 12 or more digits: with only the first six. */
  private static final Pattern SHORTENED =
      Pattern.compile("-?\\d([.,]\\d{1,5})?E\\+(1[1-9]|[2-9]\\d)");

  private static final Pattern BELOW_MICROS = Pattern.compile("(?<=:\\d\\d\\.\\d{6})0*[1-9]\\d*");

  private final String name;
  private final @Nullable ColumnType declared;
  private final FieldStyle style;
  private final ColumnNumbers numbers;
  private final TypeGuess guess;
  private DateText dates;

  /** The inferred date format's description, or the advice to set one; may be empty. */
  private String aboutDates = "";

  private boolean startsWithDates;
  private boolean repeatsMerged;

  /** Not empty if releases 0.5 and 0.6 treat the column's merged numbers differently. */
  private String mergedWarning = "";

  private boolean matchedFormat;
  private boolean hadNullText;
  private boolean readAsText;
  private String firstMarker = "";
  private String firstText = "";

  /** What the current pass over the rows has decided, with the first example of each kind. */
  private final Map<String, String> decisions = new LinkedHashMap<>();

  FileColumn(String name, @Nullable ColumnType declared, FieldStyle style, ColumnNumbers numbers) {
    this.name = name;
    this.declared = declared;
    this.style = style;
    this.numbers = numbers;
    this.guess = numbers.guess();
    this.dates = style.dates();
  }

  /** Takes the format that the values show, if the job allows that. */
  void considerDates(DateGuess shown) {
    boolean allowed = style.infers() && dates.patterns().isEmpty() && !isDeclared(TypeId.VARCHAR);
    Optional<DateText> format = shown.format().filter(_ -> allowed);
    dates = format.orElse(dates);
    startsWithDates = format.isPresent();
    aboutDates = format.isPresent() ? shown.decision() : shown.hint().orElse("");
  }

  /** Decides about merged numbers. An amount counts once, but a label belongs to each row. */
  void considerMerged(@Nullable String given, boolean leftmost) {
    repeatsMerged =
        given == null
            ? (leftmost || LABEL.matcher(name).matches())
            : given.equals(LoadOptions.REPEAT);
    if (given == null && !repeatsMerged) {
      repeatsMerged = style.origin() == JobOrigin.BEFORE_0_6;
      mergedWarning =
          OriginWarning.of(
                  style.origin(),
                  "merged numbers such as %s in column %s are in each of their rows",
                  "they are only in the first, unless \"merged\" in \"load\" says repeat")
              .orElse("");
    }
  }

  public String name() {
    return name;
  }

  /** Whether the type results from a key of the job, and not only from the values. */
  public boolean isDeclared() {
    boolean byKey =
        hadNullText
            || numbers.neededDecimal()
            || (matchedFormat && !style.format().dateFormats().isEmpty());
    return declared != null
        || (byKey && !Set.of(TypeId.VARCHAR, TypeId.ANY).contains(type(false).id()));
  }

  private boolean isDeclared(TypeId id) {
    return declared != null && declared.id() == id;
  }

  /**
   * The type that holds all values that have been read; ANY if they are all NULL.
   *
   * @param grows whether later files will be added to a column of this type
   */
  public ColumnType type(boolean grows) {
    if (declared != null) {
      return declared;
    }
    return markersAreText() ? ColumnType.of(TypeId.VARCHAR) : guess.type(grows);
  }

  /** Without other values, NA may be Namibia. */
  private boolean markersAreText() {
    return !firstMarker.isEmpty() && (!style.infers() || guess.type(false).id() == TypeId.ANY);
  }

  /** An error if the values are ambiguous, so that {@link #type} is unsafe for a new column. */
  public Optional<TableFileException> doubt() {
    return numbers
        .doubt()
        .filter(_ -> declared == null && !guess.isText() && !markersAreText())
        .map(doubt -> doubt.at("column " + Quoting.quote(name)));
  }

  /** Forgets the decisions of an earlier pass, whose target types may have been others. */
  void restart() {
    decisions.clear();
    readAsText = false;
  }

  /** What a user should know about how the column was read. */
  List<String> notes() {
    List<String> notes = new ArrayList<>(decisions.values());
    String column = "column " + Quoting.quote(name);
    if (declared != null) {
      return notes;
    }
    TypeId guessed = guess.type(false).id();
    notes.addAll(numbers.warnings(column));
    if (readAsText && markersAreText() && guessed != TypeId.VARCHAR) {
      notes.add(
          "The %s is text because of %s. If that means NULL, set \"nulls\" in \"load\"."
              .formatted(column, Quoting.quote(firstMarker)));
    }
    if (readAsText && !guess.respelled().isEmpty()) {
      notes.add(
          "The %s is text, because %s also occurs with another number of zeros, as codes such as 1.1 and 1.10 do. If it has numbers, set its type in \"types\" of \"load\"."
              .formatted(column, Quoting.quote(guess.respelled())));
    }
    String bare = firstText.strip();
    if (readAsText
        && !bare.equals(firstText)
        && (NumberText.read(bare, '.') != null || DateText.isoKind(bare) != null)) {
      notes.add(
          "The %s is text because of the spaces in %s. To ignore them, set its type in \"types\" of \"load\"."
              .formatted(column, Quoting.quote(firstText)));
    }
    if (readAsText && matchedFormat && !firstText.isEmpty()) {
      notes.add(
          WarningCode.LOAD_DATE_FORMAT.prefix()
              + "%s is text, because %s does not fit the \"date-format\" of its other values."
                  .formatted(column, Quoting.quote(firstText)));
    } else if (readAsText && !matchedFormat && !aboutDates.isEmpty()) {
      notes.add("The " + column + " " + aboutDates);
    }
    return notes;
  }

  boolean matchedFormat() {
    return matchedFormat;
  }

  private void decide(String kind, String text, String note) {
    decisions.computeIfAbsent(kind, _ -> note.formatted(Quoting.quote(text), Quoting.quote(name)));
  }

  /** Resolves the forms whose meaning depends on the job's keys. */
  private Form resolve(String text, Form form) {
    if (form == Form.REPEATED) {
      decide(
          "merged",
          text,
          !mergedWarning.isEmpty()
              ? mergedWarning
              : repeatsMerged
                  ? "Merged numbers such as %s in column %s are repeated in each of their rows. For amounts, set \"merged\" in \"load\" to once."
                  : WarningCode.LOAD_MERGED_CELLS.prefix()
                      + "merged numbers such as %s in column %s are only in the first of their rows. For labels, set \"merged\" in \"load\" to repeat.");
      return repeatsMerged ? resolve(text, Form.NUMBER) : Form.NULL;
    }
    if (form != Form.NULL && style.isNull(text, form)) {
      hadNullText |=
          form != Form.ERROR && form != Form.NUMBER && NumberText.read(text, '.') == null;
      return Form.NULL;
    }
    if (form == Form.ERROR && !isDeclared(TypeId.VARCHAR)) {
      decide(
          "error " + text,
          text,
          WarningCode.LOAD_ERROR_CELL.prefix()
              + "the error %s in column %s is loaded as NULL. If that is expected, list it in \"nulls\" of \"load\".");
      return Form.NULL;
    }
    return form == Form.COVERED ? Form.NULL : form;
  }

  /** Records the type of a field of the sample. */
  void sample(String text, Form form) {
    observe(text, resolve(text, form));
  }

  /** Records a field's type and returns its parsed value, or null if the field is text. */
  private @Nullable Value observe(String text, Form form) {
    if (form == Form.NULL || (text.isEmpty() && style.quotes() == Quotes.EVERYWHERE)) {
      return Value.Null.NULL;
    }
    if (style.isMarker(text, form)) {
      firstMarker = firstMarker.isEmpty() ? text : firstMarker;
      return null;
    }
    if (guess.isText()) {
      // The first values can be the ones that do not fit the format.
      if (!matchedFormat && !dates.patterns().isEmpty()) {
        date(text);
      }
      return null;
    }
    Value value = meaning(text, form);
    firstText = value == null ? text : firstText;
    guess.add(value == null ? Value.Text.of(text) : value, form != Form.NUMBER);
    return value;
  }

  private @Nullable Value date(String text) {
    Value date = dates.read(text);
    matchedFormat =
        matchedFormat
            || (date != null && !dates.patterns().isEmpty() && DateText.isoKind(text) == null);
    return date;
  }

  /** Reads a text like a field of this column, for its {@link #type}, and records nothing. */
  public Value reread(String text) {
    ColumnType type = type(false);
    FileColumn copy = new FileColumn(name, declared, style, numbers.fresh());
    copy.dates = dates;
    Value value = copy.read(text, text.isEmpty() ? Form.QUOTED : Form.PLAIN, type.id());
    boolean parsed = !(value instanceof Value.Text(Kind kind, String _) && kind == Kind.STRING);
    if (type.id() == TypeId.BOOLEAN && !parsed && text.strip().matches("(?i)true|false|[tf01]")) {
      return new Value.Bool(text.strip().matches("(?i)true|[t1]"));
    }
    if (!parsed
        && !Set.of(TypeId.VARCHAR, TypeId.ANY, TypeId.TIME, TypeId.UUID, TypeId.JSON)
            .contains(type.id())) {
      throw new TableFileException(Quoting.quote(text) + " is not a value of the type " + type);
    }
    return value;
  }

  /** The field as a value for a column of the target's type. Text columns get it unchanged. */
  Value read(String text, Form written, TypeId target) {
    if (written == Form.PADDED && !isDeclared(TypeId.VARCHAR)) {
      return read(withoutZeros(text), Form.NUMBER, target);
    }
    Form form = resolve(text, written);
    Value value = observe(text, form);
    TypeId wanted = (declared == null || declared.id() == TypeId.VARCHAR) ? target : declared.id();
    if (form == Form.NULL) {
      return Value.Null.NULL;
    }
    if (form == Form.FORMULA) {
      throw new TableFileException(
          "the cell has no value, but " + Quoting.quote(text),
          "Save the workbook in a spreadsheet program, which calculates it, or leave the cell out with \"columns\" or \"footer\" in \"load\"",
          null);
    }
    if (wanted == TypeId.VARCHAR || wanted == TypeId.OTHER) {
      readAsText = true;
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
    if (value == null
        && wanted != TypeId.JSON
        && style.infers()
        && style.isMarker(text, form)
        && !isDeclared(TypeId.VARCHAR)) {
      decide("marker " + text, text, "%s in column %s is read as NULL.");
      return Value.Null.NULL;
    }
    boolean asked = isDeclared(wanted) && target != TypeId.VARCHAR;
    Boolean answer =
        (asked && wanted == TypeId.BOOLEAN)
            ? ANSWERS.get(text.strip().toLowerCase(Locale.ROOT))
            : null;
    Value read = answer == null ? parse(text, form, value, wanted, asked) : new Value.Bool(answer);
    return (target == TypeId.TIMESTAMP || target == TypeId.TIMESTAMPTZ) ? inMicros(read) : read;
  }

  private String withoutZeros(String code) {
    if (declared == null) {
      decide(
          "padded",
          code,
          WarningCode.LOAD_NUMBER_FORMAT.prefix()
              + "%s in column %s is read as a number, without its leading zeros. Set the column's type in \"types\" of \"load\".");
    }
    return NumberText.withoutDecoration(code);
  }

  /** .NET writes seven digits of a second and Go nine, but most databases store six. */
  private Value inMicros(Value time) {
    if (!(time instanceof Value.Text(Kind kind, String text))
        || text.indexOf('.') < 0
        || !BELOW_MICROS.matcher(text).find()) {
      return time;
    }
    decide(
        "micros",
        text,
        (declared == null || isDeclared(TypeId.VARCHAR))
            ? WarningCode.LOAD_TIME_PRECISION.prefix()
                + "times such as %s in column %s are cut to microseconds."
            : "Times such as %s in column %s are cut to microseconds.");
    return new Value.Text(kind, BELOW_MICROS.matcher(text).replaceFirst(""));
  }

  /** An exponent is usual among floats. In an exact column, it can stand for another value. */
  private void checkExponent(String text, TypeId wanted) {
    if ((text.indexOf('E') < 0 && text.indexOf('e') < 0)
        || wanted == TypeId.FLOAT
        || wanted == TypeId.DOUBLE) {
      return;
    }
    if (SHORTENED.matcher(text.strip()).matches()) {
      decide(
          "shortened",
          text,
          WarningCode.LOAD_NUMBER_FORMAT.prefix()
              + "%s in column %s may have lost digits in a spreadsheet. Export the column as text.");
    } else if (declared == null && BARE_EXPONENT.matcher(text.strip()).matches()) {
      decide(
          "exponent",
          text,
          WarningCode.LOAD_NUMBER_FORMAT.prefix()
              + "%s in column %s may be a code, but is read as a number with an exponent. Set the column's type in \"types\" of \"load\".");
    }
  }

  /** With {@code asked}, the job has named the type, so a number may be decorated. */
  private Value parse(String text, Form form, @Nullable Value value, TypeId wanted, boolean asked) {
    return switch (wanted) {
      case TINYINT,
          SMALLINT,
          INTEGER,
          BIGINT,
          FLOAT,
          DOUBLE,
          DECIMAL,
          UTINYINT,
          USMALLINT,
          UINTEGER,
          UBIGINT -> {
        if (form == Form.NUMBER) {
          yield ColumnNumbers.number(
              (style.spreadsheet() && wanted != TypeId.DOUBLE) ? asShown(text) : text);
        }
        checkExponent(text, wanted);
        yield numbers.asNumber(
            (asked && value == null) ? numbers.undecorated(text.strip()) : text, value);
      }
      case DATE, TIMESTAMP, TIMESTAMP_NS, TIMESTAMPTZ -> asDate(text, form, value);
      case JSON ->
          form == Form.STRING
              ? new Value.Text(Kind.JSON, JsonText.TRUSTING.of(Value.Text.of(text)))
              : Value.Text.of(text);
      default -> Value.Text.of(text);
    };
  }

  private @Nullable Value meaning(String text, Form form) {
    return switch (form) {
      case NULL, COVERED, FORMULA -> Value.Null.NULL;
      case ERROR -> null;
      case NUMBER, REPEATED -> ColumnNumbers.number(text);
      case PADDED -> ColumnNumbers.number(NumberText.withoutDecoration(text));
      case BOOLEAN -> new Value.Bool(Boolean.parseBoolean(text));
      case DATE -> new Value.Text(text.contains("T") ? Kind.TIMESTAMP : Kind.DATE, text);
      case TIME -> new Value.Text(Kind.TIME, text);
      case JSON -> new Value.Text(Kind.JSON, text);
      case PLAIN, QUOTED, STRING -> {
        Value date = date(text);
        yield (date != null || !style.mayBeNumber(text, form)) ? date : numbers.scalar(text);
      }
    };
  }

  private String asShown(String digits) {
    String shown = ColumnNumbers.asShown(digits, declared);
    if (!shown.equals(digits)) {
      decide("rounded", digits, "Calculated numbers such as %s in column %s are rounded.");
    }
    return shown;
  }

  private Value asDate(String text, Form form, @Nullable Value known) {
    if (startsWithDates && !decisions.containsKey("dates")) {
      decisions.put("dates", "The column " + Quoting.quote(name) + " " + aboutDates);
    }
    if (known instanceof Value.Text typed && typed.kind() != Kind.DECIMAL) {
      return known;
    }
    Value date = date(text.strip());
    if (date == null
        && style.infers()
        && dates.patterns().isEmpty()
        && SYMMETRIC.matcher(text).matches()) {
      date = new DateText(List.of("%d/%m/%Y", "%d-%m-%Y")).read(text);
    }
    // The caller refuses text, or makes a new table's column text if its type was only inferred.
    boolean mayBeText = (startsWithDates && declared == null) || style.isMarker(text, form);
    if (date == null
        && !mayBeText
        && !text.strip().matches("[-+]?(\\d{4,}-\\d\\d-\\d\\d.*|infinity)")) {
      throw new TableFileException(
          Quoting.quote(text) + " is not a date in a known format",
          "Set \"date-format\" in \"load\", such as \"%d.%m.%Y\" or \"%m/%d/%Y %H:%M\"",
          null);
    }
    return date == null ? Value.Text.of(text.strip()) : date;
  }
}
