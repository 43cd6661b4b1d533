package dev.signalbox.worker.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.worker.output.PipeReader;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.Poller;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Streams stdin to a process through a bounded buffer. The pipe is closed at an explicit end of
 * input, never on a client disconnect, so truncated input cannot look complete. Confined to the
 * event loop thread.
 */
final class ProcessInput {
  /** Clients must wait while more than this is buffered. */
  private static final int WAITING_BYTES_MAX = 256 * 1024;

  private final Libc libc;
  private final Poller poller;
  private final MemorySegment buffer;
  private final int fd;
  private final ByteWriter waiting = new ByteWriter(0);
  private int written;
  private long taken;
  private boolean ended;
  private boolean closed;
  private Poller.@Nullable Watch watch;

  /** The callback that acknowledges input once the buffer has room. */
  private @Nullable Consumer<InputTaken> pendingAck;

  /** Writes to the pipe {@code fd}, starting with {@code first}, before any client input. */
  ProcessInput(PipeReader.Shared shared, int fd, byte[] first) {
    libc = shared.libc();
    poller = shared.poller();
    buffer = shared.buffer();
    this.fd = fd;
    waiting.raw(first, 0, first.length);
    write();
  }

  /**
   * Accepts a chunk of stdin if the buffer has room and its offset leaves no gap. Acknowledges when
   * there is room for another chunk, or there never will be.
   */
  void take(InputPart part, Consumer<InputTaken> acknowledge) {
    long known = taken - part.offset();
    boolean next = known >= 0 && known <= part.data().length;
    if (next && !ended && !closed && isRoom()) {
      int count = part.data().length - (int) known;
      forgetWritten();
      waiting.raw(part.data(), (int) known, count);
      taken += count;
      ended = part.end();
      write();
    }
    pendingAck = acknowledge;
    answer();
  }

  /** Closes the pipe and discards buffered input. */
  void close() {
    if (!closed) {
      closed = true;
      unwatch();
      libc.close(fd);
      waiting.clear();
      written = 0;
    }
    answer();
  }

  private void forgetWritten() {
    int left = waiting.size() - written;
    System.arraycopy(waiting.array(), written, waiting.array(), 0, left);
    waiting.truncate(left);
    written = 0;
  }

  private boolean isRoom() {
    return waiting.size() - written <= WAITING_BYTES_MAX;
  }

  private void answer() {
    Consumer<InputTaken> acknowledge = pendingAck;
    if (acknowledge != null && (ended || closed || isRoom())) {
      pendingAck = null;
      acknowledge.accept(new InputTaken(taken, ended || closed));
    }
  }

  private void write() {
    while (written < waiting.size()) {
      int count = (int) Math.min(buffer.byteSize(), waiting.size() - written);
      MemorySegment.copy(waiting.array(), written, buffer, JAVA_BYTE, 0, count);
      long done = libc.write(fd, buffer, count);
      if (done == -Libc.EAGAIN) {
        watch();
        return;
      }
      if (done < 0 && done != -Libc.EINTR) {
        // The process has closed its stdin.
        close();
        return;
      }
      written += (int) Math.max(0, done);
    }
    waiting.clear();
    written = 0;
    unwatch();
    if (ended) {
      close();
    }
  }

  private void watch() {
    if (watch == null) {
      watch =
          poller.add(
              fd,
              Poller.OUT,
              () -> {
                write();
                answer();
              });
    }
  }

  private void unwatch() {
    if (watch != null) {
      poller.remove(watch);
      watch = null;
    }
  }
}
