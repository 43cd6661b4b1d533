package dev.signalbox.server.store.history;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.raft.search.RunRow;
import dev.signalbox.server.store.history.Catalog.Sealed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of read-only history segments. Each is a memory-mapped file beside its segment, and
 * is rebuilt if it is missing, damaged or stale. Earlier releases ignore these files.
 */
final class SealedIndexes {
  private static final Logger LOG = LoggerFactory.getLogger(SealedIndexes.class);
  private static final String SUFFIX = ".index";
  private static final int FORMAT = 1;

  private final Segments segments;
  private final LongFunction<List<RunRow>> rowsOfSegment;
  private final Map<Long, RunIndex> loaded = new ConcurrentHashMap<>();

  /** Building an index holds a whole segment's rows on the heap. Fair, so no query starves. */
  private final ReentrantLock loading = new ReentrantLock(true);

  SealedIndexes(Segments segments, LongFunction<List<RunRow>> rowsOfSegment) {
    this.segments = segments;
    this.rowsOfSegment = rowsOfSegment;
  }

  /** Loads or builds the index on first use. */
  RunIndex of(Sealed segment) {
    RunIndex index = loaded.get(segment.number());
    if (index != null) {
      return index;
    }
    loading.lock();
    try {
      index = loaded.get(segment.number());
      if (index == null) {
        index = map(segment).orElseGet(() -> build(segment));
        loaded.put(segment.number(), index);
      }
      return index;
    } finally {
      loading.unlock();
    }
  }

  /** The newest segment whose index is not loaded. */
  Optional<Sealed> missing() {
    return segments.view().catalog().sealed().reversed().stream()
        .filter(segment -> !loaded.containsKey(segment.number()))
        .findFirst();
  }

  /** Deletes the indexes of dropped segments, and what an interrupted build has left. */
  void deleteUnused() throws IOException {
    loading.lock();
    try {
      List<Sealed> sealed = segments.view().catalog().sealed();
      loaded.keySet().retainAll(sealed.stream().map(Sealed::number).collect(Collectors.toSet()));
      Set<Path> used = sealed.stream().map(this::file).collect(Collectors.toSet());
      for (Path path : Disk.list(segments.dir())) {
        if (path.getFileName().toString().contains(SUFFIX) && !used.contains(path)) {
          Files.deleteIfExists(path);
        }
      }
    } finally {
      loading.unlock();
    }
  }

  private Optional<RunIndex> map(Sealed segment) {
    byte[] header = header(segment);
    try (FileChannel channel = FileChannel.open(file(segment))) {
      // Verify a heap copy: reading through the mapping would make the whole file resident.
      byte[] bytes = Disk.read(channel, 0, (int) Math.min(channel.size(), 1 << 30));
      int end = bytes.length - Integer.BYTES;
      if (end < header.length
          || !Arrays.equals(bytes, 0, header.length, header, 0, header.length)
          || ByteBuffer.wrap(bytes).getInt(end) != Disk.crc32(bytes, end)
          || Files.size(segments.file(segment.number())) != segment.bytes()) {
        return Optional.empty();
      }
      return Optional.of(
          new RunIndex(
              channel.map(FileChannel.MapMode.READ_ONLY, header.length, end - header.length)));
    } catch (IOException e) {
      LOG.debug("event=history-index-not-read file={} reason=\"{}\"", file(segment), e.toString());
      return Optional.empty();
    }
  }

  private RunIndex build(Sealed segment) {
    List<RunRow> rows = rowsOfSegment.apply(segment.number());
    byte[] index = RunIndexEncoder.encode(rows);
    // Do not save the incomplete index of a damaged segment, which may be repaired later.
    if (rows.size() == segment.info().runs()) {
      byte[] header = header(segment);
      ByteBuffer out = ByteBuffer.allocate(header.length + index.length + Integer.BYTES);
      out.put(header).put(index).putInt(Disk.crc32(out.array(), out.position()));
      try {
        Disk.replace(file(segment), out.array());
      } catch (IOException e) {
        LOG.warn("event=history-index-not-written file={} reason=\"{}\"", file(segment), e + "");
      }
    }
    return map(segment).orElseGet(() -> new RunIndex(ByteBuffer.wrap(index)));
  }

  /** Describes the whole segment, because a restored data directory can reuse its number. */
  private static byte[] header(Sealed segment) {
    ByteWriter out = new ByteWriter(256).varint(FORMAT).varint(segment.bytes());
    segment.info().write(out);
    return out.toByteArray();
  }

  private Path file(Sealed segment) {
    Path data = segments.file(segment.number());
    return data.resolveSibling(data.getFileName() + SUFFIX);
  }
}
