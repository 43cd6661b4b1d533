package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.DriverLiterals;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Cells;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Writes a table through a user-installed JDBC driver, without a transaction. */
public final class DriverLoad implements BulkInsert {
  /** Keeps an INSERT within SQL Server's limits of 2,100 parameters and 1,000 rows. */
  private static final int BATCH_VALUES = 1_000;

  /** ClickHouse limits statements to 256 KiB. */
  private static final int BATCH_CHARS = 100_000;

  private final Session session;
  private final TableName table;
  private final Dialect dialect;
  private final List<String> tuples = new ArrayList<>();
  private final List<Object> bound = new ArrayList<>();
  private List<TargetColumn> columns = List.of();
  private long chars;
  private boolean checked;

  /** Whether the database folds unquoted names to upper case. */
  private final boolean upper;

  private DriverLoad(Session session, String name) throws SQLException {
    this.session = session;
    this.dialect = session.engine();
    this.upper =
        !DriverLiterals.supports(dialect)
            && session.database().connection().getMetaData().storesUpperCaseIdentifiers();
    this.table =
        new TableName(TableName.split(name, part -> upper ? part.toUpperCase(Locale.ROOT) : part));
  }

  public static void check(CopySpec spec) {
    if (spec.mode() == Mode.MERGE) {
      throw CopyErrors.invalid(
          "\"mode: merge\" needs DuckDB, SQLite, PostgreSQL, MySQL or MariaDB. Copy into another table, and run MERGE in a later task");
    }
    if (spec.atomic()) {
      throw CopyErrors.notAtomic("a drop-in driver writes without a transaction");
    }
    if (TableName.split(spec.table(), part -> part).isEmpty()) {
      throw CopyErrors.invalid("it is not a table name. Write TABLE or SCHEMA.TABLE");
    }
  }

  public static void write(Session session, CopySpec spec, RowSource rows)
      throws SQLException, IOException {
    check(spec);
    write(session, spec.table(), spec.mode(), rows);
  }

  public static void write(Session session, String table, Mode mode, RowSource rows)
      throws SQLException, IOException {
    DriverLoad load = new DriverLoad(session, table);
    List<SourceColumn> sources = rows.columns(Product.OTHER, mode != Mode.REPLACE);
    load.columns =
        TargetColumn.match(
            sources.stream().map(SourceColumn::name).toList(), load.prepare(mode, sources));
    Conversion conversion = new Conversion(session, sources, load.columns);
    conversion.notes(sources).forEach(session::log);
    // The first pass only validates, so that a bad value fails before any row is written.
    BulkInsert.copy(rows, true, conversion, load);
    load.checked = true;
    BulkInsert.copy(rows, false, conversion, load);
    if (!session.database().connection().getAutoCommit()) {
      session.database().connection().commit();
    }
  }

  private List<TargetColumn> prepare(Mode mode, List<SourceColumn> result) throws SQLException {
    if (mode == Mode.REPLACE) {
      session.execute("drop table if exists " + session.quote(table));
      return create(result);
    }
    try {
      return TargetColumn.of(session, table);
    } catch (SQLException e) {
      // Drivers have no common error for a missing table. If it exists, creating it fails.
      session.log(
          "Creating the table, because it cannot be read: "
              + session.database().failure(e, "").message().lines().findFirst().orElse(""));
      return create(result);
    }
  }

  private List<TargetColumn> create(List<SourceColumn> result) throws SQLException {
    String storage =
        switch (dialect) {
          case CLICKHOUSE -> " engine = MergeTree order by tuple()";
          // The default format is text, which cannot hold line breaks.
          case HIVE -> " stored as parquet";
          case SPARK -> " using parquet";
          default -> "";
        };

    session.execute(
        result.stream()
            .map(
                column ->
                    session.quote(upper ? column.name().toUpperCase(Locale.ROOT) : column.name())
                        + " "
                        + column.declare(session, false))
            .collect(
                Collectors.joining(
                    ", ", "create table " + session.quote(table) + " (", ")" + storage)));
    return TargetColumn.of(session, table);
  }

  private void requireFit(@Nullable Object[] row) {
    for (int i = 0; i < row.length && DriverLiterals.supports(dialect); i++) {
      TargetColumn column = columns.get(i);
      if (!DriverLiterals.fits(row[i], column, dialect)) {
        throw new Conversion.UnfitValueException(
            Conversion.describe(column, String.valueOf(row[i])) + " cannot be stored");
      }
    }
  }

  @Override
  public void add(@Nullable Object[] cells) throws SQLException {
    @Nullable Object[] row = new Object[cells.length];
    for (int i = 0; i < row.length; i++) {
      Object cell = cells[i];
      row[i] = cell == null ? null : Cells.parameter(cell, Product.OTHER);
    }
    if (!checked) {
      requireFit(row);
      return;
    }
    StringJoiner tuple = new StringJoiner(", ", "(", ")");
    for (int i = 0; i < row.length; i++) {
      Object value = row[i];
      tuple.add(value == null ? "null" : expression(value, columns.get(i)));
    }
    tuples.add(tuple.toString());
    if (tuples.size() == BATCH_VALUES || bound.size() >= BATCH_VALUES || chars >= BATCH_CHARS) {
      finish();
    }
  }

  private String expression(Object value, TargetColumn column) {
    if (DriverLiterals.supports(dialect)) {
      String literal = DriverLiterals.of(value, column, dialect);
      chars += literal.length();
      return literal;
    }
    chars += value instanceof byte[] bytes ? bytes.length : value.toString().length();
    bound.add(value);
    return "?";
  }

  @Override
  public void close() {}

  @Override
  public void finish() throws SQLException {
    session.checkCancelled();
    if (tuples.isEmpty()) {
      return;
    }
    String insert =
        "insert into "
            + session.quote(table)
            + " ("
            + session.quote(TargetColumn.names(columns), ", ")
            + ") values "
            + String.join(", ", tuples);
    if (bound.isEmpty()) {
      session.execute(insert);
    } else {
      session.update(insert, bound);
    }
    tuples.clear();
    bound.clear();
    chars = 0;
  }
}
