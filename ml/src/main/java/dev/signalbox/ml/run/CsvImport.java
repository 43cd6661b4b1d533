package dev.signalbox.ml.run;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.run.CsvReader.Field;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.sql.child.Extension;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Replaces a table with a CSV file, which it reads twice: for the types, and for the rows. */
final class CsvImport {
  private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]+");

  /** Leading zeros, as in postal codes, would be lost in a number. */
  private static final Pattern PADDED = Pattern.compile("[-+]?0[0-9]");

  private static final Pattern REAL =
      Pattern.compile("(?i)[-+]?(([0-9]+(\\.[0-9]*)?|\\.[0-9]+)(e[-+]?[0-9]+)?|inf|infinity|nan)");

  private final Tables tables;
  private final Name table;
  private final Path file;

  private CsvImport(Tables tables, Name table, Path file) {
    this.tables = tables;
    this.table = table;
    this.file = file;
  }

  /** Replaces all INTO tables in one transaction, and returns their number of rows. */
  static long load(ExtendedStatement.Run statement, List<Path> files, Extension.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
    long rows = 0;
    // A failure ends the program, whose connection then rolls back.
    context.database().control("begin");
    for (int i = 0; i < files.size(); i++) {
      rows += new CsvImport(tables, statement.tables().get(i), files.get(i)).load();
    }
    context.database().control("commit");
    return rows;
  }

  private long load() throws SQLException, IOException {
    List<TableColumn> columns = columns();
    return tables.replace(table, columns, rows -> write(columns, rows));
  }

  private List<TableColumn> columns() throws SQLException, IOException {
    try (CsvReader csv = new CsvReader(file, table)) {
      List<String> names = header(csv);
      TableColumn.@Nullable Type[] types = new TableColumn.Type[names.size()];
      for (var row = next(csv, types.length); !row.isEmpty(); row = next(csv, types.length)) {
        for (int i = 0; i < types.length; i++) {
          if (!row.get(i).isNull() && types[i] != TableColumn.Type.TEXT) {
            types[i] = common(types[i], typeOf(row.get(i)));
          }
        }
      }
      return IntStream.range(0, types.length)
          .mapToObj(
              i ->
                  new TableColumn(
                      names.get(i), Objects.requireNonNullElse(types[i], TableColumn.Type.TEXT)))
          .toList();
    }
  }

  private static List<String> header(CsvReader csv) throws IOException {
    List<String> names = csv.next().stream().map(Field::text).toList();
    if (names.isEmpty()) {
      throw csv.problem("the file is empty, but needs a line with the column names");
    }
    Set<String> seen = new HashSet<>();
    for (String name : names) {
      if (name.isEmpty()) {
        throw csv.problem("a column has no name; with pandas, pass index=False");
      }
      if (!seen.add(name.toLowerCase(Locale.ROOT))) {
        throw csv.problem("two columns are named " + Quoting.quote(name));
      }
    }
    return names;
  }

  /** An empty line is a NULL in a file of one column, and is skipped in others. */
  private List<Field> next(CsvReader csv, int width) throws SQLException, IOException {
    List<Field> row;
    do {
      tables.session().checkCancelled();
      row = csv.next();
    } while (width > 1 && row.size() == 1 && row.getFirst().isNull());
    if (!row.isEmpty() && row.size() != width) {
      throw csv.problem("expected " + width + " fields, but found " + row.size());
    }
    return row;
  }

  private static TableColumn.Type typeOf(Field field) {
    String text = field.text();
    if (field.quoted() || PADDED.matcher(text).lookingAt()) {
      return TableColumn.Type.TEXT;
    }
    if (INTEGER.matcher(text).matches()) {
      boolean fits = text.length() <= 20 && new BigInteger(text).bitLength() < Long.SIZE;
      return fits ? TableColumn.Type.BIGINT : TableColumn.Type.TEXT;
    }
    if (REAL.matcher(text).matches()) {
      return TableColumn.Type.DOUBLE;
    }
    return text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")
        ? TableColumn.Type.BOOLEAN
        : TableColumn.Type.TEXT;
  }

  private static TableColumn.Type common(TableColumn.@Nullable Type before, TableColumn.Type next) {
    if (before == null || before == next) {
      return next;
    }
    return EnumSet.of(before, next)
            .equals(EnumSet.of(TableColumn.Type.BIGINT, TableColumn.Type.DOUBLE))
        ? TableColumn.Type.DOUBLE
        : TableColumn.Type.TEXT;
  }

  private void write(List<TableColumn> columns, RowWriter rows) throws SQLException, IOException {
    try (CsvReader csv = new CsvReader(file, table)) {
      header(csv);
      for (var row = next(csv, columns.size()); !row.isEmpty(); row = next(csv, columns.size())) {
        @Nullable Object[] values = new Object[row.size()];
        for (int i = 0; i < values.length; i++) {
          values[i] = row.get(i).isNull() ? null : value(row.get(i).text(), columns.get(i).type());
        }
        rows.add(values);
      }
    }
  }

  private static Object value(String text, TableColumn.Type type) {
    return switch (type) {
      case BOOLEAN -> Boolean.valueOf(text);
      case BIGINT -> Long.valueOf(text);
      case DOUBLE -> real(text.toLowerCase(Locale.ROOT));
      case KEY, TEXT -> text;
    };
  }

  private static Double real(String text) {
    if (text.contains("inf")) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return text.endsWith("nan") ? Double.NaN : Double.parseDouble(text);
  }
}
