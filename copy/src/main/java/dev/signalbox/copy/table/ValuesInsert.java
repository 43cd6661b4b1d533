package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Cells;
import dev.signalbox.copy.type.Conversion;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Inserts with multi-row INSERT statements. MySQL's LOAD DATA LOCAL would turn errors into
 * warnings, and is often disabled.
 */
final class ValuesInsert implements BulkInsert {
  /** The most values per INSERT, chosen to stay below SQLite's limit on bound parameters. */
  private static final int BATCH_VALUES = 16_000;

  /** Leaves room for one more row within a MySQL {@code max_allowed_packet} of 1 MiB. */
  private static final int BATCH_BYTES = 400_000;

  private static final int NUMBER_BYTES = 40;
  private static final Pattern REJECTED =
      Pattern.compile("(?s)(?:\\(conn=\\d+\\) )?(.*column .*?[`']([^`']+)[`']) at row (\\d+)");

  private final Session session;
  private final List<TargetColumn> columns;
  private final String start;
  private final List<@Nullable Object> cells = new ArrayList<>();
  private long batchBytes;
  private long sentRows;
  private String sql = "";
  private @Nullable PreparedStatement statement;

  ValuesInsert(Session session, TableName table, List<TargetColumn> columns) {
    this.session = session;
    this.columns = columns;
    this.start =
        "insert into %s (%s) values "
            .formatted(session.quote(table), session.quote(TargetColumn.names(columns), ", "));
  }

  @Override
  public void add(@Nullable Object[] row) throws SQLException {
    for (Object cell : row) {
      cells.add(cell);
      batchBytes +=
          NUMBER_BYTES
              + (cell instanceof String text ? 3L * text.length() : 0)
              + (cell instanceof byte[] bytes ? 2L * bytes.length : 0)
              + (cell instanceof Cells.Expression expression ? expression.sql().length() : 0);
    }
    if (cells.size() >= BATCH_VALUES || batchBytes >= BATCH_BYTES) {
      finish();
    }
  }

  @Override
  public void finish() throws SQLException {
    session.checkCancelled();
    if (cells.isEmpty()) {
      return;
    }
    PreparedStatement insert = prepare();
    int parameter = 0;
    for (Object cell : cells) {
      if (!(cell instanceof Cells.Expression)) {
        insert.setObject(
            ++parameter, cell == null ? null : Cells.parameter(cell, session.product()));
      }
    }
    try {
      insert.executeUpdate();
    } catch (SQLException e) {
      locate(e);
      throw e;
    }
    sentRows += cells.size() / columns.size();
    cells.clear();
    batchBytes = 0;
  }

  private PreparedStatement prepare() throws SQLException {
    StringBuilder text = new StringBuilder(start);
    for (int at = 0; at < cells.size(); at++) {
      text.append(at == 0 ? "(" : at % columns.size() == 0 ? "),(" : ",");
      text.append(cells.get(at) instanceof Cells.Expression(String expression) ? expression : "?");
    }
    String next = text.append(')').toString();
    if (statement == null || !next.equals(sql)) {
      close();
      sql = next;
      statement = session.database().connection().prepareStatement(sql);
    }
    return statement;
  }

  /** Finds the failing row and column. MySQL's row number is relative to the statement. */
  private void locate(SQLException error) {
    Matcher place = REJECTED.matcher(String.valueOf(error.getMessage()));
    int column = place.matches() ? TargetColumn.names(columns).indexOf(place.group(2)) : -1;
    int row = column < 0 ? 0 : Integer.parseInt(place.group(3));
    if (row > 0 && row * columns.size() <= cells.size()) {
      Object cell = cells.get((row - 1) * columns.size() + column);
      String value =
          cell instanceof Cells.Expression(String expression)
              ? expression.split("'", -1)[1]
              : cell == null ? "NULL" : Cells.text(cell, session.product());
      throw CopyErrors.unfit(
          "row %d, %s is rejected: %s"
              .formatted(
                  sentRows + row, Conversion.describe(columns.get(column), value), place.group(1)));
    }
  }

  @Override
  public void close() throws SQLException {
    if (statement != null) {
      statement.close();
      statement = null;
    }
  }
}
