package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A small file that lists the history's sealed segments (read-only SQLite files), so that start-up
 * need not open them.
 *
 * @param sealed in ascending order of number
 * @param hiddenBeforeMs runs that ended before this time are expired, and hidden from reads
 */
record Catalog(List<Sealed> sealed, long hiddenBeforeMs) {
  static final String FILE = "catalog";
  private static final int MAGIC = 0x53424843;
  private static final int FORMAT = 1;

  Catalog {
    sealed = List.copyOf(sealed);
  }

  /** A segment's cutoff. Runs with deleted output stay hidden if the general one moves back. */
  long hiddenBeforeMs(long segment) {
    for (Sealed each : sealed) {
      if (each.number() == segment) {
        return Math.max(hiddenBeforeMs, each.reportedBeforeMs);
      }
    }
    return hiddenBeforeMs;
  }

  /**
   * A segment that is closed to writes.
   *
   * @param bytes the file's length
   * @param reportedBeforeMs runs that ended before this time were reported for output deletion
   * @param reportedRuns the number of those runs
   */
  record Sealed(SegmentInfo info, long bytes, long reportedBeforeMs, long reportedRuns) {
    long number() {
      return info.number();
    }

    long liveRuns() {
      return info.runs() - reportedRuns;
    }
  }

  /** Replaces the file; after a crash either the old or the new one is there, whole. */
  void write(Path dir) throws IOException {
    ByteWriter out = new ByteWriter(64 + sealed.size() * 256);
    out.i32(MAGIC).varint(FORMAT).zigzag(hiddenBeforeMs).varint(sealed.size());
    for (Sealed segment : sealed) {
      segment.info.write(out);
      out.varint(segment.bytes).zigzag(segment.reportedBeforeMs).varint(segment.reportedRuns);
    }
    out.i32(Disk.crc32(out.array(), out.size()));
    Disk.replace(dir.resolve(FILE), out.toByteArray());
  }

  /** Throws {@link MalformedException} if the file is damaged. */
  static Catalog read(Path dir) throws IOException {
    byte[] bytes = Files.readAllBytes(dir.resolve(FILE));
    ByteReader in = new ByteReader(bytes, 0, Math.max(0, bytes.length - 4));
    if (in.i32() != MAGIC || in.count(Integer.MAX_VALUE) != FORMAT) {
      throw new MalformedException("not a catalog of format " + FORMAT);
    }
    if (new ByteReader(bytes, bytes.length - 4, 4).i32() != Disk.crc32(bytes, bytes.length - 4)) {
      throw new MalformedException("a catalog with a wrong checksum");
    }
    long hiddenBeforeMs = in.zigzag();
    List<Sealed> sealed = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      SegmentInfo info = SegmentInfo.read(in);
      sealed.add(new Sealed(info, in.varint(), in.zigzag(), in.varint()));
    }
    return new Catalog(sealed, hiddenBeforeMs);
  }
}
