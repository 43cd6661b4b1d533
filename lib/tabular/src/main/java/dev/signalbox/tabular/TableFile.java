package dev.signalbox.tabular;

import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.LoadOptions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.tabular.FieldStyle.Quotes;
import dev.signalbox.tabular.Line.Form;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table in a file. Its header and number formats are decided from a sample, and its column types
 * from all rows that have been read. Its methods throw {@link TableFileException}.
 */
public final class TableFile {
  @FunctionalInterface
  public interface Sink<E extends Exception> {
    void add(List<Value> row) throws E, IOException;
  }

  private final FileLayout layout;
  private final FileFormat format;
  private final TextRows body;
  private final ColumnChoice choice;
  private final List<FileColumn> columns = new ArrayList<>();
  private boolean skipsEmptyRows;
  private long line;
  private long emptyRows;
  private long characters;

  public TableFile(FileLayout layout, FileFormat format) throws IOException {
    this(layout, format, JobOrigin.CURRENT);
  }

  public TableFile(FileLayout layout, FileFormat format, JobOrigin origin) throws IOException {
    this.layout = layout;
    this.format = format;
    List<Line> sample = layout.sample();
    this.body = new TextRows(layout, format, sample);
    boolean json = layout.delimiter() == 0 && !layout.isSpreadsheet();
    // An empty JSON file has the names of its target table, which are already the chosen ones.
    LoadOptions chosen = (json && sample.isEmpty()) ? LoadOptions.NONE : format.options();
    this.choice = ColumnChoice.of(body.names(), chosen, json);
    FieldStyle style =
        new FieldStyle(
            layout.delimiter(),
            layout.isSpreadsheet(),
            quotes(sample),
            new DateText(format.dateFormats()),
            format,
            origin);
    List<Line> rows = firstRows(sample, style);
    for (Line row : rows) {
      for (int at = 0; at < columns.size(); at++) {
        columns.get(at).sample(row.texts()[at], row.forms()[at]);
      }
    }
  }

