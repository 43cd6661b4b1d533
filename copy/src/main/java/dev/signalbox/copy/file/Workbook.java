package dev.signalbox.copy.file;

import dev.signalbox.copy.file.WorkbookParts.Sheet;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.tabular.Doubles;
import dev.signalbox.tabular.FileLayout;
import dev.signalbox.tabular.Line;
import dev.signalbox.tabular.Line.Form;
import dev.signalbox.tabular.Lines;
import dev.signalbox.tabular.TableFileException;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.jspecify.annotations.Nullable;

/** Reads one sheet of an Excel workbook, with the values that were saved for its formulas. */
final class Workbook implements Lines {
  private static final long DAY_MS = 86_400_000;

  /** The serial number of 1 March 1900. Excel counts 29 February 1900, which did not exist. */
  private static final int FIRST_TRUE_DAY = 61;

  /**
   * Matches the parts of a number format that do not affect its type: quoted text, escapes, and
   * bracketed colours, conditions and locales.
   */
  private static final Pattern LITERALS =
      Pattern.compile("(?i)\"[^\"]*\"|[\\\\_*].|\\[(?![hms]+\\])[^\\]]*\\]|general");

  /** Matches Excel's escape sequence for characters that XML cannot represent. */
  private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");

  /** Matches a sum over one column of the formula's own sheet. */
  private static final Pattern SUM =
      Pattern.compile("(?:SUM\\(|SUBTOTAL\\(\\d+, ?)\\$?([A-Z]{1,2})\\$?\\d+:\\$?\\1\\$?\\d+\\)");

  private final WorkbookParts book;
  private final XMLStreamReader xml;
  private final SheetSettings settings;

  /** The merged cells that reach the current row. */
  private final Map<CellRange, Field> spanning = new LinkedHashMap<>();

  private final Map<String, Shown> formats = new HashMap<>();
  private int row;
  private boolean hasSumFormula;

  /** How an Excel number format displays its value. */
  private enum Shown {
    NUMBER,
    PADDED,
    /** Groups of digits with leading zeros, such as 00000-0000. */
    CODE,
    DATE,
    TIMESTAMP,
    TIME
  }

  private record Field(String text, Form form) {
    static final Field EMPTY = new Field("", Form.NULL);
    static final Field COVERED = new Field("", Form.COVERED);
  }

  private Workbook(WorkbookParts book, Sheet sheet, SheetSettings settings)
      throws IOException, XMLStreamException {
    this.book = book;
    this.xml = book.xml(sheet.part());
    this.settings = settings;
  }

  private static Workbook open(Path file, Sheet sheet, SheetSettings settings) throws IOException {
    WorkbookParts book = WorkbookParts.open(file);
    try {
      return new Workbook(book, sheet, settings);
    } catch (XMLStreamException | IOException e) {
      book.close();
      throw WorkbookParts.damaged(e);
    }
  }

  static FileLayout layout(Path file, FileFormat format, JobOrigin origin) throws IOException {
    try (WorkbookParts book = WorkbookParts.open(file)) {
      Sheet sheet = sheet(book, format);
      SheetSettings settings = SheetSettings.read(book, sheet, format, origin);
      return FileLayout.ofSheet(() -> open(file, sheet, settings), settings.notes());
    } catch (XMLStreamException | IllegalArgumentException e) {
      throw WorkbookParts.damaged(e);
    }
  }

  private static Sheet sheet(WorkbookParts book, FileFormat format)
      throws IOException, XMLStreamException {
    List<Sheet> filled = new ArrayList<>();
    for (Sheet each : book.sheets()) {
      if (each.name().equalsIgnoreCase(format.sheet())) {
        return each;
      }
      if (each.visible() && new Workbook(book, each, SheetSettings.NONE).hasText()) {
        filled.add(each);
      }
    }
    if (filled.isEmpty()) {
      throw new TableFileException("the workbook is empty");
    }
    if (filled.size() == 1 && format.sheet().isEmpty()) {
      return filled.getFirst();
    }
    throw new TableFileException(
        filled.stream()
            .map(each -> Quoting.quote(each.name()))
            .collect(Collectors.joining(", ", "the workbook's sheets are ", "")),
        "Set \"sheet\" in \"load\" to one of them",
        format.withSheet(filled.getFirst().name()));
  }

