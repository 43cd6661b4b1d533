package dev.signalbox.worker.supervisor;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.posix.Libc;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * The supervisor's write-ahead log for crash recovery. It is not synced, because the file survives
 * a process crash, and {@link SupervisorDirectory#incarnation} detects a reboot. When the disk is
 * full, entries and their callbacks wait in order.
 *
 * <p>An entry has a length (4 bytes), a CRC-32 of the rest (4 bytes), a kind and fields. The format
 * is compatible in both directions: new fields are appended as {@code TaggedFields}, and unknown
 * kinds are skipped.
 */
final class Journal {
  sealed interface Entry {
    /** Identifies the machine boot and directory in which the following entries were written. */
    record Boot(String incarnation) implements Entry {}

    /** An attempt is about to start. */
    record Intent(AttemptKey key, String marker, String output) implements Entry {}

    /** The attempt's main process has started. */
    record Spawned(AttemptKey key, int pid, long startTicks, long startedMs) implements Entry {}

    /** An orphan process without an attempt id was attributed to the attempt by elimination. */
    record Stray(AttemptKey key, int pid, long startTicks) implements Entry {}

    record Finished(AttemptKey key, Message.Ended ended, long outputBytes) implements Entry {}

    /** The client no longer needs the attempt. */
    record Forgotten(AttemptKey key) implements Entry {}
  }

  private record Waiting(byte[] bytes, Runnable then) {}

  private static final int HEADER_BYTES = 8;
  private static final int ENTRY_BYTES_MAX = 1024 * 1024;
  private static final long REWRITE_BYTES = 256 * 1024;

  private final Libc libc;
  private final Path file;
  private final MemorySegment buffer;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final ByteWriter writer = new ByteWriter(512);
  private int fd;
  private long length;
  private long rewriteAt = REWRITE_BYTES;

  Journal(Arena arena, Path file) throws IOException {
    this.libc = new Libc(arena);
    this.file = file;
    buffer = arena.allocate(ENTRY_BYTES_MAX);
    fd = open(file);
  }

  /** The parsed journal. {@code length} excludes an incomplete last entry. */
  record Content(List<Entry> entries, int length) {}

  /** Reads the journal, and truncates an incomplete last entry. */
  List<Entry> replay() throws IOException {
    Content content = read(file);
    length = content.length();
    libc.ftruncate(fd, length);
    return content.entries();
  }

  static Content read(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    List<Entry> entries = new ArrayList<>();
    int at = 0;
    while (bytes.length - at >= HEADER_BYTES) {
      ByteReader in = new ByteReader(bytes, at, HEADER_BYTES);
      int count = in.i32();
      int sum = in.i32();
      if (count < 1
          || count > bytes.length - at - HEADER_BYTES
          || sum != checksum(bytes, at + HEADER_BYTES, count)) {
        break;
      }
      try {
        Entry entry = read(new ByteReader(bytes, at + HEADER_BYTES, count));
        if (entry != null) {
          entries.add(entry);
        }
      } catch (MalformedException | IllegalArgumentException e) {
        System.err.println("task supervisor: skipping an unreadable journal entry: " + e);
      }
      at += HEADER_BYTES + count;
    }
    return new Content(entries, at);
  }

  /** {@code then} runs once the entry is written: immediately, unless the disk is full. */
  void append(Entry entry, Runnable then) {
    writer.clear();
    encode(entry, writer);
    if (waiting.isEmpty() && write(writer.array(), writer.size())) {
      then.run();
    } else {
      waiting.add(new Waiting(writer.toByteArray(), then));
    }
  }

  /** Whether the disk is full. */
  boolean blocked() {
    return !waiting.isEmpty();
  }

  void retry() {
    while (!waiting.isEmpty() && write(waiting.peek().bytes(), waiting.peek().bytes().length)) {
      waiting.remove().then().run();
    }
  }

  /** Whether the journal is long enough to need compaction. */
  boolean isLong() {
    return length > rewriteAt && waiting.isEmpty();
  }

  /** Compacts the journal to the given entries. On failure, the old journal is kept. */
  void rewrite(List<Entry> entries) {
    Path next = file.resolveSibling(file.getFileName() + ".next");
    ByteWriter all = new ByteWriter(1024);
    entries.forEach(entry -> encode(entry, all));
    try {
      Files.write(next, all.toByteArray());
      // Open the new file before closing the old one, because descriptors may be exhausted.
      int opened = open(next);
      try {
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        libc.close(opened);
        throw e;
      }
      libc.close(fd);
      fd = opened;
      length = all.size();
    } catch (IOException e) {
      System.err.println("task supervisor: cannot compact the journal: " + e);
    }
    rewriteAt = Math.max(REWRITE_BYTES, length * 2);
  }

  private int open(Path path) throws IOException {
    int opened = libc.open(path.toString(), Libc.O_RDWR | Libc.O_CREAT | Libc.O_CLOEXEC, 0600);
    if (opened < 0) {
      throw new IOException(path + " cannot be opened, errno " + -opened);
    }
    return opened;
  }

  private boolean write(byte[] bytes, int count) {
    MemorySegment.copy(bytes, 0, buffer, JAVA_BYTE, 0, count);
    // A partial write fails its checksum, and the next try overwrites it.
    if (libc.pwrite(fd, buffer, count, length) != count) {
      return false;
    }
    length += count;
    return true;
  }

  private static void encode(Entry entry, ByteWriter out) {
    int start = out.size();
    out.i32(0).i32(0);
    switch (entry) {
      case Entry.Boot boot -> out.u8(1).string(boot.incarnation());
      case Entry.Intent intent ->
          Message.writeKey(intent.key(), out.u8(2)).string(intent.marker()).string(intent.output());
      case Entry.Spawned spawned ->
          Message.writeKey(spawned.key(), out.u8(3))
              .varint(spawned.pid())
              .varint(spawned.startTicks())
              .varint(spawned.startedMs());
      case Entry.Finished finished -> {
        Message.writeKey(finished.key(), out.u8(4));
        Message.writeOutcome(finished.ended().outcome(), out);
        out.varint(finished.ended().endedMs()).varint(finished.outputBytes());
        finished.ended().writeUsage(out);
      }
      case Entry.Forgotten forgotten -> Message.writeKey(forgotten.key(), out.u8(5));
      case Entry.Stray stray ->
          Message.writeKey(stray.key(), out.u8(6)).varint(stray.pid()).varint(stray.startTicks());
    }
    int count = out.size() - start - HEADER_BYTES;
    out.putI32(start, count);
    out.putI32(start + 4, checksum(out.array(), start + HEADER_BYTES, count));
  }

  /** Decodes an entry; null for a kind that a later version added. */
  private static @Nullable Entry read(ByteReader in) {
    return switch (in.u8()) {
      case 1 -> new Entry.Boot(in.string());
      case 2 -> new Entry.Intent(Message.readKey(in), in.string(), in.string());
      case 3 ->
          new Entry.Spawned(
              Message.readKey(in), in.count(Integer.MAX_VALUE), in.varint(), in.varint());
      case 4 -> readFinished(in);
      case 5 -> new Entry.Forgotten(Message.readKey(in));
      case 6 -> new Entry.Stray(Message.readKey(in), in.count(Integer.MAX_VALUE), in.varint());
      default -> null;
    };
  }

  private static Entry readFinished(ByteReader in) {
    AttemptKey key = Message.readKey(in);
    var ended = new Message.Ended(Message.readOutcome(in), in.varint());
    long outputBytes = in.varint();
    return new Entry.Finished(key, ended.withUsage(in), outputBytes);
  }

  private static int checksum(byte[] bytes, int from, int count) {
    CRC32 crc = new CRC32();
    crc.update(bytes, from, count);
    return (int) crc.getValue();
  }
}
