package dev.signalbox.sqlflow;

import com.google.protobuf.CodedOutputStream;
import dev.signalbox.api.sqlflow.EndOfExecution;
import dev.signalbox.api.sqlflow.FetchResponse;
import dev.signalbox.api.sqlflow.Head;
import dev.signalbox.api.sqlflow.Message;
import dev.signalbox.api.sqlflow.Response;
import dev.signalbox.api.sqlflow.Row;
import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.StatementEnd;
import dev.signalbox.api.v1.StatusChange;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.rows.output.Picture;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.output.PageRule;
import dev.signalbox.server.service.output.Reading;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Builds one SQLFlow fetch response from a run's events and output, mainly result rows and log
 * lines. Clients stop reading at the first end-of-result marker, so a response has at most one, at
 * its end.
 */
final class Answer implements PageRule, AutoCloseable {
  /** Space reserved for the fetch state, and for log lines and end markers that must always fit. */
  private static final int RESERVED_BYTES = 192 * 1024;

  /** A response up to this size needs no permit from the large-response semaphore. */
  private static final int SMALL_BYTES = 256 * 1024;

  private static final int LINE_CHARS_MAX = 16 * 1024;
  private static final int REPORT_CHARS_MAX = 2_000;
  private static final int UTF8_BYTES_MAX = 3;

  /** Clients render messages with this prefix as HTML, which must not happen to log lines. */
  private static final String HTML = "data:text/html,";

  private final int bytesMax;
  private final Semaphore large;
  private final List<Response> responses = new ArrayList<>();
  private final StringBuilder line = new StringBuilder();
  private final StringBuilder report;
  private @Nullable EndOfExecution end;
  private String runStatus = "";
  private BitSet unsigned;
  private long rows;

  private long rowsToDecode;
  private long bytes;
  private boolean isLarge;
  private boolean full;
  private boolean logged;
  private boolean picture;

  /** {@code large} limits the number of concurrent large responses. */
  Answer(int bytesMax, Semaphore large, FetchState state) {
    this.large = large;
    this.bytesMax = bytesMax - RESERVED_BYTES;
    this.rows = state.rows();
    this.picture = state.picture();

    this.unsigned = state.unsigned();
    this.report = new StringBuilder(state.report());
  }

  boolean full() {
    return full;
  }

  /** Whether the response contains a log line, which should reach the user promptly. */
  boolean logged() {
    return logged;
  }

  /** Whether the response has content that must reach the client before a failure is reported. */
  boolean hasContent() {
    return !responses.isEmpty() || end != null || !line.isEmpty();
  }

  /** The number of rows that the client must decode before it can fetch again. */
  long rowsToDecode() {
    return rowsToDecode;
  }

  /** The SQL program's error output. */
  String report() {
    return report.toString().strip();
  }

  FetchState state(Reading reading) {
    return new FetchState(
        reading.token(), rows, unsigned, report.toString(), reading.results(), picture);
  }

  /** Sets the status message that is sent while the run is active. The latest call wins. */
  void runStatus(String text) {
    runStatus = text;
  }

  /** Builds the response. The flags describe the run; if it succeeded, no error follows. */
  FetchResponse.Responses finish(boolean ended, boolean succeeded) {
    if (succeeded) {
      report().lines().forEach(text -> add(message(text)));
    } else if (!ended && !runStatus.isEmpty()) {
      add(message(runStatus));
    }
    if (!line.isEmpty()) {
      add(message(line.toString()));
    }
    FetchResponse.Responses.Builder all =
        FetchResponse.Responses.newBuilder().addAllResponse(responses);
    if (end != null) {
      all.addResponse(Response.newBuilder().setEoe(end));
    }
    return all.build();
  }

  @Override
  public boolean takes(dev.signalbox.api.v1.Response response) {

    boolean taken =
        switch (response.getKindCase()) {
          case HEAD -> head(response.getHead());
          case ROW -> row(response.getRow());
          case STATEMENT_END -> statementEnd(response.getStatementEnd());
          case LOG -> log(response.getLog());
          case NOTICE -> notice(response.getNotice().getText());
          case STATUS -> status(response);
          // This service never requests packed or Arrow rows.
          case PACKED_ROWS, ARROW_ROWS, KIND_NOT_SET -> true;
        };
    full |= !taken;

    return taken;
  }

  @Override
  public void reject(int rowBytes) {
    full |= !fits(rowBytes);
  }

