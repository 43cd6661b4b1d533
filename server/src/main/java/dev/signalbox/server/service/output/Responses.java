package dev.signalbox.server.service.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.signalbox.api.v1.LogLine;
import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.PackedRows;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.api.v1.Values;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import dev.signalbox.server.store.output.FrameMessages;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts frames (the records of an output file) to API responses: one for each line, column
 * header, row, statement end and notice. The result depends only on the frame, so a reader's
 * position is the frame's offset and the number of its responses already sent.
 *
 * <p>Bytes after a log frame's last line feed are a partial line, which continues in the stream's
 * next frame. If the attempt ends first, the line is unterminated.
 */
public final class Responses {
  private Responses() {}

  /** The attempt that wrote the output. */
  public record Source(String task, int attempt) {}

  /**
   * A range of a frame's responses.
   *
   * @param next the index of the first response after this range
   * @param end whether the frame has no more responses
   * @param bytes their approximate size in a page
   */
  public record Part(List<Response> responses, int next, boolean end, int bytes) {}

  public static List<Response> all(Frame frame, Source source) {
    return part(frame, source, 0, Integer.MAX_VALUE, RowForm.MESSAGES).responses();
  }

  /**
   * Returns a range of the frame's responses.
   *
   * @param from the number of responses already sent
   * @param bytesMax the size limit, which only the first response may exceed
   * @param form applies only if none of the frame's rows has been sent
   */
  public static Part part(Frame frame, Source source, int from, int bytesMax, RowForm form) {
    Collector out = new Collector(source, from, bytesMax);
    switch (frame) {
      case Frame.Log log -> lines(log, out);
      case Frame.Head head -> {
        if (out.wants()) {
          out.add(out.response().setHead(FrameMessages.head(head)));
        }
      }
      case Frame.Rows rows -> {
        if (form != RowForm.MESSAGES && from == 0) {
          out.wants();
          byte[] packed =
              form == RowForm.PACKED ? FrameCodec.inRowLayout(rows.packed()) : rows.packed();
          ByteString bytes = UnsafeByteOperations.unsafeWrap(packed);
          out.add(out.response().setPackedRows(PackedRows.newBuilder().setData(bytes)));
          break;
        }
        FrameCodec.visitRows(rows.packed(), Long.MAX_VALUE, new RowMessages(out));
      }
      case Frame.RowPiece ignored -> {
        // The caller joins the pieces at the first one, and sends the row whole.
      }
      case Frame.StatementEnd end -> {
        if (out.wants()) {
          out.add(out.response().setStatementEnd(FrameMessages.statementEnd(end)));
        }
      }
      case Frame.Notice notice -> {
        if (out.wants()) {
          out.add(
              out.response()
                  .setNotice(
                      Notice.newBuilder()
                          .setText(notice.text())
                          .setDroppedBytes(notice.droppedBytes())));
        }
      }
    }
    return out.part();
  }

  private static void lines(Frame.Log log, Collector out) {
    byte[] bytes = log.bytes();
    Stream stream = log.stream() == StreamKind.STDOUT ? Stream.STDOUT : Stream.STDERR;
    int start = 0;
    for (int at = 0; at < bytes.length; at++) {
      if (bytes[at] == '\n') {
        LogLine.Builder line = LogLine.newBuilder().setStream(stream);
        if (out.wants() && !out.add(out.response().setLog(text(line, bytes, start, at)))) {
          return;
        }
        start = at + 1;
      }
    }
    if (start < bytes.length && out.wants()) {
      LogLine.Builder line = LogLine.newBuilder().setStream(stream).setPartial(true);
      out.add(out.response().setLog(text(line, bytes, start, bytes.length)));
    }
  }

  private static LogLine.Builder text(LogLine.Builder line, byte[] bytes, int from, int to) {
    ByteString raw = ByteString.copyFrom(bytes, from, to - from);
    if (!raw.isValidUtf8()) {
      line.setRaw(raw);
    }
    return line.setText(raw.toStringUtf8());
  }

  static dev.signalbox.api.v1.Value value(Value value) {
    dev.signalbox.api.v1.Value.Builder out = dev.signalbox.api.v1.Value.newBuilder();
    switch (value) {
      case Value.Null ignored -> out.setNull(true);
      case Value.Bool bool -> out.setBool(bool.value());
      case Value.Int number -> out.setInt(number.value());
      case Value.Real real -> out.setDouble(real.value());
      case Value.Bytes bytes -> out.setBytes(ByteString.copyFrom(bytes.value()));
      case Value.Text text ->
          RowMessages.text(text.kind(), ByteString.copyFromUtf8(text.value()), out);
      case Value.Array array -> {
        Values.Builder values = Values.newBuilder();
        array.values().forEach(each -> values.addValues(value(each)));
        out.setArray(values);
      }
    }
    return out.build();
  }

  /** Skips the first {@code from} responses, then collects up to {@code bytesMax} bytes. */
  private static final class Collector implements RowMessages.RowSink {
    private final Response blank;
    private final int from;
    private final int bytesMax;
    private final List<Response> responses = new ArrayList<>();
    private int seen;
    private int bytes;
    private boolean full;

    Collector(Source source, int from, int bytesMax) {
      this.blank =
          Response.newBuilder().setTask(source.task()).setAttempt(source.attempt()).build();
      this.from = from;
      this.bytesMax = bytesMax;
    }

    /** Counts the next response, and returns whether it must be built. */
    @Override
    public boolean wants() {
      seen++;
      return seen > from && !full;
    }

    @Override
    public void take(Row.Builder row) {
      add(response().setRow(row));
    }

    Response.Builder response() {
      return blank.toBuilder();
    }

    /** Adds the response, or returns false if the page is full. */
    boolean add(Response.Builder builder) {
      Response response = builder.build();
      int size = CodedOutputStream.computeMessageSizeNoTag(response) + 1;
      if (!responses.isEmpty() && (long) bytes + size > bytesMax) {
        full = true;
        return false;
      }
      responses.add(response);
      bytes += size;
      return true;
    }

    Part part() {
      return new Part(List.copyOf(responses), from + responses.size(), !full, bytes);
    }
  }
}
