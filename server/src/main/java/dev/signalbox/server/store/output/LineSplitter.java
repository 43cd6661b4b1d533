package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * Splits an output file's frames (records) into lines, and counts lines and rows. Long lines are
 * split into pieces. The state can be saved and resumed at any frame boundary.
 *
 * <p>Lines are ordered by position: the file offset of the line feed, or of the first byte that
 * does not fit into a piece. So interleaved stdout and stderr do not break lines, and new lines
 * always sort after existing ones. A notice or the end of the output completes unfinished lines,
 * which get positions within a frame header.
 */
final class LineSplitter {
  static final int PIECE_BYTES_MAX = 16 * 1024;

  /** The size of the counters, as {@link #writeCounters} writes them. */
  static final int COUNTER_BYTES = 9 * Long.BYTES;

  private static final List<Track> STREAMS = List.of(Track.STDOUT, Track.STDERR);
  private static final int CONTINUATION_BYTES_MAX = 3;

  enum Ending {
    LINE_FEED,
    CONTINUES,
    UNTERMINATED
  }

  /** A line, a piece of a long line, or a notice. The text is valid only during the callback. */
  record Piece(long position, Track track, Slice text, long number, Ending ending, long timeMs) {}

  interface Sink {
    Sink NONE =
        new Sink() {
          @Override
          public long start() {
            return Long.MAX_VALUE;
          }

          @Override
          public boolean mayWant(Track track, Slice lines) {
            return false;
          }

          @Override
          public boolean accept(Piece piece) {
            return true;
          }
        };

    /** Lines before this position are only counted. */
    long start();

    /** If false, these lines are only counted. */
    boolean mayWant(Track track, Slice lines);

    /** Returns false to stop the scan. The splitter's state is then undefined. */
    boolean accept(Piece piece);
  }

  private long offset;

  /** The line count. Negative after {@link #skim} has made it unknown. */
  private long lines;

  private long rows;

  /** The position of the last item of each {@link Track}, or -1. */
  private final long[] last = {-1, -1, -1, -1};

  /** For stdout and stderr, the line number of the long line in progress, or 0. */
  private final long[] openNumber = new long[2];

  /** For stdout and stderr, the bytes of the unfinished line that were not emitted yet. */
  private final ByteWriter[] open = {new ByteWriter(0), new ByteWriter(0)};

  /** For stdout and stderr, the last write's timestamp, or 0. Not saved in checkpoints. */
  private final long[] timeMs = new long[2];

  LineSplitter() {}

  /** Restores the counters written by {@link #writeCounters}, without unfinished lines. */
  LineSplitter(ByteBuffer counters) {
    offset = counters.getLong();
    lines = counters.getLong();
    rows = counters.getLong();
    Arrays.setAll(last, _ -> counters.getLong());
    Arrays.setAll(openNumber, _ -> counters.getLong());
  }

  void writeCounters(ByteBuffer out) {
    out.putLong(offset).putLong(lines).putLong(rows);
    for (long position : last) {
      out.putLong(position);
    }
    out.putLong(openNumber[0]).putLong(openNumber[1]);
  }

  /** The file offset up to which the output has been processed. */
  long offset() {
    return offset;
  }

  long rows() {
    return rows;
  }

  /** The position of the last item of any of the given kinds, or -1. */
  long last(Set<Track> tracks) {
    long position = -1;
    for (Track track : tracks) {
      position = Math.max(position, last[track.ordinal()]);
    }
    return position;
  }

  /** The text of a stream that has no line feed yet. */
  Slice openText(Track stream) {
    ByteWriter text = open[stream.ordinal()];
    return new Slice(text.array(), 0, text.size());
  }

  /** When the stream's unfinished line last grew; 0 if that is unknown. */
  long openTimeMs(Track stream) {
    return timeMs[stream.ordinal()];
  }

  void appendOpenText(Track stream, Slice text) {
    open[stream.ordinal()].raw(text.bytes(), text.from(), text.length());
  }

  /** Processes the cursor's record. Returns false if it is corrupt, or the sink stops the scan. */
  boolean apply(FrameCursor frame, Sink sink) throws IOException {
    boolean more = true;
    try {
      switch (frame.kind()) {
        case FrameCodec.KIND_STDOUT -> more = log(Track.STDOUT, frame, sink);
        case FrameCodec.KIND_STDERR -> more = log(Track.STDERR, frame, sink);
        case FrameCodec.KIND_NOTICE -> more = finish(((Frame.Notice) frame.frame()).text(), sink);
        case FrameCodec.KIND_ROWS -> rows += FrameCodec.countRows(frame.bodyStart());
        case FrameCodec.KIND_ROW_PIECE -> rows += frame.bodyStart().varint() == 0 ? 1 : 0;
        default -> last[Track.STATEMENT.ordinal()] = frame.offset();
      }
    } catch (MalformedException e) {
      return frame.damaged(String.valueOf(e.getMessage()));
    }
    offset = frame.end();
    return more;
  }

