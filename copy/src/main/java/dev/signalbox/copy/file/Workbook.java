package dev.signalbox.copy.file;

import dev.signalbox.core.job.FileFormat;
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
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.dhatim.fastexcel.reader.Cell;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.dhatim.fastexcel.reader.CellType;
import org.dhatim.fastexcel.reader.ExcelReaderException;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Row;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;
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

  private final ReadableWorkbook book;
  private final SheetSettings settings;

  /** The merged cells that reach the current row. */
  private final Map<CellRangeAddress, Field> spanning = new LinkedHashMap<>();

  private final Iterator<Row> rows;
  private final int skip;
  private final Map<String, Shown> formats = new HashMap<>();

  /** How an Excel number format displays its value. */
  private enum Shown {
    NUMBER,
    PADDED,
    DATE,
    TIMESTAMP,
    TIME
  }

  private Workbook(ReadableWorkbook book, Sheet sheet, int skip, SheetSettings settings)
      throws IOException {
    this.book = book;
    this.rows = sheet.openStream().iterator();
    this.skip = skip;
    this.settings = settings;
  }

  static FileLayout layout(Path file, FileFormat format) throws IOException {
    int index;
    SheetSettings settings;
    try (ReadableWorkbook book = open(file)) {
      Sheet sheet = sheet(book, format);
      index = sheet.getIndex();
      settings = SheetSettings.read(file, sheet.getId());
    } catch (ExcelReaderException | IllegalStateException e) {
      throw unreadable(e);
    }
    return FileLayout.ofSheet(
        () -> {
          ReadableWorkbook book = open(file);
          try {
            return new Workbook(book, book.getSheet(index).orElseThrow(), format.skip(), settings);
          } catch (IOException | RuntimeException e) {
            book.close();
            throw e;
          }
        },
        settings.merged().isEmpty()
            ? List.of()
            : List.of("Cells that are merged across rows give their value to each of these rows."));
  }

  private static ReadableWorkbook open(Path file) {
    try {
      return new ReadableWorkbook(file.toFile(), new ReadingOptions(true, false));
    } catch (IOException | ExcelReaderException | NullPointerException e) {
      throw new TableFileException(
          "the file is not an .xlsx workbook, or it is damaged or protected by a password");
    }
  }

  private static TableFileException unreadable(RuntimeException e) {
    return new TableFileException(
        String.valueOf(e.getMessage()).endsWith("cell type : d")
            ? "the workbook stores dates in ISO 8601, as Strict Open XML does; save it as an ordinary .xlsx workbook"
            : "the sheet is damaged: " + e.getMessage());
  }

  private static Sheet sheet(ReadableWorkbook book, FileFormat format) throws IOException {
    List<Sheet> filled = new ArrayList<>();
    for (Sheet each : book.getSheets().toList()) {
      if (each.getName().equalsIgnoreCase(format.sheet())) {
        return each;
      }
      try (Stream<Row> all = each.openStream()) {
        if (each.getVisibility() == SheetVisibility.VISIBLE
            && all.anyMatch(row -> row.getFirstNonEmptyCell().isPresent())) {
          filled.add(each);
        }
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
            .map(each -> Quoting.quote(each.getName()))
            .collect(Collectors.joining(", ", "the workbook's sheets are ", "")),
        "Set \"sheet\" in \"load\" to one of them",
        format.withSheet(filled.getFirst().getName()));
  }

  @Override
  public @Nullable Line next() {
    try {
      while (rows.hasNext()) {
        Row row = rows.next();
        Line line = line(row);
        if (row.getRowNum() > skip) {
          return line;
        }
      }
      return null;
    } catch (ExcelReaderException | IllegalStateException e) {
      throw unreadable(e);
    }
  }

  private Line line(Row row) {
    spanning.keySet().removeIf(range -> range.getLastRow() + 1 < row.getRowNum());
    for (CellRangeAddress range : settings.merged().getOrDefault(row.getRowNum(), List.of())) {
      spanning.put(range, field(row, range.getFirstColumn()));
    }
    int width =
        spanning.keySet().stream().mapToInt(range -> range.getFirstColumn() + 1).max().orElse(0);
    Field[] fields = new Field[Math.max(width, row.getCellCount())];
    Arrays.setAll(fields, at -> field(row, at));
    spanning.forEach((range, field) -> fields[range.getFirstColumn()] = field);
    return new Line(
        row.getRowNum(),
        Stream.of(fields).map(Field::text).toArray(String[]::new),
        Stream.of(fields).map(Field::form).toArray(Form[]::new));
  }

  private Field field(Row row, int column) {
    return row.getOptionalCell(column).map(this::valueOf).orElse(Field.EMPTY);
  }

  private record Field(String text, Form form) {
    static final Field EMPTY = new Field("", Form.NULL);
  }

  private Field valueOf(Cell cell) {
    Object value = cell.getValue();
    String raw = Objects.requireNonNullElse(cell.getRawValue(), "");
    boolean formula = cell.getType() == CellType.FORMULA;
    if (cell.getType() == CellType.ERROR || (formula && raw.matches("#[A-Z/0]+[!?]?"))) {
      return new Field(raw, Form.ERROR);
    }
    if (formula && (value == null || (settings.uncalculated() && raw.equals("0")))) {
      return new Field("=" + cell.getFormula(), Form.ERROR);
    }
    return switch (value) {
      case null -> Field.EMPTY;
      case Boolean truth -> new Field(truth.toString(), Form.BOOLEAN);
      case BigDecimal number -> number(number, cell);
      default -> new Field(unescaped(value.toString()), value.equals("") ? Form.NULL : Form.STRING);
    };
  }

  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
  }

  private Field number(BigDecimal number, Cell cell) {
    String format = Objects.requireNonNullElse(cell.getDataFormatString(), "");
    Shown shown = formats.computeIfAbsent(format, Workbook::shown);
    // Keep all digits of an integer. Shorten other numbers, which Excel saves with 17 digits.
    String digits =
        number.scale() == 0 ? number.toPlainString() : Doubles.text(number.doubleValue());
    if (shown == Shown.PADDED && digits.matches("\\d+")) {
      return new Field(
          "0".repeat(Math.max(0, format.length() - digits.length())) + digits, Form.STRING);
    }
    if (shown == Shown.NUMBER || shown == Shown.PADDED) {
      return new Field(digits, Form.NUMBER);
    }
    long ms = Math.round(number.doubleValue() * DAY_MS);
    if (shown == Shown.TIME && ms >= 0 && (ms < DAY_MS || format.contains("["))) {
      String rest =
          DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(ms % DAY_MS * 1_000_000));
      return new Field(
          "%02d%s".formatted(ms / 3_600_000, rest.substring(2)),
          ms < DAY_MS ? Form.TIME : Form.STRING);
    }
    return date(ms, shown);
  }

  private Field date(long ms, Shown shown) {
    LocalDate start =
        book.isDate1904()
            ? LocalDate.of(1904, 1, 1)
            : LocalDate.of(1899, 12, (ms >= 0 && ms < FIRST_TRUE_DAY * DAY_MS) ? 31 : 30);
    LocalDateTime time = start.atStartOfDay().plus(ms, ChronoUnit.MILLIS);
    return new Field(
        (shown == Shown.DATE && ms % DAY_MS == 0)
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
    return time ? Shown.TIME : format.matches("00+") ? Shown.PADDED : Shown.NUMBER;
  }

  @Override
  public void close() throws IOException {
    book.close();
  }
}
