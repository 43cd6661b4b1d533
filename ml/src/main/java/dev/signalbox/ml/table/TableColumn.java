package dev.signalbox.ml.table;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.split.Dialect;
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

  /** Converts a row of a {@link RowWriter}. */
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