  /**
   * A faster {@link #apply} that has no sink and does not count lines. If a log frame ends with a
   * line feed, as most do, the rest of its body is not read.
   */
  boolean skim(FrameCursor frame) throws IOException {
    boolean stdout = frame.kind() == FrameCodec.KIND_STDOUT;
    if (!(stdout || frame.kind() == FrameCodec.KIND_STDERR) || frame.lastByte() != '\n') {
      return apply(frame, Sink.NONE);
    }
    int stream = (stdout ? Track.STDOUT : Track.STDERR).ordinal();
    open[stream].clear();
    openNumber[stream] = 0;
    last[stream] = frame.end() - 1;
    lines = Long.MIN_VALUE;
    offset = frame.end();
    return true;
  }

  /**
   * Emits the unfinished lines, then the notice unless it is empty. They get positions in the
   * header bytes at {@link #offset}, where no other line can end.
   */
  boolean finish(String notice, Sink sink) {
    for (Track stream : STREAMS) {
      Slice text = openText(stream);
      open[stream.ordinal()].clear();
      if (text.length() > 0
          && !emit(stream, offset + stream.ordinal(), text, Ending.UNTERMINATED, sink)) {
        return false;
      }
    }
    if (notice.isEmpty()) {
      return true;
    }
    long position = offset + FrameCodec.HEADER_BYTES - 1;
    last[Track.NOTICE.ordinal()] = position;
    Slice text = Slice.of(notice.getBytes(StandardCharsets.UTF_8));
    return position < sink.start()
        || sink.accept(new Piece(position, Track.NOTICE, text, 0, Ending.LINE_FEED, 0));
  }

  private boolean log(Track stream, FrameCursor frame, Sink sink) throws IOException {
    timeMs[stream.ordinal()] = frame.timeMs();
    Slice body = frame.body();
    long end = frame.end();
    long base = end - body.to();
    int firstWanted =
        sink.start() < end && sink.mayWant(stream, body)
            ? Math.clamp(sink.start() - base, body.from(), body.to())
            : body.to();
    for (int at = body.from(); at < body.to(); ) {
      int lineFeed = body.nextLineFeed(at);
      if (!line(stream, body.range(at, lineFeed), base, lineFeed < body.to(), sink)) {
        return false;
      }
      // Count unwanted lines in bulk, except the first, which may continue an earlier frame's.
      boolean skip = at == body.from() && lineFeed < firstWanted;
      at = skip ? count(stream, body.range(lineFeed + 1, firstWanted), base) : lineFeed + 1;
    }
    return true;
  }

  /** Counts the whole lines of the text, and returns the index after them. */
  private int count(Track stream, Slice text, long base) {
    int lineFeed = text.lastLineFeed();
    if (lineFeed >= text.from()) {
      lines += text.countLineFeeds();
      last[stream.ordinal()] = base + lineFeed;
    }
    return lineFeed + 1;
  }

  /**
   * Appends text to the stream's current line, and emits what is complete.
   *
   * @param text has no line feed
   * @param base the file offset of index 0 of the text's array
   * @param ends whether a line feed follows the text
   */
  private boolean line(Track stream, Slice text, long base, boolean ends, Sink sink) {
    ByteWriter held = open[stream.ordinal()];
    if (ends && held.size() == 0 && text.length() <= PIECE_BYTES_MAX) {
      return emit(stream, base + text.to(), text, Ending.LINE_FEED, sink);
    }
    int at = text.from();
    while (held.size() + text.to() - at > PIECE_BYTES_MAX) {
      int count = PIECE_BYTES_MAX + 1 - held.size();
      held.raw(text.bytes(), at, count);
      at += count;
      Slice all = openText(stream);
      int cut = characterBoundary(all.bytes());
      if (!emit(stream, base + at - 1, all.range(0, cut), Ending.CONTINUES, sink)) {
        return false;
      }
      byte[] rest = all.range(cut, all.to()).copy();
      held.clear();
      held.raw(rest, 0, rest.length);
    }
    held.raw(text.bytes(), at, text.to() - at);
    if (!ends) {
      return true;
    }
    Slice whole = openText(stream);
    held.clear();
    return emit(stream, base + text.to(), whole, Ending.LINE_FEED, sink);
  }

  /** The length of the longest piece that does not cut a UTF-8 character. */
  private static int characterBoundary(byte[] bytes) {
    for (int cut = PIECE_BYTES_MAX; cut >= PIECE_BYTES_MAX - CONTINUATION_BYTES_MAX; cut--) {
      if ((bytes[cut] & 0xc0) != 0x80) {
        return cut;
      }
    }
    return PIECE_BYTES_MAX;
  }

  private boolean emit(Track stream, long position, Slice text, Ending ending, Sink sink) {
    int index = stream.ordinal();
    long number = openNumber[index] != 0 ? openNumber[index] : ++lines;
    openNumber[index] = ending == Ending.CONTINUES ? number : 0;
    last[index] = position;
    return position < sink.start()
        || sink.accept(
            new Piece(position, stream, text, Math.max(0, number), ending, timeMs[index]));
  }
}
