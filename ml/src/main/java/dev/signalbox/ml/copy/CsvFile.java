package dev.signalbox.ml.copy;

import dev.signalbox.ml.run.CsvReader;
import dev.signalbox.ml.run.CsvReader.Field;
import dev.signalbox.ml.table.TableLoad;
import dev.signalbox.ml.table.TypedRows;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.output.Value.Kind;
import dev.signalbox.sql.database.Cancellation;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a CSV file as people save it. Fields stay text until the target column is known, so a text
 * column gets them unchanged.
 */
final class CsvFile {
  private static final String DELIMITERS = ",;\t|";
  private static final int HEADER_CHARS_MAX = 64 * 1024;
  private static final Pattern EXCEL_HINT = Pattern.compile("\"?sep=(.)\"?");

  /** Without leading zeros or a plus sign, which codes and phone numbers would lose. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "-?(?:0|[1-9]\\d{0,999})(\\.\\d{1,999})?((?<=\\.\\d{1,20})[eE]\\d{1,3}|[eE][-+]\\d{1,3})?");

  private static final Pattern GROUPED = Pattern.compile("-?[1-9]\\d{0,2}\\.\\d{3}");
  private static final Pattern TIMESTAMP =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)([T ](?:[01]\\d|2[0-3]):[0-5]\\d(?::[0-5]\\d(?:\\.\\d{1,6}0*)?)?(Z|[-+]\\d\\d(?::?\\d\\d)?)?)?");

  private final CsvReader csv;
  private final char delimiter;

  private CsvFile(CsvReader csv, char delimiter) {
    this.csv = csv;
    this.delimiter = delimiter;
  }

  static void read(Path file, TypedRows rows, Cancellation cancellation)
      throws IOException, SQLException {
    byte[] start;
    try (InputStream in = Files.newInputStream(file)) {
      start = in.readNBytes(HEADER_CHARS_MAX);
    }
    boolean wide =
        start.length > 1 && Set.of("fffe", "feff").contains(HexFormat.of().formatHex(start, 0, 2));
    Charset charset = wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    String text = new String(start, charset).replace("\ufeff", "");
    Matcher hint = EXCEL_HINT.matcher(firstLine(text));
    String header = firstLine(text.replaceAll("\"[^\"]*+\"", "x"));
    char delimiter =
        hint.matches()
            ? hint.group(1).charAt(0)
            : (char)
                DELIMITERS
                    .chars()
                    .reduce((best, next) -> count(header, next) > count(header, best) ? next : best)
                    .orElseThrow();
    try (CsvReader csv =
        new CsvReader(
            Files.newBufferedReader(file, charset),
            delimiter,
            (line, what) ->
                TableLoad.invalid("line " + line + " of " + file.getFileName() + ": " + what))) {
      if (hint.matches()) {
        csv.next();
      }
      new CsvFile(csv, delimiter).read(rows, cancellation);
    }
  }

  private void read(TypedRows rows, Cancellation cancellation) throws IOException, SQLException {
    List<Field> header = next(true);

    List<Column> columns = columns(header);
    int width = columns.size();
    rows.begin(columns);
    for (List<Field> row = next(header.size() > 1); !row.isEmpty(); row = next(header.size() > 1)) {
      if (cancellation.cancelled()) {
        throw new SQLException("cancelled", "57014");
      }
      if (row.size() < width
          || row.stream().skip(width).anyMatch(field -> !field.text().isEmpty())) {
        throw csv.problem(
            "expected "
                + width
                + " fields, but found "
                + row.size()
                + ". The first line must have the column names");
      }

      List<Field> fields = row.subList(0, width);
      rows.add(
          fields.stream()
              .<Value>map(field -> field.isNull() ? Value.Null.NULL : Value.Text.of(field.text()))
              .toList(),
          fields.stream().map(this::typed).toList());
    }
  }

  private static String firstLine(String text) {
    return text.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
  }

  private static long count(String text, int wanted) {
    return text.chars().filter(c -> c == wanted).count();
  }

  private List<Field> next(boolean skipBlank) throws IOException {
    List<Field> row;
    do {
      row = csv.next();
    } while (skipBlank && row.size() == 1 && row.getFirst().text().isBlank());
    return row;
  }

  private List<Column> columns(List<Field> header) {
    List<String> names =
        new ArrayList<>(header.stream().map(field -> field.text().strip()).toList());
    // Spreadsheets add empty columns at the end.
    while (!names.isEmpty() && names.getLast().isEmpty()) {
      names.removeLast();
    }
    if (names.isEmpty() || names.contains("")) {
      throw csv.problem(
          "the first line must have a name for each column; with pandas, pass index=False");
    }
    if (names.stream().anyMatch(name -> name.indexOf('\0') >= 0)) {
      throw csv.problem("the file is not UTF-8 text");
    }
    return names.stream().map(name -> new Column(name, "ANY")).toList();
  }

  /** What a field stands for, as far as that is certain. */
  private Value typed(Field field) {
    String text = field.text();
    if (field.isNull()) {
      return Value.Null.NULL;
    }
    Matcher time = TIMESTAMP.matcher(text);
    if (time.matches() && isDate(time.group(1))) {
      return new Value.Text(
          time.group(2) == null
              ? Kind.DATE
              : time.group(3) == null ? Kind.TIMESTAMP : Kind.TIMESTAMP_TZ,
          text);
    }
    // Where semicolons separate fields, 1.234 often means 1234.
    if (field.quoted() || (delimiter == ';' && GROUPED.matcher(text).matches())) {
      return Value.Text.of(text);
    }
    Matcher number = NUMBER.matcher(text);
    if (number.matches()) {
      boolean whole =
          number.group(1) == null
              && number.group(2) == null
              && (text.length() < 19 || new BigInteger(text).bitLength() < Long.SIZE);
      return whole ? new Value.Int(Long.parseLong(text)) : new Value.Text(Kind.DECIMAL, text);
    }
    return switch (text) {
      case "true", "True", "TRUE", "false", "False", "FALSE" ->
          new Value.Bool(Boolean.parseBoolean(text));
      case "inf", "-inf" -> new Value.Real(Double.parseDouble(text.replace("inf", "Infinity")));
      case "NaN", "Infinity", "-Infinity" -> new Value.Real(Double.parseDouble(text));
      default -> Value.Text.of(text);
    };
  }

  private static boolean isDate(String text) {
    int month = Integer.parseInt(text, 5, 7, 10);
    return month >= 1
        && month <= 12
        && YearMonth.of(Integer.parseInt(text, 0, 4, 10), month)
            .isValidDay(Integer.parseInt(text, 8, 10, 10));
  }
}
