package dev.signalbox.server.store.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.LogWindow;
import dev.signalbox.api.v1.LogWindow.Line;
import dev.signalbox.api.v1.ReadLogRequest;
import dev.signalbox.api.v1.Stream;
import dev.signalbox.server.store.output.LineSplitter.Ending;
import dev.signalbox.server.store.output.LineSplitter.Piece;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Answers one ReadLog request. An output file can only be parsed forwards, so reading backwards
 * scans one byte range at a time, starting with the last range.
 */
final class LogWindows {
  private static final int DEFAULT_LINES = 200;
  private static final int WINDOW_BYTES_MAX = 1024 * 1024;

  /** The approximate size of a line in a response, excluding its text. */
  private static final int LINE_OVERHEAD_BYTES = 32;

  private static final int FIRST_RANGE_BYTES = 8 * 1024;
  private static final int RANGE_GROWTH = 4;
  private static final int RANGE_BYTES_MAX = 2 * 1024 * 1024;
  private static final int SLOW_RANGE_BYTES_MAX = 32 * 1024;

  private final IndexedOutput output;
  private final ReadLogRequest request;
  private final LineSearch search;
  private final Set<Track> tracks;
  private final BooleanSupplier outOfTime;
  private final int limit;

  /** Takes a validated request, and checks {@code outOfTime} after each range. */
  LogWindows(IndexedOutput output, ReadLogRequest request, BooleanSupplier outOfTime) {
    this.output = output;
    this.request = request;
    this.search = new LineSearch(request);
    this.outOfTime = outOfTime;
    this.limit = request.getLimit() == 0 ? DEFAULT_LINES : request.getLimit();
    this.tracks =
        switch (request.getStream()) {
          case STDOUT -> EnumSet.of(Track.STDOUT, Track.NOTICE);
          case STDERR -> EnumSet.of(Track.STDERR, Track.NOTICE);
          default -> EnumSet.of(Track.STDOUT, Track.STDERR, Track.NOTICE);
        };
  }

  /** All wanted lines with positions from start up to, but not including, end. */
  private record Window(Collection<Found> lines, long start, long end) {}

  private record Found(Piece piece, int bytes) {}

  /** Reads the requested lines. A non-empty {@code pendingNotice} follows the unfinished ones. */
  LogWindow.Builder read(String pendingNotice) throws IOException {
    boolean forwards = !request.getFrom().isEmpty();
    long before =
        request.getBefore().isEmpty() ? output.limit() : Positions.offset(request.getBefore());
    Window window =
        forwards
            ? forwards(Positions.offset(request.getFrom()))
            : backwards(Math.min(before, output.limit()), limit);
    LogWindow.Builder response = LogWindow.newBuilder().setSizeBytes(output.size());
    window.lines().forEach(found -> response.addLines(line(found.piece())));
    if (window.start() > 0 && !(forwards && isFirst(window))) {
      response.setPrevious(Positions.of(window.start()));
    }
    boolean atEnd = output.end().last(tracks) < window.end();
    int pendingHash = atEnd ? addPending(response, pendingNotice) : 0;
    long next = atEnd ? Math.max(window.end(), output.limit()) : window.end();
    double stop = forwards ? next : window.start();
    return response
        .setAtEnd(atEnd)
        .setNext(Positions.of(next, pendingHash))
        .setProgress(output.limit() == 0 ? (forwards ? 1 : 0) : Math.min(1, stop / output.limit()));
  }

  /** Whether lines that were read forwards start with the log's first line. */
  private boolean isFirst(Window window) throws IOException {
    return search.isEmpty()
        && window.lines().stream().limit(1).anyMatch(found -> found.piece().number() <= 1)
        && backwards(window.start(), 1).lines().isEmpty();
  }

  /** Adds unfinished lines. Returns their hash (0 for none), so that pollers detect changes. */
  private int addPending(LogWindow.Builder response, String notice) {
    for (Track stream : List.of(Track.STDOUT, Track.STDERR)) {
      Slice text = output.end().openText(stream);
      if (text.length() > 0 && tracks.contains(stream) && search.matches(text)) {
        response.addPending(
            line(new Piece(
                    0, stream, text, 0, Ending.UNTERMINATED, output.end().openTimeMs(stream)))
                .clearPosition());
      }
    }
    if (!notice.isEmpty()) {
      response.addPending(Line.newBuilder().setNotice(true).setText(notice));
    }
    List<String> texts = response.getPendingList().stream().map(Line::getText).toList();
    return texts.isEmpty() ? 0 : texts.hashCode() << 1 | 1;
  }

  private Window forwards(long from) throws IOException {
    Collector lines = new Collector(true, limit, WINDOW_BYTES_MAX);
    long at = output.skipForwards(from, tracks);
    for (int range = FIRST_RANGE_BYTES; at < output.limit(); range = grow(range)) {
      long end = Math.min(output.limit(), at + range);
      lines.collect(at, end);
      if (lines.full) {
        return new Window(lines.found, from, lines.found.getLast().piece().position() + 1);
      }
      at = output.skipForwards(end, tracks);
      if (mustStop(lines.found)) {
        break;
      }
    }
    return new Window(lines.found, from, at);
  }

