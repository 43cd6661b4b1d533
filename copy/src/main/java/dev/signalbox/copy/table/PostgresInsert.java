package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Cells;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Inserts with PostgreSQL's COPY, in its text format. */
final class PostgresInsert implements BulkInsert {
  private static final int BUFFER_CHARS = 32 * 1024;

  private final PostgresCopyIn in;
  private final StringBuilder text = new StringBuilder(2 * BUFFER_CHARS);

  PostgresInsert(Session session, TableName table, List<TargetColumn> columns) throws SQLException {
    in = new PostgresCopyIn(session, table, columns, "text");
  }

  @Override
  public void add(@Nullable Object[] row) throws SQLException {
    for (int i = 0; i < row.length; i++) {
      Object cell = row[i];
      if (cell == null) {
        text.append("\\N");
      } else if (cell instanceof String || cell instanceof byte[]) {
        escape(Cells.text(cell, Product.POSTGRES));
      } else {
        Cells.append(cell, Product.POSTGRES, text);
      }
      text.append(i == row.length - 1 ? '\n' : '\t');
    }
    if (text.length() >= BUFFER_CHARS) {
      send();
    }
  }

  private void escape(String value) {
    int from = 0;
    for (int at = 0; at < value.length(); at++) {
      char c = value.charAt(at);
      if (c == '\\' || c == '\t' || c == '\n' || c == '\r') {
        text.append(value, from, at).append('\\');
        text.append(c == '\t' ? 't' : c == '\n' ? 'n' : c == '\r' ? 'r' : c);
        from = at + 1;
      }
    }
    text.append(from == 0 ? value : value.substring(from));
  }

  private void send() throws SQLException {
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    text.setLength(0);
    in.write(bytes, bytes.length);
  }

  @Override
  public void finish() throws SQLException {
    send();
    in.finish();
  }

  @Override
  public void close() throws SQLException {
    in.close();
  }
}
