package dev.signalbox.ml.table;

import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.sql.database.Source;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;
import org.jspecify.annotations.Nullable;

/** Inserts rows in batches: with DuckDB's appender, PostgreSQL's COPY, or multi-row INSERTs. */
final class BulkInsert implements RowWriter {
  /** Below SQLite's limit of bound values. */
  private static final int BATCH_VALUES = 16_000;

  /** With one more row, a batch fits in a {@code max_allowed_packet} of 1 MiB. */
  private static final int BATCH_BYTES = 400_000;

  /** Each flush of DuckDB's appender plans and runs a statement. */
  private static final int APPENDER_BYTES = 16 << 20;

  private static final int NUMBER_BYTES = 26;

  private final Session session;
  private final TableName table;
  private final List<String> columns;
  private final List<@Nullable Object> values = new ArrayList<>();
  private long batchBytes;
  private long rows;

  /**
   * Takes Boolean, Long, Double, String and byte[]. On DuckDB, the columns must be all of the
   * table's, with those types.
   */
  BulkInsert(Session session, TableName table, List<String> columns) {
    this.session = session;
    this.table = table;
    this.columns = columns;
  }

  /** Returns the number of rows. */
  static long write(Session session, TableName table, List<TableColumn> columns, Source source)
      throws SQLException, IOException {
    BulkInsert insert =
        new BulkInsert(session, table, columns.stream().map(TableColumn::name).toList());
    source.writeTo(
        row -> {
          @Nullable Object[] converted = new Object[row.length];
          for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            converted[i] = value == null ? null : insert.convert(value, columns.get(i).type());
          }
          insert.add(converted);
        });
    insert.flush();
    return insert.rows;
  }

  @Override
  public void add(@Nullable Object... row) throws SQLException {
    if (row.length != columns.size()) {
      throw new IllegalArgumentException(row.length + " values for " + columns);
    }
    for (Object value : row) {
      values.add(value);
      batchBytes +=
          NUMBER_BYTES
              + (value instanceof String text ? 3L * text.length() : 0)
              + (value instanceof byte[] bytes ? 2L * bytes.length : 0);
    }
    rows++;
    if (session.product() == Product.DUCKDB
        ? batchBytes >= APPENDER_BYTES
        : (values.size() >= BATCH_VALUES || batchBytes >= BATCH_BYTES)) {
      flush();
    }
  }

  private @Nullable Object convert(Object value, TableColumn.Type type) {
    return switch (type) {
      case BOOLEAN -> (Boolean) value;
      case BIGINT -> Long.valueOf(((Number) value).longValue());
      case KEY, TEXT -> (String) value;
      case DOUBLE -> {
        double number = ((Number) value).doubleValue();
        yield Double.isFinite(number) || session.product() != Product.MYSQL ? number : null;
      }
    };
  }

  void flush() throws SQLException {
    session.checkCancelled();
    if (values.isEmpty()) {
      return;
    }
    switch (session.product()) {
      case DUCKDB -> append();
      case POSTGRES -> copy();
      case SQLITE, MYSQL, OTHER -> insert();
    }
    values.clear();
    batchBytes = 0;
  }

  private void append() throws SQLException {
    DuckDBConnection connection = session.database().connection().unwrap(DuckDBConnection.class);
    try (DuckDBAppender appender =
        connection.createAppender(table.parts().getFirst(), table.schema(), table.table())) {
      for (int start = 0; start < values.size(); start += columns.size()) {
        appender.beginRow();
        for (int i = start; i < start + columns.size(); i++) {
          switch (values.get(i)) {
            case null -> appender.appendNull();
            case Boolean truth -> appender.append(truth.booleanValue());
            case Long number -> appender.append(number.longValue());
            case Double number -> appender.append(number.doubleValue());
            case byte[] bytes -> appender.append(bytes);
            case Object text -> appender.append((String) text);
          }
        }
        appender.endRow();
      }
      // Closing would flush too, but ignores errors.
      appender.flush();
    }
  }

  private void copy() throws SQLException {
    StringBuilder csv = new StringBuilder();
    for (int i = 0; i < values.size(); i++) {
      Object value = values.get(i);
      if (value instanceof String text) {
        csv.append('"').append(text.replace("\"", "\"\"")).append('"');
      } else if (value != null) {
        csv.append(value);
      }
      csv.append((i + 1) % columns.size() == 0 ? '\n' : ',');
    }
    session.execute("copy " + target() + " from stdin (format csv)", csv.toString());
  }

  private void insert() throws SQLException {
    String row = "(" + String.join(",", Collections.nCopies(columns.size(), "?")) + ")";
    String all = String.join(",", Collections.nCopies(values.size() / columns.size(), row));
    session.update("insert into " + target() + " values " + all, values);
  }

  private String target() {
    return session.quote(table) + " (" + session.quote(columns, ", ") + ")";
  }
}
