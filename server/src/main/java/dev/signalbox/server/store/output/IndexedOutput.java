package dev.signalbox.server.store.output;

import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.platform.disk.ReadableFile;
import java.io.IOException;
import java.util.Set;
import java.util.function.Predicate;

/** A fully indexed snapshot of an output, readable from any position. Used by one thread. */
final class IndexedOutput {
  /** The minimum distance between two checkpoints, which always lie at frame boundaries. */
  static final int STRIDE_BYTES = 128 * 1024;

  private static final int READ_AHEAD_BYTES = 16 * 1024;
  private static final int NEAR_END_CHECKPOINTS = 32;

  private final FrameCursor.Source source;
  private final Checkpoints checkpoints;
  private final long size;
  private final long unindexedBytes;

  /** The line splitter's state at the end of the output. */
  private final LineSplitter end;

  private String finalNotice;
  private boolean finished;

  /** Adds missing checkpoints. Over {@code countedBytesMax} unindexed, lines get no numbers. */
  IndexedOutput(ReadableFile frames, Checkpoints checkpoints, long countedBytesMax)
      throws IOException {
    this.source = frames::fill;
    this.checkpoints = checkpoints;
    this.end = checkpoints.resume(checkpoints.count() - 1);
    this.size = frames.size();
    FrameCursor cursor = cursor(end);
    long checkpoint = end.offset();
    this.unindexedBytes = size - checkpoint;
    boolean skim = unindexedBytes > countedBytesMax;
    while (cursor.next() && (skim ? end.skim(cursor) : end.apply(cursor, LineSplitter.Sink.NONE))) {
      if (end.offset() - checkpoint >= STRIDE_BYTES) {
        checkpoints.add(end);
        checkpoint = end.offset();
        if (checkpoints.count() % (skim ? 4096 : 64) == 0) {
          letOthersRun();
        }
      }
    }
    finalNotice = cursor.damage();
    if (!finalNotice.isEmpty()) {
      finish(finalNotice);
    }
  }

  // Yield explicitly, because file reads never unmount a virtual thread.
  @SuppressWarnings("ThreadPriorityCheck")
  static void letOthersRun() {
    Thread.yield();
  }

  /** Marks the end of the output, which completes any unfinished lines. */
  void finish(String notice) {
    if (!finished) {
      finished = true;
      finalNotice = notice;
      end.finish(notice, LineSplitter.Sink.NONE);
    }
  }

  /** The reason why the output is truncated, or "" if it is not. */
  String finalNotice() {
    return finalNotice;
  }

  long size() {
    return size;
  }

  /** How much of the output came after the last saved checkpoint. */
  long unindexedBytes() {
    return unindexedBytes;
  }

  /** The counters and unfinished lines at the end of the output. */
  LineSplitter end() {
    return end;
  }

  /** An exclusive upper bound for all line positions. */
  long limit() {
    return end.offset() + (finished ? FrameCodec.HEADER_BYTES : 0);
  }

  /** Passes lines to the sink, from {@code sink.start()} to at least {@code until}. */
  void scan(LineSplitter.Sink sink, long until) throws IOException {
    LineSplitter state = resumeBefore(sink.start());
    FrameCursor cursor = cursor(state);
    while (state.offset() < Math.min(until, end.offset()) && cursor.next()) {
      if (!state.apply(cursor, sink)) {
        return;
      }
    }
    if (finished && until > end.offset()) {
      state.finish(finalNotice, sink);
    }
  }

  /** The state at the last checkpoint that is not after the position. */
  LineSplitter resumeBefore(long position) throws IOException {
    return checkpoints.resume(first(state -> state.offset() > position) - 1);
  }

  FrameCursor cursor(LineSplitter state) {
    return new FrameCursor(source, state.offset(), size, READ_AHEAD_BYTES);
  }

  /** Advances a position past ranges that have no items of the given kinds, such as stderr. */
  long skipForwards(long position, Set<Track> tracks) throws IOException {
    if (end.last(tracks) < position) {
      return Math.max(position, limit());
    }
    int number = first(state -> state.last(tracks) >= position);
    return Math.max(position, checkpoints.counters(number - 1).offset());
  }

  /** Moves an exclusive end position back past ranges that have no items of the given kinds. */
  long skipBackwards(long position, Set<Track> tracks) throws IOException {
    int number = first(state -> state.offset() >= position);
    LineSplitter after = number < checkpoints.count() ? checkpoints.counters(number) : end;
    return Math.min(position, after.last(tracks) + 1);
  }

  /** Binary search from checkpoint 1 for the first match; returns the checkpoint count if none. */
  private int first(Predicate<LineSplitter> test) throws IOException {
    int low = 1;
    int high = checkpoints.count();
    // Probe near the end first: most readers want it, and each probe may cost a bucket request.
    int nearEnd = high - NEAR_END_CHECKPOINTS;
    if (nearEnd > low && !test.test(checkpoints.counters(nearEnd))) {
      low = nearEnd + 1;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(checkpoints.counters(middle))) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
