package dev.signalbox.server.service.output;

import dev.signalbox.api.v1.Head;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.Response;
import dev.signalbox.arrow.ArrowStream;
import dev.signalbox.arrow.ArrowStream.Typing;
import dev.signalbox.arrow.PackedBytes;
import dev.signalbox.arrow.UnfitValueException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A fetched page for a client that wants only rows.
 *
 * @param status the run's status as the reader sees it
 * @param notices the server's notices before the rows
 * @param result null if the page has neither rows nor the start of a result
 */
public record RowPage(
    JobStatus.Code status,
    String token,
    boolean end,
    List<String> notices,
    @Nullable Result result) {
  public RowPage {
    notices = List.copyOf(notices);
  }

  /**
   * Rows of one result.
   *
   * @param database the kind of database, e.g. {@code duckdb}; empty if unknown
   * @param head the column header, even if the result began on an earlier page
   * @param rows each a single row or a packed batch
   */
  public record Result(String task, int attempt, String database, Head head, List<Response> rows) {
    private static final Set<String> STATIC_DATABASES =
        Set.of("duckdb", "postgres", "postgresql", "mysql", "mariadb");

    public Result {
      rows = List.copyOf(rows);
    }

    /** Writes the rows as one Arrow stream, and closes the output. */
    public void writeArrow(OutputStream out) throws IOException, UnfitValueException {
      writeArrow(out, false);
    }

    /** If the caller has a fallback format, throws instead of converting numbers to text. */
    void writeArrow(OutputStream out, boolean hasFallback) throws IOException, UnfitValueException {
      Typing typing = STATIC_DATABASES.contains(database) ? Typing.STATIC : Typing.DYNAMIC;
      try (ArrowStream stream = new ArrowStream(out, head.getColumnsList(), typing)) {
        if (hasFallback) {
          stream.rejectConversionsToText();
        }
        for (Response each : rows) {
          if (each.hasRow()) {
            stream.row(each.getRow());
          } else {
            stream.packed(PackedBytes.of(each.getPackedRows()), Long.MAX_VALUE);
          }
        }
      }
    }
  }
}
