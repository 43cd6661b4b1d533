package dev.signalbox.server.raft.log.ratis;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the log's files before Ratis reads them. A torn tail from a crash was never
 * acknowledged, so it is truncated. Any other damage could hide an acknowledged entry, so it
 * prevents start-up. Ratis alone would reject some torn tails and overlook some damage.
 */
final class SegmentCheck {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentCheck.class);
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

  /**
   * What the log holds.
   *
   * @param first the index of its first entry, -1 if it has none
   * @param segments number of files
   * @param term of the last entry, 0 if there is none
   */
  record Extent(long first, long last, int segments, long term) {}

  /** What follows a segment: the next index, and the term of the last entry so far. */
  private record End(long next, long term) {}

  /** {@code end} is the index of the last entry, or -1 for the open segment. */
  private record Segment(Path file, long start, long end) {
    boolean open() {
      return end < 0;
    }
  }

  private SegmentCheck() {}

  /**
   * As {@link #check}, and finishes a purge that a crash interrupted. Only segments that an intact
   * snapshot covers are deleted.
   */
  static Extent recover(Path dir, Path snapshotDir) throws IOException {
    List<Segment> segments = Files.isDirectory(dir) ? segments(dir) : List.of();
    // Ratis purges old segments newest first, so an interrupted purge leaves a gap.
    for (int i = segments.size() - 1; i > 0; i--) {
      long previous = segments.get(i).start - 1;
      if (segments.get(i - 1).end < previous && SnapshotStore.covers(snapshotDir, previous)) {
        delete(dir, segments.subList(0, i));
        break;
      }
    }
    Extent extent = check(dir);
    // Ratis cannot append to a log that ends before a snapshot received from the leader.
    if (extent.segments > 0 && SnapshotStore.covers(snapshotDir, extent.last + 1)) {
      delete(dir, segments(dir));
      return check(dir);
    }
    return extent;
  }

  private static void delete(Path dir, List<Segment> segments) throws IOException {
    for (Segment segment : segments) {
      Files.delete(segment.file);
    }
    Disk.sync(dir);
    LOG.info("event=purge_completed segments={}", segments.size());
  }

  /** Throws if an entry that may have been acknowledged is gone. The directory may be missing. */
  static Extent check(Path dir) throws IOException {
    if (!Files.isDirectory(dir)) {
      return new Extent(-1, -1, 0, 0);
    }
    List<Segment> segments = segments(dir);
    End end = new End(segments.isEmpty() ? -1 : segments.getFirst().start, 0);
    for (int i = 0; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      boolean last = i == segments.size() - 1;
      if (segment.start != end.next) {
        throw damaged(segment, "begins at entry " + segment.start + " instead of " + end.next, 0);
      }
      if (segment.open() && !last) {
        throw damaged(segment, "was never finished but has successors", 0);
      }
      end = checkSegment(segment, end.term);
    }
    boolean empty = segments.isEmpty() || end.next == segments.getFirst().start;
    return new Extent(
        empty ? -1 : segments.getFirst().start,
        empty ? -1 : end.next - 1,
        segments.size(),
        end.term);
  }

  /** The files of the log, oldest first. */
  static List<Path> files(Path dir) throws IOException {
    return Files.isDirectory(dir) ? segments(dir).stream().map(Segment::file).toList() : List.of();
  }

  private static List<Segment> segments(Path dir) throws IOException {
    List<Segment> segments = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, "log_*")) {
      for (Path file : files) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
          continue;
        }
        segments.add(
            name.group(1) != null
                ? new Segment(file, Long.parseLong(name.group(1)), -1)
                : new Segment(file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
      }
    }
    segments.sort(Comparator.comparingLong(Segment::start));
    return segments;
  }

  private static End checkSegment(Segment segment, long termBefore) throws IOException {
    long next = segment.start;
    long term = termBefore;
    try (FileChannel channel = FileChannel.open(segment.file, StandardOpenOption.READ);
        Arena arena = Arena.ofConfined()) {
      if (channel.size() > Integer.MAX_VALUE) {
        throw damaged(segment, "is larger than the maximum segment size", 0);
      }
      ByteBuffer bytes = channel.map(MapMode.READ_ONLY, 0, channel.size(), arena).asByteBuffer();
      if (!SegmentRecord.hasHeader(bytes)) {
        return new End(checkHeaderless(segment, bytes), term);
      }
      int at = SegmentRecord.FILE_HEADER_BYTES;
      for (SegmentRecord record; (record = SegmentRecord.at(bytes, at)) != null; ) {
        if (record.index() != next) {
          throw damaged(segment, "has entry " + record.index() + " where " + next + " belongs", at);
        }
        next++;
        term = record.term();
        at = record.end();
      }
      if (!segment.open()) {
        if (next <= segment.end) {
          throw damaged(segment, "has no valid entry " + next, at);
        }
      } else if (!SegmentRecord.zeroFrom(bytes, at)) {
        checkTorn(segment, bytes, at, next);
        cut(segment, at, next);
      }
    }
    return new End(next, term);
  }

  /**
   * Accepts an open segment with a partial header or only zeros, as a crash during its creation
   * leaves. Ratis deletes such a file.
   */
  private static long checkHeaderless(Segment segment, ByteBuffer bytes) throws IOException {
    if (segment.open() && SegmentRecord.headerBegun(bytes)) {
      return segment.start;
    }
    throw damaged(segment, "has no header", 0);
  }

  /**
   * Distinguishes a torn write from corruption. The writes of one sync may reach the disk in any
   * order, so valid records may follow a torn one. But a record proposed after the bad one was
   * applied proves that the bad one was once intact.
   */
  private static void checkTorn(Segment segment, ByteBuffer bytes, int from, long torn)
      throws IOException {
    for (int at = from + 1; at < bytes.limit(); at++) {
      SegmentRecord later = SegmentRecord.at(bytes, at);
      if (later != null && later.appliedIndex(bytes, at) >= torn) {
        throw damaged(segment, "lost entry " + torn + ", but has entry " + later.index(), from);
      }
    }
  }

  private static void cut(Segment segment, int at, long next) throws IOException {
    try (FileChannel channel = FileChannel.open(segment.file, StandardOpenOption.WRITE)) {
      LOG.warn(
          "event=torn_tail_cut file={} position={} bytes={} next_index={}",
          segment.file,
          at,
          channel.size() - at,
          next);
      channel.truncate(at);
      channel.force(true);
    }
  }

  private static LogDamagedException damaged(Segment segment, String what, int position) {
    return new LogDamagedException(
        ErrorCode.LOG_DAMAGED,
        ("the log is damaged: %s %s (at byte %d). Restore the data"
                + " directory from a backup, or rebuild this server from another one")
            .formatted(segment.file, what, position));
  }
}
