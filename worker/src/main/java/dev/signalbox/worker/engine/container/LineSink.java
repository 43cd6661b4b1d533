package dev.signalbox.worker.engine.container;

import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.output.LogSink;
import java.io.ByteArrayOutputStream;

/** A sink that splits stdout into lines for a subclass to filter. */
public abstract class LineSink implements LogSink {
  private static final int LINE_BYTES_MAX = 16 * 1024;

  protected final LogSink next;
  private final ByteArrayOutputStream begun = new ByteArrayOutputStream();

  protected LineSink(LogSink next) {
    this.next = next;
  }

  /** Handles a line including its newline, or a piece of an overlong line. */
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
