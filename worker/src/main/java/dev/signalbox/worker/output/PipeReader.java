package dev.signalbox.worker.output;

import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.posix.Poller;
import dev.signalbox.worker.posix.Timers;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/** Reads one stream of an attempt until its end and hands the bytes to a sink. */
public final class PipeReader {
  /** How long a partial line is buffered. */
  private static final long HOLD_MS = 100;

  private static final int SPLICE_BYTES = 1024 * 1024;

  /** Ends the last drain if an outside process keeps writing. Far more than a pipe holds. */
  private static final int STEPS_MAX = 1024;

  private static final int BURST_STEPS_MAX = 16;
  private static final int SET_PIPE_SIZE = 1031;

  public record Shared(
      Libc libc, Poller poller, Timers timers, MemorySegment buffer, int devNull) {}

  private final Shared shared;
  private final int fd;
  private final OutputFile file;
  private final Sink sink;
  private final Runnable changed;
  private Poller.@Nullable Watch watch;
  private boolean ended;
  private boolean closed;
  private boolean widened;
  private boolean holding;

  /** Whether a line has ended since the flush timer was set, so the buffered line is newer. */
  private boolean lineEnded;

  /** Starts reading. {@code changed} is called after data is read or the stream ends. */
  public PipeReader(Shared shared, int fd, OutputFile file, Sink sink, Runnable changed) {
    this.shared = shared;
    this.fd = fd;
    this.file = file;
    this.sink = sink;
    this.changed = changed;
    watch = shared.poller().add(fd, Poller.IN, this::ready);
  }

  public boolean ended() {
    return ended;
  }

  /** Pauses or resumes reading, which blocks the writing process while the disk is full. */
  public void pause(boolean pause) {
    if (pause) {
      unwatch();
    } else if (!ended && watch == null) {
      watch = shared.poller().add(fd, Poller.IN, this::ready);
    }
  }

  /** Removes the pipe from epoll, which always reports a pipe without writers as ready. */
  private void unwatch() {
    if (watch != null) {
      shared.poller().remove(watch);
      watch = null;
    }
  }

  /** Drains the available data and ends, even if the write end is still open. */
  public void finish() {
    drain();
    if (!ended && !file.blocked()) {
      end();
    }
  }

  /** Drains the pipe and leaves it open for the next reader. False if the disk is full. */
  public boolean release() {
    drain();
    if (!ended && file.blocked()) {
      return false;
    }
    if (!ended) {
      ended = true;
      sink.end(shared.buffer());
      unwatch();
    }
    return true;
  }

  private void drain() {
    int steps = 0;
    while (!ended && !file.blocked() && steps < STEPS_MAX && step()) {
      steps++;
    }
  }

  public int fd() {
    return fd;
  }

  /** Whether SQL results from this pipe are missing from the output file. */
  public boolean lost() {
    return sink.lost();
  }

  /** Whether the pipe is open and all its data was well-formed. */
  public boolean sound() {
    return !closed && sink.sound();
  }

  public void close() {
    if (!closed) {
      closed = true;
      shared.libc().close(fd);
    }
  }

  /** Reads a burst of SQL results before notifying, so that clients get it in one response. */
  private void ready() {
    int steps = 1;
    while (step() && widened && !file.cut() && !file.blocked() && steps < BURST_STEPS_MAX) {
      steps++;
    }
    changed.run();
  }

  /** Reads once, and returns whether more data may be available. */
  private boolean step() {
    long count;
    if (file.cut()) {
      widen();
      count = shared.libc().splice(fd, shared.devNull(), SPLICE_BYTES);
      if (count > 0) {
        file.drop(count);
        sink.missed();
      }
    } else {
      int room = Sink.BUFFER_BYTES - Sink.DATA_AT - sink.held();
      MemorySegment data = shared.buffer().asSlice(Sink.DATA_AT);
      count = shared.libc().read(fd, data, room);
      if (count > 0) {
        if (count == room && sink instanceof Sink.Frames) {
          widen();
        }
        long heldWithoutLineEnd = sink.held() + count;
        sink.accept(shared.buffer(), (int) count);
        lineEnded |= sink.held() < heldWithoutLineEnd;
        scheduleFlush();
      }
    }
    if (count == 0 || (count < 0 && count != -Libc.EAGAIN && count != -Libc.EINTR)) {
      end();
      return false;
    }
    return count > 0;
  }

  private void widen() {
    if (!widened) {
      widened = true;
      shared.libc().fcntl(fd, SET_PIPE_SIZE, SPLICE_BYTES);
    }
  }

  private void scheduleFlush() {
    if (sink.held() > 0 && !holding) {
      holding = true;
      lineEnded = false;
      shared.timers().after(HOLD_MS, this::flushPartialLine);
    }
  }

  private void flushPartialLine() {
    holding = false;
    if (lineEnded) {
      scheduleFlush();
    } else if (!ended) {
      sink.flush(shared.buffer());
      changed.run();
    }
  }

  private void end() {
    ended = true;
    sink.end(shared.buffer());
    unwatch();
    close();
  }
}
