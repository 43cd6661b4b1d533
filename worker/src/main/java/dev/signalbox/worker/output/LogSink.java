package dev.signalbox.worker.output;

import dev.signalbox.rows.output.StreamKind;

/** Takes the log of a container on its way into an attempt's output. */
public interface LogSink {
  /** Adds bytes of a stream; waits while the disk is full. */
  void write(StreamKind stream, byte[] bytes, int from, int count) throws InterruptedException;

  /** Makes readers see what has come: its rest will not come soon. */
  void flush() throws InterruptedException;

  /** The bytes of whole frames that a reader finds. */
  long length();

  /** Whether the rest of the log is of no use to it. */
  default boolean isDone() {
    return false;
  }
}
