package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.type.Conversion;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** One {@code COPY FROM STDIN}. The server works on the data while more is being prepared. */
final class PostgresCopyIn implements AutoCloseable {
  private static final Pattern PLACE =
      Pattern.compile("(?s).*?COPY [^\\n]*?, line (\\d+), column (.+?): \"(.*)\"");

  private final Session session;
  private final List<TargetColumn> columns;
  private final CopyIn in;

  PostgresCopyIn(Session session, TableName table, List<TargetColumn> columns, String format)
      throws SQLException {
    this.session = session;
    this.columns = columns;
    PGConnection driver = session.database().connection().unwrap(PGConnection.class);
    session.cancellation().started(driver::cancelQuery);
    try {
      this.in =
          driver
              .getCopyAPI()
              .copyIn(
                  "copy %s (%s) from stdin (format %s)"
                      .formatted(
                          session.quote(table),
                          session.quote(TargetColumn.names(columns), ", "),
                          format));
    } catch (SQLException e) {
      session.cancellation().ended();
      throw e;
    }
  }

  void write(byte[] data, int length) throws SQLException {
    session.checkCancelled();
    try {
      in.writeToCopy(data, 0, length);
    } catch (PSQLException e) {
      throw located(e);
    }
  }

  void finish() throws SQLException {
    try {
      in.endCopy();
    } catch (PSQLException e) {
      throw located(e);
    }
  }

  private SQLException located(PSQLException error) {
    ServerErrorMessage message = error.getServerErrorMessage();
    Matcher place = PLACE.matcher(message == null ? "" : String.valueOf(message.getWhere()));
    Optional<TargetColumn> column =
        place.matches() ? TargetColumn.find(columns, place.group(2)) : Optional.empty();
    if (message != null && column.isPresent()) {
      throw CopyErrors.unfit(
          "row %s, %s is rejected: %s"
              .formatted(
                  place.group(1),
                  Conversion.describe(column.get(), place.group(3)),
                  message.getMessage()));
    }
    return error;
  }

  @Override
  public void close() throws SQLException {
    session.cancellation().ended();
    if (in.isActive()) {
      in.cancelCopy();
    }
  }
}