  private boolean head(dev.signalbox.api.v1.Head head) {
    // One statement may have several results, and each header starts a new one.
    endResult(0);
    if (head.getColumnsCount() == 1 && head.getColumns(0).getType().equals(Picture.TYPE)) {
      picture = end == null;
      return picture;
    }
    Head.Builder message = Head.newBuilder();
    BitSet columns = new BitSet();
    for (int i = 0; i < head.getColumnsCount(); i++) {
      message.addColumnNames(head.getColumns(i).getName());
      columns.set(i, Cells.isUnsigned(head.getColumns(i).getType()));
    }
    if (end != null || !put(Response.newBuilder().setHead(message).build())) {
      return false;
    }
    unsigned = columns;
    return true;
  }

  private boolean row(dev.signalbox.api.v1.Row row) {
    if (picture) {
      return picture(row.getValues(0).getString());
    }
    Row.Builder message = Row.newBuilder();
    for (int i = 0; i < row.getValuesCount(); i++) {
      message.addData(Cells.of(row.getValues(i), unsigned.get(i)));
    }
    if (end != null || !put(Response.newBuilder().setRow(message).build())) {
      return false;
    }
    rows++;
    rowsToDecode++;
    return true;
  }

  /** Only an img element reaches the client's notebook, so the SVG cannot run scripts. */
  private boolean picture(String svg) {
    String data = Base64.getEncoder().encodeToString(svg.getBytes(StandardCharsets.UTF_8));
    String html =
        HTML
            + "<div align='center'><img src='data:%s;base64,%s' /></div>"
                .formatted(Picture.TYPE, data);
    return put(Response.newBuilder().setMessage(Message.newBuilder().setMessage(html)).build());
  }

  private boolean statementEnd(StatementEnd statement) {
    endResult(statement.getDuration().getSeconds());
    return true;
  }

  /** Ends the current result. A result without rows needs no end marker. */
  private void endResult(long seconds) {
    if (rows > 0) {
      end = EndOfExecution.newBuilder().setSpentTimeSeconds(seconds).build();
      rowsToDecode = rows;
      rows = 0;
    }
    unsigned = new BitSet();
    picture = false;
  }

  private boolean status(dev.signalbox.api.v1.Response response) {
    StatusChange change = response.getStatus();
    if (response.getAttempt() == 0) {
      return true;
    }
    AttemptState state = AttemptState.valueOf(change.getState());

    if (state.terminal()) {

      // The attempt may have stopped in the middle of a result.
      endResult(0);
    }
    if (state.terminal() && state != AttemptState.SUCCEEDED) {
      runStatus = "attempt " + response.getAttempt() + " " + state + ": " + change.getMessage();
    }
    return true;
  }

  private boolean log(LogLine log) {
    String text = log.getText();
    boolean reporting = !report.isEmpty() || (line.isEmpty() && ErrorCode.parse(text).isPresent());
    if (reporting && report.length() < REPORT_CHARS_MAX) {
      report.append(text).append(log.getPartial() ? "" : "\n");
      return true;
    }
    if (log.getUnterminated() && text.isEmpty()) {
      return true;
    }
    if (!fits(size(message(text)) + line.length() * UTF8_BYTES_MAX)) {
      return false;
    }
    logged = true;
    line.append(text);
    if (!log.getPartial() || line.length() > LINE_CHARS_MAX) {
      add(message(line.toString()));
      line.setLength(0);
    }
    return true;
  }

  private boolean notice(String text) {
    logged = true;
    return put(message(text));
  }

  private static Response message(String text) {
    String shown = text.startsWith(HTML) ? " " + text : text;
    return Response.newBuilder().setMessage(Message.newBuilder().setMessage(shown)).build();
  }

  private boolean put(Response response) {
    if (!fits(size(response))) {
      return false;
    }
    add(response);
    return true;
  }

  private void add(Response response) {
    responses.add(response);
    bytes += size(response);
  }

  private boolean fits(int more) {
    if (bytes + more <= bytesMax) {
      return bytes + more <= SMALL_BYTES || !hasContent() || mayBeLarge();
    }
    if (!hasContent()) {
      throw new ServiceException(
          ErrorCode.SQLFLOW_ROW_TOO_LARGE,
          ("a row of %s bytes is too large for a SQLFlow client; select fewer columns, or fetch"
                  + " it with another client")
              .formatted(more));
    }
    return false;
  }

  private boolean mayBeLarge() {
    if (!isLarge) {
      isLarge = large.tryAcquire();
    }
    return isLarge;
  }

  @Override
  public void close() {
    if (isLarge) {
      large.release();
    }
  }

  private static int size(Response response) {
    return CodedOutputStream.computeMessageSize(1, response);
  }
}