  private boolean hasText() throws IOException {
    Line line = next();
    while (line != null && String.join("", line.texts()).isEmpty()) {
      line = next();
    }
    return line != null;
  }

  @Override
  public @Nullable Line next() throws IOException {
    try {
      while (row < settings.range().bottom() && WorkbookParts.advance(xml, "row", "sheetData")) {
        String number = xml.getAttributeValue(null, "r");
        row = number == null ? row + 1 : Integer.parseInt(number);
        List<Field> fields = cells();
        merge(fields);
        if (row >= settings.range().top() && row <= settings.range().bottom()) {
          return line(fields);
        }
      }
      return null;
    } catch (XMLStreamException | IllegalArgumentException | DateTimeException e) {
      throw WorkbookParts.damaged(e);
    }
  }

  private List<Field> cells() throws XMLStreamException, IOException {
    List<Field> fields = new ArrayList<>();
    int column = -1;
    hasSumFormula = false;
    while (WorkbookParts.advance(xml, "c", "row")) {
      String address = xml.getAttributeValue(null, "r");
      column = address == null ? column + 1 : CellRange.column(address);
      set(fields, column, cell(column));
    }
    return fields;
  }

  private static void set(List<Field> fields, int column, Field field) {
    while (fields.size() <= column) {
      fields.add(Field.EMPTY);
    }
    fields.set(column, field);
  }

  /** Repeats the values of merged cells in their later rows, and marks their other columns. */
  private void merge(List<Field> fields) {
    spanning.keySet().removeIf(range -> range.bottom() < row);
    spanning.forEach((range, field) -> set(fields, range.left(), field));
    for (CellRange range : settings.merged().getOrDefault(row, List.of())) {
      Field field = range.left() < fields.size() ? fields.get(range.left()) : Field.EMPTY;
      spanning.put(range, field.form == Form.NUMBER ? new Field(field.text, Form.REPEATED) : field);
      for (int at = range.left() + 1; at <= range.right() && field.form != Form.NULL; at++) {
        if (at >= fields.size() || fields.get(at).form == Form.NULL) {
          set(fields, at, Field.COVERED);
        }
      }
    }
  }

  private Line line(List<Field> fields) {
    for (CellRange totals : settings.skipped()) {
      for (int at = totals.left(); totals.bottom() == row && at <= totals.right(); at++) {
        set(fields, at, Field.EMPTY);
      }
    }
    int end = Math.min(fields.size(), settings.range().right() + 1);
    List<Field> inside = fields.subList(Math.min(end, settings.range().left()), end);
    return new Line(
        row,
        inside.stream().map(Field::text).toArray(String[]::new),
        inside.stream().map(Field::form).toArray(Form[]::new),
        hasSumFormula);
  }

  private Field cell(int column) throws XMLStreamException, IOException {
    String type = WorkbookParts.attribute(xml, "t");
    String style = WorkbookParts.attribute(xml, "s");
    String formula = null;
    String value = null;
    while (WorkbookParts.advance(xml, "", "c")) {
      switch (xml.getLocalName()) {
        case "f" -> formula = xml.getElementText();
        case "v" -> value = xml.getElementText();
        case "is" -> value = WorkbookParts.richText(xml);
        default -> {}
      }
    }
    hasSumFormula |= formula != null && sumsOwnColumn(formula, column);
    // Only a formula of the type "str" can have an empty result.
    boolean empty = value == null || (value.isEmpty() && !type.endsWith("tr"));
    if (formula != null && (empty || (book.isUncalculated() && "0".equals(value)))) {
      return new Field("=" + formula, Form.FORMULA);
    }
    return (value == null || value.isEmpty()) ? Field.EMPTY : value(value, type, style);
  }

  private boolean sumsOwnColumn(String formula, int column) {
    Matcher sum = SUM.matcher(formula);
    return sum.matches()
        && CellRange.column(sum.group(1)) == column
        && column >= settings.range().left()
        && column <= settings.range().right()
        && settings.skipped().stream().noneMatch(totals -> totals.bottom() == row);
  }

