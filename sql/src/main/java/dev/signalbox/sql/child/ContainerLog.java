package dev.signalbox.sql.child;

import dev.signalbox.rows.sql.FrameLine;
import java.io.ByteArrayOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;

/** Writes encoded SQL results and log text, in order, as lines of a container's log. */
final class ContainerLog {
  private OutputStream out;
  private long roomBytes;
  private long offset;

  /** Output beyond {@code logBytesMax} goes to {@link FrameLine#SPOOL_FILE}. */
  ContainerLog(OutputStream log, long logBytesMax) {
    out = log;
    roomBytes = logBytesMax;
  }

  OutputStream frames() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int count) throws IOException {
        int end = from + count;
        for (int at = from; at < end; at += FrameLine.BYTES_MAX) {
          data(Arrays.copyOfRange(bytes, at, Math.min(end, at + FrameLine.BYTES_MAX)));
        }
      }
    };
  }

  /** Writes whole lines only, so that result data never lands in the middle of a log line. */
  OutputStream text() {
    ByteArrayOutputStream begun = new ByteArrayOutputStream();
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        begun.write(value);
        if (value == '\n') {
          line(begun.toByteArray());
          begun.reset();
        }
      }
    };
  }

  synchronized void end() throws IOException {
    out.write(new FrameLine(FrameLine.Kind.END, offset, new byte[0]).encode());
  }

  private synchronized void data(byte[] bytes) throws IOException {
    line(new FrameLine(FrameLine.Kind.DATA, offset, bytes).encode());
    offset += bytes.length;
  }

  private synchronized void line(byte[] line) throws IOException {
    // Allow for the timestamp and stream name that the container runtime stores with each line.
    roomBytes -= line.length + 64;
    if (roomBytes < 0) {
      roomBytes = Long.MAX_VALUE;
      OutputStream spool = new FileOutputStream(FrameLine.SPOOL_FILE);
      out.write(new FrameLine(FrameLine.Kind.SPOOL, offset, new byte[0]).encode());
      out = spool;
    }
    out.write(line);
  }
}
