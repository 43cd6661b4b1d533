package dev.signalbox.server.store.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.StreamKind;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A naive reference implementation that splits output into lines, byte by byte. */
final class LogModel {
  private static final int PIECE_BYTES = 16 * 1024;

  private final List<Line> lines = new ArrayList<>();
  private final ByteArrayOutputStream[] open = {
    new ByteArrayOutputStream(), new ByteArrayOutputStream()
  };
  private final long[] numbers = new long[2];
  private long count;
  private long timeMs;

  static List<Line> lines(List<Frame> frames, boolean ended) {
    LogModel model = new LogModel();
    for (Frame frame : frames) {
      if (frame instanceof Frame.Log log) {
        model.timeMs = log.timeMs();
        for (byte b : log.bytes()) {
          model.add(log.stream() == StreamKind.STDOUT ? 0 : 1, b);
        }
      } else if (frame instanceof Frame.Notice notice) {
        model.finish();
        model.lines.add(Line.newBuilder().setNotice(true).setText(notice.text()).build());
      }
    }
    if (ended) {
      model.finish();
    }
    return model.lines;
  }

  private void add(int stream, byte b) {
    if (b == '\n') {
      emit(stream, open[stream].size(), Line.newBuilder());
      return;
    }
    open[stream].write(b);
    if (open[stream].size() > PIECE_BYTES) {
      byte[] bytes = open[stream].toByteArray();
      int cut =
          IntStream.of(0, 1, 2, 3)
              .map(back -> PIECE_BYTES - back)
              .filter(at -> (bytes[at] & 0xc0) != 0x80)
              .findFirst()
              .orElse(PIECE_BYTES);
      emit(stream, cut, Line.newBuilder().setContinues(true));
    }
  }

  private void finish() {
    for (int stream = 0; stream < 2; stream++) {
      if (open[stream].size() > 0) {
        emit(stream, open[stream].size(), Line.newBuilder().setUnterminated(true));
      }
    }
  }

  private void emit(int stream, int length, Line.Builder line) {
    byte[] bytes = open[stream].toByteArray();
    open[stream].reset();
    open[stream].write(bytes, length, bytes.length - length);
    ByteString text = ByteString.copyFrom(bytes, 0, length);
    long number = numbers[stream] > 0 ? numbers[stream] : ++count;
    numbers[stream] = line.getContinues() ? number : 0;
    if (timeMs != 0 && !line.getUnterminated()) {
      line.setTime(Timestamps.fromMillis(timeMs));
    }
    lines.add(
        line.setStream(stream == 0 ? Stream.STDOUT : Stream.STDERR)
            .setText(text.toStringUtf8())
            .setRaw(text.isValidUtf8() ? ByteString.EMPTY : text)
            .setNumber(number)
            .build());
  }
}