  private Field value(String value, String type, String style)
      throws XMLStreamException, IOException {
    return switch (type) {
      case "s" -> text(book.sharedString(Integer.parseInt(value.strip())));
      case "str", "inlineStr" -> text(value);
      case "b" -> new Field(Boolean.toString(value.matches("1|true")), Form.BOOLEAN);
      case "e" -> new Field(value, Form.ERROR);
      case "d" ->
          isoDate(value, formats.computeIfAbsent(book.numberFormat(style), Workbook::shown));
      default -> {
        boolean serial = settings.origin() == JobOrigin.BEFORE_0_6 && book.isRegionalDate(style);
        yield number(new BigDecimal(value.strip()), serial ? "" : book.numberFormat(style));
      }
    };
  }

  private static Field text(String text) {
    return new Field(
        text.contains("_x") ? unescaped(text) : text, text.isEmpty() ? Form.NULL : Form.STRING);
  }

  /** Reads a date of Strict Open XML. */
  private static Field isoDate(String text, Shown shown) {
    String local = text.replaceFirst("Z$", "");
    if (!local.contains("-")) {
      return new Field(
          DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.parse(local.replace("T", ""))),
          Form.TIME);
    }
    return date(
        LocalDateTime.parse(local.contains("T") ? local : local + "T00:00"),
        local.contains("T") ? shown : Shown.DATE);
  }

  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
  }

  private Field number(BigDecimal number, String format) {
    Shown shown = formats.computeIfAbsent(format, Workbook::shown);
    // Keep all digits of an integer. Shorten other numbers, which Excel saves with 17 digits.
    String digits =
        number.scale() == 0 ? number.toPlainString() : Doubles.text(number.doubleValue());
    if (shown == Shown.PADDED && digits.matches("\\d+")) {
      return new Field(
          "0".repeat(Math.max(0, format.length() - digits.length())) + digits, Form.STRING);
    }
    if (shown == Shown.CODE && digits.matches("\\d+")) {
      return code(digits, format);
    }
    if (shown == Shown.NUMBER || shown == Shown.PADDED || shown == Shown.CODE) {
      return new Field(digits, Form.NUMBER);
    }
    long ms = Math.round(number.doubleValue() * DAY_MS);
    boolean clock = shown == Shown.TIME || format.equals(WorkbookParts.DATE_OR_TIME);
    if (clock && ms >= 0 && (ms < DAY_MS || format.contains("["))) {
      String rest =
          DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(ms % DAY_MS * 1_000_000));
      return new Field(
          "%02d%s".formatted(ms / 3_600_000, rest.substring(2)),
          ms < DAY_MS ? Form.TIME : Form.STRING);
    }
    return date(ms, shown);
  }

  /** A format can have a section for short codes, and one for long ones. */
  private static Field code(String digits, String format) {
    int zeros =
        Stream.of(LITERALS.matcher(format).replaceAll("").split(";", -1))
            .mapToInt(section -> section.replaceAll("[^0]", "").length() - digits.length())
            .filter(missing -> missing >= 0)
            .findFirst()
            .orElse(0);
    return new Field("0".repeat(zeros) + digits, zeros == 0 ? Form.NUMBER : Form.PADDED);
  }

  private Field date(long ms, Shown shown) {
    if (!book.isDate1904() && ms / DAY_MS == FIRST_TRUE_DAY - 1) {
      return new Field("1900-02-29", Form.ERROR);
    }
    LocalDate start =
        book.isDate1904()
            ? LocalDate.of(1904, 1, 1)
            : LocalDate.of(1899, 12, (ms >= 0 && ms < FIRST_TRUE_DAY * DAY_MS) ? 31 : 30);
    return date(start.atStartOfDay().plus(ms, ChronoUnit.MILLIS), shown);
  }

  private static Field date(LocalDateTime time, Shown shown) {
    return new Field(
        (shown == Shown.DATE && time.toLocalTime().equals(LocalTime.MIDNIGHT))
            ? time.toLocalDate().toString()
            : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time),
        Form.DATE);
  }

  private static Shown shown(String format) {
    String codes = LITERALS.matcher(format).replaceAll("").toLowerCase(Locale.ROOT);
    boolean time = codes.matches(".*[hs].*");
    if (codes.matches(".*[yd].*") || (!time && codes.contains("m"))) {
      return time ? Shown.TIMESTAMP : Shown.DATE;
    }
    Shown number = codes.matches("(0[ -]?){4,}(;.*)?") ? Shown.CODE : Shown.NUMBER;
    return time ? Shown.TIME : format.matches("00+") ? Shown.PADDED : number;
  }

  @Override
  public void close() throws IOException {
    book.close();
  }
}
