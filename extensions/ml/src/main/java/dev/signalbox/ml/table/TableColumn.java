package dev.signalbox.ml.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.BulkInsert;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A column of a new table. Its name is used exactly as given. */
public record TableColumn(String name, Type type) {
  /** The types that every supported database has. */
  public enum Type {
    BOOLEAN,
    BIGINT,
    /** MySQL and SQLite store NaN as NULL, and MySQL also infinity. */
    DOUBLE,
    /** ASCII text of at most 64 characters, which can be part of a key. */
    KEY,
    TEXT;

    String sql(Dialect dialect) {
      boolean mysql = dialect == Dialect.MYSQL || dialect == Dialect.MARIADB;
      return switch (this) {
        case BOOLEAN, BIGINT -> name();
        case DOUBLE -> dialect == Dialect.POSTGRES ? "DOUBLE PRECISION" : "DOUBLE";
        case KEY -> "VARCHAR(64)";
        case TEXT -> mysql ? "LONGTEXT CHARACTER SET utf8mb4" : "TEXT";
      };
    }
  }

  public Frame.Column asResult() {
    String sql = (type == Type.KEY || type == Type.TEXT) ? "VARCHAR" : type.name();
    return new Frame.Column(name, sql, sql);
  }

  /** Inserts rows into a table with these columns, and returns their number. */
  static long insert(
      Session session, TableName table, List<TableColumn> columns, RowWriter.Source source)
      throws SQLException, IOException {
    long[] count = {0};
    List<TargetColumn> targets = columns.stream().map(TableColumn::asTarget).toList();
    try (BulkInsert insert = BulkInsert.open(session, table, targets)) {
      source.writeTo(
          row -> {
            @Nullable Object[] cells = new Object[columns.size()];
            for (int i = 0; i < cells.length; i++) {
              Object value = row[i];
              cells[i] = value == null ? null : columns.get(i).convert(value, session.product());
            }
            insert.add(cells);
            count[0]++;
          });
      insert.finish();
    }
    return count[0];
  }

  private TargetColumn asTarget() {
    Frame.Column column = asResult();
    return new TargetColumn(
        name, column.type(), column.logicalType(), Integer.MAX_VALUE, column.type(), false);
  }

  private @Nullable Object convert(Object value, Product product) {
    return switch (type) {
      case BOOLEAN -> (Boolean) value;
      case BIGINT -> Long.valueOf(((Number) value).longValue());
      case KEY, TEXT -> (String) value;
      case DOUBLE -> {
        double number = ((Number) value).doubleValue();
        yield Double.isFinite(number) || product != Product.MYSQL ? number : null;
      }
    };
  }

  /** Begins a spooled result with these columns, and returns the writer of its rows. */
  static RowWriter writer(TypedRows rows, List<TableColumn> columns) {
    rows.begin(columns.stream().map(TableColumn::asResult).toList());
    return row -> rows.add(values(columns, row));
  }

  static List<Value> values(List<TableColumn> columns, @Nullable Object[] row) {
    List<Value> values = new ArrayList<>();
    for (int i = 0; i < row.length; i++) {
      Object value = row[i];
      values.add(
          value == null
              ? Value.Null.NULL
              : switch (columns.get(i).type) {
                case BOOLEAN -> new Value.Bool((Boolean) value);
                case BIGINT -> new Value.Int(((Number) value).longValue());
                case DOUBLE -> new Value.Real(((Number) value).doubleValue());
                case KEY, TEXT -> Value.Text.of((String) value);
              });
    }
    return values;
  }
}
