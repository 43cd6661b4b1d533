package dev.signalbox.cli.command.run;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.InputResponse;
import dev.signalbox.cli.connect.Link;
import dev.signalbox.cli.connect.RetryPeriod;
import dev.signalbox.core.run.InputPart;

/**
 * Sends standard input to a run's task. Each byte is delivered once and in order, even if the
 * connection or the server fails. The sender blocks until its bytes are accepted.
 */
public final class TaskInput {
  private final Link link;
  private final String run;
  private long offset;
  private boolean closed;

  public TaskInput(Link link, String run) {
    this.link = link;
    this.run = run;
  }

  /** Returns false if the task reads no more input. */
  public synchronized boolean send(byte[] bytes, int count) {
    long end = offset + count;
    while (offset < end && !closed) {
      int from = (int) (count - (end - offset));
      int size = Math.min(count - from, InputPart.BYTES_MAX);
      send(InputRequest.newBuilder().setData(ByteString.copyFrom(bytes, from, size)));
    }
    return !closed;
  }

  public synchronized void end() {
    while (!closed) {
      send(InputRequest.newBuilder().setEnd(true));
    }
  }

  private void send(InputRequest.Builder part) {
    InputRequest request = part.setRun(run).setOffset(offset).build();
    InputResponse taken = link.call(RetryPeriod.FOLLOW, stub -> stub.input(request));
    offset = taken.getOffset();
    closed = taken.getClosed();
  }
}
