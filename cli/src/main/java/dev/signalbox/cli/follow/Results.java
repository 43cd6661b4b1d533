package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.Response;
import dev.signalbox.rows.output.Value;
import java.util.ArrayList;
import java.util.List;

/** Displays SQL results as their headers, rows and statement ends arrive. */
interface Results {
  void head(Response response);

  /** Shows a single row or a packed batch of rows. */
  void rows(Response response);

  void end(Response response);

  /** The statement summaries not yet printed, which precede any further output. */
  List<String> pendingLines();

  /** Called when an attempt changes state. */
  default void attempt(Response response) {}

  /** Called when a statement fails. No {@link #end} follows for its result. */
  default void failed() {
    flush();
  }

  /** Called after each page. */
  default void page() {}

  /** Shows the incomplete results of an attempt that was interrupted. */
  void flush();

  record Source(String task, int attempt) {
    static Source of(Response response) {
      return new Source(response.getTask(), response.getAttempt());
    }
  }

  /** Generates column names for a result whose header was fetched with an earlier token. */
  static List<Column> unnamed(List<Value> row) {
    List<Column> columns = new ArrayList<>();
    for (int i = 1; i <= row.size(); i++) {
      columns.add(Column.newBuilder().setName("column " + i).build());
    }
    return columns;
  }

  static String count(long rows) {
    return rows + (rows == 1 ? " row" : " rows");
  }

  /** Called when a task has succeeded, so that no further attempt follows. */
  default void taskSucceeded(String task) {}
}
