package dev.signalbox.worker.engine.docker;

import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.output.LogSink;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;

/**
 * Demultiplexes a container's log into stdout and stderr. Each frame has an eight-byte header: the
 * stream, three zeros and the length.
 */
final class LogReader {
  private static final int HEADER_BYTES = 8;
  private static final int STDOUT = 1;
  private static final int STDERR = 2;

  private LogReader() {}

  /** Copies the whole log. {@code grown} gets the output's length whenever the data pauses. */
  static void copy(InputStream log, LogSink to, LongConsumer grown)
      throws IOException, InterruptedException {
    byte[] header = new byte[HEADER_BYTES];
    byte[] bytes = new byte[FrameCodec.LOG_BYTES_MAX];
    for (int read = log.readNBytes(header, 0, HEADER_BYTES);
        read > 0;
        read = log.readNBytes(header, 0, HEADER_BYTES)) {
      if (read < HEADER_BYTES) {
        throw new EOFException("the container's log is truncated");
      }
      int left = ByteBuffer.wrap(header).getInt(4);
      if (header[0] != STDOUT && header[0] != STDERR) {
        String error =
            new String(log.readNBytes(Math.clamp(left, 0, 1_000)), StandardCharsets.UTF_8);
        throw new IOException("the container's log cannot be read: " + error);
      }
      StreamKind stream = header[0] == STDOUT ? StreamKind.STDOUT : StreamKind.STDERR;
      while (left > 0) {
        int count = log.readNBytes(bytes, 0, Math.min(left, bytes.length));
        if (count == 0) {
          throw new EOFException("the container's log is truncated");
        }
        to.write(stream, bytes, 0, count);
        left -= count;
      }
      if (log.available() == 0) {
        to.flush();
        grown.accept(to.length());
      }
    }
  }
}
