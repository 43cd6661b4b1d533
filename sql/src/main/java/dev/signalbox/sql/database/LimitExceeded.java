package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.RowPieces;
import dev.signalbox.rows.output.Value;
import java.util.List;
import java.util.Locale;

/** A result exceeds an output limit. The statement fails, so data is never silently truncated. */
public final class LimitExceeded extends RuntimeException {

  /** The standard SQLSTATE for "program limit exceeded". */
  private static final String SQL_STATE = "54000";

  private static final long serialVersionUID = 1;
  private static final double MEBIBYTE = 1024 * 1024;

  /** The offending column, from 0; -1 if there is none. */
  private final int column;

  private LimitExceeded(String message, int column) {
    super(message);
    this.column = column;
  }

  public static LimitExceeded ofRow(List<Value> row) {
    int largest = 0;
    for (int i = 1; i < row.size(); i++) {
      largest = RowPieces.bytes(row.get(i)) > RowPieces.bytes(row.get(largest)) ? i : largest;
    }
    double mebibytes = RowPieces.bytes(row) / MEBIBYTE;
    return new LimitExceeded(
        String.format(
            Locale.ROOT,
            "is %.1f MiB, and the limit for a row is 64 MiB. Select fewer columns, or a part of"
                + " the largest value",
            mebibytes),
        largest);
  }

  /** {@code bytesMax} is the limit for all results of the program together. */
  public static LimitExceeded ofOutput(long bytesMax) {
    return new LimitExceeded(
        String.format(
            Locale.ROOT,
            "exceeds the program's output limit of %.1f MiB (sql.output-max). Select less, write"
                + " it to a file or a table, or raise the limit in the server's config",
            bytesMax / MEBIBYTE),
        -1);
  }

  /** A batch of rows does not fit in memory. Drivers fetch many at once: DuckDB's up to 2,048. */
  public static LimitExceeded ofMemory() {
    return new LimitExceeded(
        String.format(
            Locale.ROOT,
            "a batch of rows does not fit into the program's %.0f MiB of memory. Select fewer"
                + " long values at a time, for example with LIMIT",
            Runtime.getRuntime().maxMemory() / MEBIBYTE),
        -1);
  }

  public static LimitExceeded ofTaskOutput(String name, String why) {
    return new LimitExceeded("the task output \"" + name + "\" " + why, -1);
  }

  public static LimitExceeded ofColumns(int count) {
    return new LimitExceeded(
        "the names and types of the "
            + count
            + " columns exceed 1 MiB; select fewer, or give them shorter names with AS",
        -1);
  }

  /** Adds the row number, from 1, and the column name to the message. */
  public LimitExceeded at(long row, List<Column> columns) {
    String place = column < 0 ? "" : ", which is in column \"" + columns.get(column).name() + "\"";
    return new LimitExceeded("row " + row + " " + getMessage() + place, -1);
  }

  public Failure failure() {
    return Failure.withoutPlace(
        ErrorCode.SQL_RESULT_TOO_LARGE.message(String.valueOf(getMessage())), SQL_STATE);
  }
}