  /**
   * Reads the rows of the sample, and creates the columns from them. Reads on while the order of a
   * column's day and month is open.
   */
  private List<Line> firstRows(List<Line> sample, FieldStyle style) throws IOException {
    List<Line> rows = new ArrayList<>();
    long last = sample.stream().mapToLong(Line::number).max().orElse(0);
    List<DateGuess> dates = Stream.generate(DateGuess::new).limit(choice.names().size()).toList();
    try (Lines in = rows()) {
      for (Line row = in.next(); row != null; row = in.next()) {
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException();
        }
        // The line numbers of several files start again, so the count also limits the sample.
        if (rows.size() < sample.size() && row.number() <= last) {
          rows.add(row);
        } else if (!style.infers()
            || !format.dateFormats().isEmpty()
            || dates.stream().noneMatch(DateGuess::isUndecided)) {
          break;
        }
        for (int at = 0; at < dates.size(); at++) {
          String text = row.texts()[at];
          Form form = row.forms()[at];
          if (!text.isBlank()
              && form != Form.ERROR
              && !style.isNull(text, form)
              && !style.isMarker(text, form)) {
            dates.get(at).add(text);
          }
        }
      }
    }
    addColumns(rows, style);
    Map<String, String> merged = byColumn("merged", format.options().merged(), text -> text);
    for (int at = 0; at < dates.size(); at++) {
      columns.get(at).considerDates(dates.get(at));
      columns
          .get(at)
          .considerMerged(merged.get(choice.names().get(at)), choice.positions().get(at) == 0);
    }
    return rows;
  }

  private <T> Map<String, T> byColumn(
      String key, Map<String, String> given, Function<String, T> parse) {
    Map<String, T> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    given.forEach((name, text) -> values.put(name, parse.apply(text)));
    for (String name : values.keySet()) {
      if (ColumnChoice.position(choice.names(), name) < 0) {
        throw new TableFileException(ColumnChoice.missing(key, name, choice.names()));
      }
    }
    return values;
  }

  private Quotes quotes(List<Line> sample) {
    boolean all = layout.delimiter() != 0;
    boolean needless = false;
    for (Line each : sample) {
      for (int at = 0; each.number() >= body.headerLine() && at < each.size(); at++) {
        all &= each.forms()[at] != Form.PLAIN || each.isBlank();
        needless =
            needless
                || (each.forms()[at] == Form.QUOTED
                    && each.texts()[at]
                        .chars()
                        .noneMatch(
                            c -> c == layout.delimiter() || c == '"' || c == '\n' || c == '\r'));
      }
    }
    return all ? Quotes.EVERYWHERE : needless ? Quotes.MARK_TEXT : Quotes.WHERE_NEEDED;
  }

  private Map<String, ColumnType> declaredTypes() {
    Map<String, String> named = new TreeMap<>(format.types());
    String others =
        choice.names().contains(FileFormat.OTHER_COLUMNS)
            ? null
            : named.remove(FileFormat.OTHER_COLUMNS);
    Map<String, ColumnType> types = byColumn("types", named, ColumnType::parse);
    if (others != null) {
      choice.names().forEach(name -> types.putIfAbsent(name, ColumnType.parse(others)));
    }
    return types;
  }

  /** Infers each column's decimal separator from its own numbers, or else from other columns. */
  private void addColumns(List<Line> rows, FieldStyle style) {
    List<NumberText.Evidence> all = new ArrayList<>();
    Set<Character> shown = new HashSet<>();
    Map<String, ColumnType> types = declaredTypes();
    for (int at = 0; at < choice.names().size(); at++) {
      ColumnType type = types.get(choice.names().get(at));
      boolean isText = type != null && type.id() == TypeId.VARCHAR;
      NumberText.Evidence evidence = new NumberText.Evidence();
      boolean numbers = true;
      for (Line row : rows) {
        String text = row.texts()[at];
        Form form = row.forms()[at];
        boolean missing =
            text.isBlank()
                || style.isNull(text, form)
                || (style.infers() && style.isMarker(text, form));
        if (!missing && form != Form.NUMBER && form != Form.REPEATED && form != Form.PADDED) {
          boolean amount = type != null && !isText && !NumberText.currency(text).isEmpty();
          evidence.add(amount ? NumberText.withoutDecoration(text.strip()) : text.strip());
          numbers &= !amount && style.mayBeNumber(text, form);
        }
      }
      if (numbers
          && !isText
          && evidence.hasOnlyNumbers()
          && evidence.separator() != NumberText.UNKNOWN) {
        shown.add(evidence.separator());
      }
      all.add(evidence);
    }
    // A decimal comma applies to other columns only in a semicolon-separated file. Elsewhere "1,2"
    // may be a list, which must not turn another column's 1.250 into 1250.
    boolean agree = shown.size() == 1 && (layout.delimiter() == ';' || shown.contains('.'));
    char common = agree ? shown.iterator().next() : NumberText.UNKNOWN;
    for (String name : choice.names()) {
      NumberText.Evidence own = all.get(columns.size());
      boolean doubtful = own.isContradictory() || (common != ',' && own.doubtsPoint());
      char found = (own.separator() != NumberText.UNKNOWN || doubtful) ? own.separator() : common;
      columns.add(
          new FileColumn(
              name,
              types.get(name),
              style,
              new ColumnNumbers(
                  style,
                  style.decimalIsGiven() ? format.decimal().charAt(0) : found,
                  shown.isEmpty() && !doubtful && layout.delimiter() == ',')));
    }
  }

  /** Leaves out the rows in which every field is empty. */
  public void skipEmptyRows() {
    skipsEmptyRows = true;
  }

  public List<FileColumn> columns() {
    return columns;
  }

  /** Whether the column names could be a title or a row of data. */
  public boolean hasGuessedHeader() {
    return body.hasGuessedHeader();
  }

  /** The line number of the most recently read row. */
  public long line() {
    return line;
  }

  /** The total number of characters in the fields read so far. */
  public long characters() {
    return characters;
  }

  /** What a user should know about how the file was read. */
  public List<String> notes() {
    List<String> notes = new ArrayList<>(body.notes());
    notes.addAll(choice.notes());
    columns.forEach(column -> notes.addAll(column.notes()));
    if (!format.dateFormats().isEmpty()
        && characters > 0
        && columns.stream().noneMatch(FileColumn::matchedFormat)) {
      notes.add(
          WarningCode.LOAD_DATE_FORMAT.prefix() + "no value in the file has the \"date-format\".");
    }
    if (emptyRows > 0) {
      notes.add(
          "Rows in which every field is empty, and so %s: %d."
              .formatted(skipsEmptyRows ? "skipped" : "NULL", emptyRows));
    }
    return notes;
  }

  /** Reads all rows from the start, parsing each field for the type of its target column. */
  public <E extends Exception> void read(List<TypeId> targets, Sink<E> sink) throws E, IOException {
    TypeId[] types = targets.toArray(TypeId[]::new);
    emptyRows = 0;
    characters = 0;
    columns.forEach(FileColumn::restart);
    try (Lines in = rows()) {
      for (Line each = in.next(); each != null; each = in.next()) {
        line = each.number();
        emptyRows += each.width() == 0 ? 1 : 0;
        if (!skipsEmptyRows || each.width() > 0) {
          sink.add(values(each, types));
        }
      }
    }
  }

  /** Opens the rows as text, with one field for each column. */
  public Lines rows() throws IOException {
    Lines all = body.open();
    if (format.options().columns().isEmpty()) {
      return all;
    }
    return new Lines() {
      @Override
      public @Nullable Line next() throws IOException {
        Line row = all.next();
        return row == null
            ? null
            : new Line(
                row.number(),
                choice.positions().stream().map(at -> row.texts()[at]).toArray(String[]::new),
                choice.positions().stream().map(at -> row.forms()[at]).toArray(Form[]::new));
      }

      @Override
      public void close() throws IOException {
        all.close();
      }
    };
  }

  private List<Value> values(Line row, TypeId[] targets) {
    Value[] values = new Value[targets.length];
    for (int at = 0; at < values.length; at++) {
      characters += row.texts()[at].length();
      try {
        values[at] = columns.get(at).read(row.texts()[at], row.forms()[at], targets[at]);
      } catch (TableFileException e) {
        throw e.at("line " + row.number() + ", column " + Quoting.quote(columns.get(at).name()));
      }
    }
    return Arrays.asList(values);
  }
}
