package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.Response;
import dev.signalbox.cli.rows.RowFormat;
import dev.signalbox.cli.rows.Rows;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.files.ChunkedOutput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Streams result rows to standard output in a machine-readable format. */
final class ResultRows implements Results {
  private final Screen screen;
  private final RowFormat format;
  private final long limit;
  private final StatementEnds ends;
  private @Nullable Source open;
  private long rows;

  ResultRows(Screen screen, ResultShape shape, StatementEnds ends) {
    this.screen = screen;
    this.format = shape.format().writer(new ChunkedOutput(screen::out), shape.typing());
    this.limit = shape.limit();
    this.ends = ends;
  }

  @Override
  public void head(Response response) {
    begin(response, response.getHead().getColumnsList());
  }

  @Override
  public void rows(Response response) {
    Source source = Source.of(response);
    if (open == null) {
      begin(response, Results.unnamed(Rows.of(response).getFirst()));
    } else if (!open.equals(source)) {
      throw mixed(source);
    }
    long room = Math.max(0, limit - rows);
    guard(() -> rows += format.packed(Rows.packed(response), room));
  }

  @Override
  public void end(Response response) {
    boolean ofOpen = Source.of(response).equals(open);
    if (ofOpen) {
      close();
    }
    ends.show(response, ofOpen);
  }

  @Override
  public List<String> pendingLines() {
    return ends.pendingLines();
  }

  @Override
  public void page() {
    guard(format::flush);
  }

  @Override
  public void flush() {
    if (open != null) {
      close();
    }
    guard(format::flush);
    ends.flush();
  }

  private void begin(Response response, List<Column> columns) {
    Source source = Source.of(response);
    if (open != null) {
      if (!open.equals(source)) {
        throw mixed(source);
      }
      close();
    }
    open = source;
    rows = 0;
    ends.flush();
    guard(() -> format.head(columns));
  }

  private void close() {
    open = null;
    guard(format::end);
    if (rows > limit) {
      long hidden = rows - limit;
      screen.errLine(
          "signalbox: " + Results.count(hidden) + " omitted because of --limit " + limit);
    }
  }

  private CliException mixed(Source source) {
    return CliException.usage(
        ErrorCode.CLI_SEVERAL_RESULTS,
        ("results of %s%s arrive concurrently, which this --output format cannot represent; use"
                + " --json, which names the task of each row. The run continues")
            .formatted((open == null ? "" : open.task() + " and "), source.task()));
  }

  private interface Writing {
    void write() throws IOException;
  }

  private static void guard(Writing writing) {
    try {
      writing.write();
    } catch (IOException e) {
      throw Terminal.closed(e);
    }
  }
}
