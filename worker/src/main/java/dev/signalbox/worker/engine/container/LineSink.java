package dev.signalbox.worker.engine.container;

import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.output.LogSink;
import java.io.ByteArrayOutputStream;

/** Looks at each line of stdout before it passes anything on. */
public abstract class LineSink implements LogSink {
  private static final int LINE_BYTES_MAX = 16 * 1024;

  protected final LogSink next;
  private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

  protected LineSink(LogSink next) {
    this.next = next;
  }

  /** A line with its end, or a piece of a long one. */
  protected abstract void line(byte[] line) throws InterruptedException;

  @Override
  public final void write(StreamKind stream, byte[] bytes, int from, int count)
      throws InterruptedException {
    if (stream != StreamKind.STDOUT) {
      next.write(stream, bytes, from, count);
      return;
    }
    int start = from;
    for (int at = from; at < from + count; at++) {
      if (bytes[at] == '\n') {
        begun.write(bytes, start, at + 1 - start);
        start = at + 1;
        pass();
      }
    }
    begun.write(bytes, start, from + count - start);
    if (begun.size() >= LINE_BYTES_MAX) {
      pass();
    }
  }

  private void pass() throws InterruptedException {
    byte[] line = begun.toByteArray();
    begun.reset();
    line(line);
  }

  @Override
  public final void flush() throws InterruptedException {
    next.flush();
  }

  @Override
  public final long length() {
    return next.length();
  }

  @Override
  public boolean isDone() {
    return next.isDone();
  }
}
