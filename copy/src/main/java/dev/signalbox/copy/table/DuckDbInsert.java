package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Cells;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;
import org.jspecify.annotations.Nullable;

/**
 * Inserts with DuckDB's appender. It neither casts nor fills in defaults, so rows that need either
 * pass through a temporary table, one batch at a time.
 */
final class DuckDbInsert implements BulkInsert {
  /** Batches are large, because each flush of the appender plans and runs a statement. */
  private static final int BATCH_BYTES = 16 << 20;

  private static final int NUMBER_BYTES = 12;
  private static final Pattern APPENDABLE =
      Pattern.compile(
          "BOOLEAN|TINYINT|SMALLINT|INTEGER|BIGINT|FLOAT|DOUBLE|DECIMAL\\([\\d,]+\\)|VARCHAR|BLOB|DATE|TIMESTAMP( WITH TIME ZONE)?");

  private final Session session;
  private final TableName table;
  private final List<TargetColumn> columns;
  private final ColumnType[] carriers;
  private final TableName first;
  private final DuckDBAppender appender;
  private long batchBytes;
  private long rows;
  private long sentRows;

  DuckDbInsert(Session session, TableName table, List<TargetColumn> columns) throws SQLException {
    this.session = session;
    this.table = table;
    this.columns = columns;
    this.carriers =
        columns.stream()
            .map(column -> isAppendable(column) ? column.type() : ColumnType.of(TypeId.VARCHAR))
            .toArray(ColumnType[]::new);
    boolean direct =
        columns.stream().allMatch(DuckDbInsert::isAppendable)
            && new Catalog(session).columns(table).equals(TargetColumn.names(columns));
    this.first = direct ? table : session.temporary("_signalbox_values");
    if (!direct) {
      createBatchTable();
    }
    this.appender =
        session
            .database()
            .connection()
            .unwrap(DuckDBConnection.class)
            .createAppender(first.parts().getFirst(), first.schema(), first.table());
  }

  private static boolean isAppendable(TargetColumn column) {
    return APPENDABLE.matcher(column.declaration()).matches();
  }

  private void createBatchTable() throws SQLException {
    session.execute(
        IntStream.range(0, carriers.length)
            .mapToObj(i -> session.quote(columns.get(i).name()) + " " + carriers[i])
            .collect(
                Collectors.joining(
                    ", ",
                    "create or replace temporary table " + session.quote(first) + " (",
                    ")")));
  }

  @Override
  public void add(@Nullable Object[] row) throws SQLException {
    appender.beginRow();
    for (int i = 0; i < row.length; i++) {
      Object cell = row[i];
      if (cell == null) {
        appender.appendNull();
      } else {
        append(cell, carriers[i]);
      }
    }
    appender.endRow();
    rows++;
    batchBytes += (long) NUMBER_BYTES * row.length;
    if (batchBytes >= BATCH_BYTES) {
      flush();
    }
  }

  private void append(Object cell, ColumnType type) throws SQLException {
    switch (type.id()) {
      case BOOLEAN -> appender.append(((Boolean) cell).booleanValue());
      case TINYINT -> appender.append(((Long) cell).byteValue());
      case SMALLINT -> appender.append(((Long) cell).shortValue());
      case INTEGER -> appender.append(((Long) cell).intValue());
      case BIGINT -> appender.append(((Long) cell).longValue());
      case FLOAT -> appender.append(((Double) cell).floatValue());
      case DOUBLE -> appender.append(((Double) cell).doubleValue());
      case DECIMAL -> appender.append(((BigDecimal) cell).setScale(type.scale()));
      case DATE ->
          appender.appendEpochDays(
              cell instanceof LocalDate date
                  ? (int) date.toEpochDay()
                  : sign(cell) * Integer.MAX_VALUE);
      case TIMESTAMP, TIMESTAMPTZ -> appender.appendEpochMicros(micros(cell));
      case BLOB -> {
        batchBytes += ((byte[]) cell).length;
        appender.append((byte[]) cell);
      }
      default -> {
        String text = Cells.text(cell, Product.DUCKDB);
        batchBytes += text.length();
        appender.append(text);
      }
    }
  }

  private static int sign(Object cell) {
    return cell.equals("-infinity") ? -1 : 1;
  }

  private static long micros(Object cell) {
    if (cell instanceof String) {
      return sign(cell) * Long.MAX_VALUE;
    }
    LocalDateTime time =
        cell instanceof OffsetDateTime utc ? utc.toLocalDateTime() : (LocalDateTime) cell;
    return time.toEpochSecond(ZoneOffset.UTC) * 1_000_000 + time.get(ChronoField.MICRO_OF_SECOND);
  }

  private void flush() throws SQLException {
    session.checkCancelled();
    // Closing would flush too, but ignores errors.
    appender.flush();
    if (!first.equals(table)) {
      for (TargetColumn column : columns) {
        checkCast(column);
      }
      session.execute(
          "insert into " + session.quote(table) + " by name select * from " + session.quote(first));
      createBatchTable();
    }
    sentRows = rows;
    batchBytes = 0;
  }

  /** Checks in advance, because DuckDB's own error names neither the row nor the column. */
  private void checkCast(TargetColumn column) throws SQLException {
    if (isAppendable(column) || !column.type().fields().isEmpty()) {
      return;
    }
    String found =
        session.string(
            "select n || ' ' || v from (select row_number() over () n, %s v from %s) where v is not null and try_cast(v as %s) is null limit 1"
                .formatted(
                    session.quote(column.name()), session.quote(first), column.declaration()));
    if (!found.isEmpty()) {
      String[] rowAndValue = found.split(" ", 2);
      throw CopyErrors.unfit(
          "row %d, %s is not a value of this type"
              .formatted(
                  sentRows + Long.parseLong(rowAndValue[0]),
                  Conversion.describe(column, rowAndValue[1])));
    }
  }

  @Override
  public void finish() throws SQLException {
    flush();
    if (!first.equals(table)) {
      session.execute("drop table " + session.quote(first));
    }
  }

  @Override
  public void close() throws SQLException {
    appender.close();
  }
}