  private Window backwards(long before, int count) throws IOException {
    Deque<Found> lines = new ArrayDeque<>();
    int bytesLeft = WINDOW_BYTES_MAX;
    long at = output.skipBackwards(before, tracks);
    for (int range = FIRST_RANGE_BYTES; at > 0; range = grow(range)) {
      long start = Math.max(0, at - range);
      Collector older = new Collector(false, count - lines.size(), bytesLeft);
      older.collect(start, at);
      older.found.reversed().forEach(lines::addFirst);
      bytesLeft -= older.bytes;
      if (older.full) {
        return new Window(lines, lines.getFirst().piece().position(), before);
      }
      at = start == 0 ? 0 : output.skipBackwards(start, tracks);
      // Unlike a search, a plain read looks for one more line, to show if earlier ones exist.
      if ((lines.size() == count && !search.isEmpty()) || mustStop(lines)) {
        break;
      }
    }
    return new Window(lines, at, before);
  }

  private int grow(int range) {
    return Math.min(range * RANGE_GROWTH, search.isSlow() ? SLOW_RANGE_BYTES_MAX : RANGE_BYTES_MAX);
  }

  /** Whether time is up. Only a search may stop before it has found a line. */
  private boolean mustStop(Collection<Found> lines) {
    return outOfTime.getAsBoolean() && !(search.isEmpty() && lines.isEmpty());
  }

  private static Line.Builder line(Piece piece) {
    Slice text = piece.text();
    ByteString bytes = ByteString.copyFrom(text.bytes(), text.from(), text.length());
    Line.Builder line =
        Line.newBuilder()
            .setPosition(Positions.of(piece.position()))
            .setText(bytes.toStringUtf8())
            .setNumber(piece.number())
            .setContinues(piece.ending() == Ending.CONTINUES)
            .setUnterminated(piece.ending() == Ending.UNTERMINATED);
    if (piece.timeMs() != 0) {
      line.setTime(Timestamps.fromMillis(piece.timeMs()));
    }
    if (!bytes.isValidUtf8()) {
      line.setRaw(bytes);
    }
    return piece.track() == Track.NOTICE
        ? line.setNotice(true)
        : line.setStream(piece.track() == Track.STDOUT ? Stream.STDOUT : Stream.STDERR);
  }

  /** Collects the first or the last matching lines, up to a count and a byte limit. */
  private final class Collector implements LineSplitter.Sink {
    private final Deque<Found> found = new ArrayDeque<>();
    private final boolean first;
    private final int countMax;
    private final int bytesMax;
    private int bytes;
    private boolean full;
    private long start;
    private long end;

    Collector(boolean first, int countMax, int bytesMax) {
      this.first = first;
      this.countMax = countMax;
      this.bytesMax = bytesMax;
    }

    void collect(long from, long to) throws IOException {
      start = from;
      end = to;
      output.scan(this, to);
    }

    @Override
    public long start() {
      return start;
    }

    @Override
    public boolean mayWant(Track track, Slice lines) {
      return tracks.contains(track) && search.mayMatch(lines);
    }

    @Override
    public boolean accept(Piece piece) {
      if (piece.position() >= end) {
        return false;
      }
      // A final notice says that part of the log is missing, so no filter may hide it.
      boolean reportsLoss =
          piece.position() >= output.end().offset() && piece.track() == Track.NOTICE;
      if (!reportsLoss && !(tracks.contains(piece.track()) && search.matches(piece.text()))) {
        return true;
      }
      Found line = copy(piece);
      if (first && bytes + line.bytes() > bytesMax) {
        full = true;
        return false;
      }
      found.addLast(line);
      bytes += line.bytes();
      while (found.size() > countMax || bytes > bytesMax) {
        bytes -= found.removeFirst().bytes();
        full = true;
      }
      full |= first && found.size() == countMax;
      return !(first && full);
    }

    private static Found copy(Piece piece) {
      // Truncate long notices. Log lines are already split at this limit.
      Slice whole = piece.text();
      int end = whole.from() + Math.min(whole.length(), LineSplitter.PIECE_BYTES_MAX);
      byte[] text = whole.range(whole.from(), end).copy();
      // Invalid UTF-8 costs up to 4x: each byte is sent raw and as a 3-byte replacement.
      int bytes = text.length * (UnsafeByteOperations.unsafeWrap(text).isValidUtf8() ? 1 : 4);
      return new Found(
          new Piece(
              piece.position(),
              piece.track(),
              Slice.of(text),
              piece.number(),
              piece.ending(),
              piece.timeMs()),
          bytes + LINE_OVERHEAD_BYTES);
    }
  }
}
