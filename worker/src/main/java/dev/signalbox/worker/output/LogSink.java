package dev.signalbox.worker.output;

import dev.signalbox.rows.output.StreamKind;

/** Receives a container's log for an attempt's output file. */
public interface LogSink {
  /** Adds bytes of a stream; waits while the disk is full. */
  void write(StreamKind stream, byte[] bytes, int from, int count) throws InterruptedException;

  /** Makes buffered bytes visible to readers. Called when no more data is expected soon. */
  void flush() throws InterruptedException;

  /** Returns the output file's length, excluding an incomplete last record. */
  long length();

  /** Whether the sink needs no more of the log. */
  default boolean isDone() {
    return false;
  }
}
