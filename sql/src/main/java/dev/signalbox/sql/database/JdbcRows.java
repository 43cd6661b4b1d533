package dev.signalbox.sql.database;

import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.Database.ColumnReader;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The rows of a JDBC result set, which the caller closes. */
final class JdbcRows implements Rows {
  private final Database database;
  private final ResultSet rows;
  private final List<Column> columns = new ArrayList<>();
  private final List<ColumnReader> readers = new ArrayList<>();

  JdbcRows(Database database, ResultSet rows) throws SQLException {
    this.database = database;
    this.rows = rows;
    ResultSetMetaData meta = rows.getMetaData();
    for (int i = 1; i <= meta.getColumnCount(); i++) {
      columns.add(
          new Column(
              meta.getColumnLabel(i),
              database.typeName(meta, i),
              database.logicalType(meta, i).toString()));
      readers.add(database.reader(meta.getColumnTypeName(i)));
    }
  }

  Optional<ResultSet> duckDbResult() {
    return database instanceof DuckDb ? Optional.of(rows) : Optional.empty();
  }

  @Override
  public List<Column> columns() {
    return columns;
  }

  @Override
  public boolean next() throws SQLException {
    return rows.next();
  }

  @Override
  public List<Value> values() throws SQLException {
    List<Value> row = new ArrayList<>(readers.size());
    for (int i = 0; i < readers.size(); i++) {
      row.add(readers.get(i).read(rows, i + 1));
    }
    return row;
  }

  @Override
  public List<Value> storedValues() throws SQLException {
    List<Value> row = values();
    for (int i = 0; database instanceof Sqlite && i < row.size(); i++) {
      if (row.get(i) instanceof Value.Text text && text.kind() == Value.Kind.TIMESTAMP) {
        row.set(i, new Value.Text(text.kind(), rows.getString(i + 1)));
      }
    }
    return row;
  }
}
