package dev.signalbox.sql.database;

import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Value;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.Field;
import org.postgresql.core.Tuple;

/** A result that is read from the connection row by row, so that a slow reader slows the server. */
final class PostgresRows implements Rows {
  /** Rows to read ahead. A query that fails within them has no output yet, and can be retried. */
  private static final int FIRST_ROWS = 4;

  /** The size of the largest row that is appended directly to a column batch. */
  private static final int ROW_BYTES_MAX = 256 * 1024;

  /** Types whose text from the server needs no conversion. */
  private static final Set<String> VERBATIM =
      Set.of("text", "varchar", "bpchar", "name", "uuid", "json", "jsonb", "numeric");

  private final PostgresProtocol protocol;
  private final Field[] fields;
  private final boolean[] verbatim;
  private final List<Column> columns;
  private final List<String> types = new ArrayList<>();
  private final Deque<Tuple> received = new ArrayDeque<>();
  private Tuple current = new Tuple(0);
  private boolean complete;

  /** Must be called right after the protocol has read the description of these columns. */
  PostgresRows(PostgresProtocol protocol, List<Column> columns, Field[] fields)
      throws SQLException {
    this.fields = fields;
    this.verbatim = new boolean[columns.size()];
    this.protocol = protocol;
    this.columns = columns;
    for (Column column : columns) {
      verbatim[types.size()] = VERBATIM.contains(column.type());
      types.add(column.type().replaceFirst("numeric\\(.*\\)$", "numeric"));
    }
    while (!complete && received.size() < FIRST_ROWS) {
      receive();
    }
  }

  @Override
  public List<Column> columns() {
    return columns;
  }

  @Override
  public boolean next() throws SQLException {
    if (!complete && received.isEmpty()) {
      receive();
    }
    if (received.isEmpty()) {
      return false;
    }
    current = received.remove();
    return true;
  }

  @Override
  public List<Value> values() {
    List<Value> row = new ArrayList<>(types.size());
    for (int i = 0; i < types.size(); i++) {
      row.add(value(i));
    }
    return row;
  }

  private Value value(int column) {
    byte @Nullable [] bytes = current.get(column);
    if (bytes == null) {
      return Value.Null.NULL;
    }
    return fields[column].getFormat() == Field.BINARY_FORMAT
        ? PostgresBinary.value(bytes, fields[column].getOID())
        : PostgresValues.of(new String(bytes, StandardCharsets.UTF_8), types.get(column));
  }

  @Override
  public boolean appendTo(BatchBuilder batch) {
    boolean fits = current.length() <= ROW_BYTES_MAX;
    for (int i = 0; fits && i < verbatim.length; i++) {
      byte @Nullable [] bytes = current.get(i);
      if (bytes != null && verbatim[i]) {
        batch.vector(i).appendBytes(bytes, 0, bytes.length);
      } else if (bytes != null && fields[i].getFormat() == Field.BINARY_FORMAT) {
        fits = PostgresBinary.append(bytes, fields[i].getOID(), batch.vector(i));
      } else {
        fits = batch.vector(i).appendExactly(value(i));
      }
    }
    return fits;
  }

  private void receive() throws SQLException {
    if (protocol.next() instanceof PostgresProtocol.Row(Tuple tuple)) {
      received.add(tuple);
    } else {
      complete = true;
    }
  }
}
