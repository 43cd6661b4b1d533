package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.worker.posix.Libc;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;

/**
 * An attempt's output file, a sequence of length-prefixed records (frames). It exceeds its limit
 * only by two truncation notices. If the disk is full, data is buffered, {@link #blocked()} pauses
 * the pipes, and {@link #retry()} resumes writing.
 */
public final class OutputFile {
  private static final ValueLayout.OfInt LENGTH =
      JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private static final ValueLayout.OfLong TIME =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  /**
   * Timestamps added to a SQL process's log use at most 1/256 of the output limit. That process
   * tracks the limit itself, and leaves room for them.
   */
  private static final int PART_FOR_ADDED_TIMES = 256;

  private final Libc libc;
  private final MemorySegment copy;
  private final String path;
  private final long bytesMax;
  private LongSupplier clockMs = () -> 0;
  private long addedTimeBytes;
  private int fd = -1;
  private long accepted;
  private long written;
  private long whole;
  private long dropped;
  private boolean cut;
  private ByteWriter waiting = new ByteWriter(0);
  private int waitingFrom;
  private final LastError lastError = new LastError();

  /** Creates the writer. {@code copy} is a native scratch buffer for writing heap data. */
  public OutputFile(Libc libc, MemorySegment copy, String path, long bytesMax) {
    this.libc = libc;
    this.copy = copy;
    this.path = path;
    this.bytesMax = bytesMax;
  }

  /**
   * Continues an existing file whose complete records end at {@code length}, and which is {@code
   * full} if it was truncated at its limit. Must be called before any other method.
   */
  void resume(long length, boolean full) {
    fd = Math.max(-1, libc.open(path, Libc.O_WRONLY | Libc.O_CLOEXEC, 0));
    accepted = length;
    written = length;
    whole = length;
    cut = full;
  }

  /** Adds a timestamp to each later log record. Timestamps count toward the size limit. */
  public void recordTimes(LongSupplier wallClockMs) {
    clockMs = wallClockMs;
  }

  /** Includes previously written stderr bytes in {@link #lastError()}. */
  void seen(MemorySegment bytes, long at, int count) {
    lastError.add(bytes, at, count);
  }

  /** Returns the file's length, excluding an incomplete last record. */
  public long length() {
    return whole;
  }

  /** Whether the limit is reached: whatever comes now is dropped. */
  boolean cut() {
    return cut;
  }

  /** Whether data is waiting for disk space. Callers must not append more meanwhile. */
  public boolean blocked() {
    return waiting.size() > 0;
  }

  /** Returns the last error on stderr; empty if there is none or the output was truncated. */
  public String lastError() {
    return cut ? "" : lastError.line();
  }

  /** The open file, or -1 if nothing was written. */
  public int fd() {
    return fd;
  }

  /** Appends log bytes as one record. Overwrites the buffer before {@code at} with the header. */
  void appendLog(int kind, MemorySegment buffer, long at, int count) {
    if (kind == FrameCodec.KIND_STDERR) {
      lastError.add(buffer, at, count);
    }
    long timeMs = clockMs.getAsLong();
    int header = FrameCodec.HEADER_BYTES + (timeMs == 0 ? 0 : FrameCodec.TIME_BYTES);
    long room = bytesMax - accepted - header;
    int fits = cut ? 0 : Math.clamp(room, 0, count);
    if (fits > 0 && at < header) {
      // After a maximum-length partial line, there is no room for a header with a timestamp.
      StreamKind stream = kind == FrameCodec.KIND_STDOUT ? StreamKind.STDOUT : StreamKind.STDERR;
      byte[] frame =
          FrameCodec.toBytes(
              new Frame.Log(stream, buffer.asSlice(at, fits).toArray(JAVA_BYTE), timeMs));
      append(frame, 0, frame.length);
    } else if (fits > 0) {
      long start = at - header;
      buffer.set(LENGTH, start, fits + header - 4);
      buffer.set(JAVA_BYTE, start + 4, (byte) (timeMs == 0 ? kind : FrameCodec.TIMED | kind));
      if (timeMs != 0) {
        buffer.set(TIME, start + FrameCodec.HEADER_BYTES, timeMs);
      }
      append(buffer, start, fits + header);
    }
    drop(count - fits);
  }

  /** Appends an encoded frame, or drops all of it. Returns whether it was appended. */
  boolean appendFrame(byte[] bytes, int from, int count) {
    if (bytes[from + 4] == FrameCodec.KIND_STDERR) {
      int header = FrameCodec.HEADER_BYTES;
      lastError.add(MemorySegment.ofArray(bytes), from + header, count - header);
    }
    boolean fits = !cut && accepted + count <= bytesMax;
    if (!fits) {
      drop(count);
    } else if (takesTime(bytes[from + 4], count)) {
      var log = (Frame.Log) FrameCodec.read(new ByteReader(bytes, from + 4, count - 4));
      byte[] timed =
          FrameCodec.toBytes(new Frame.Log(log.stream(), log.bytes(), clockMs.getAsLong()));
      addedTimeBytes += timed.length - count;
      append(timed, 0, timed.length);
    } else {
      append(bytes, from, count);
    }
    return fits;
  }

  private boolean takesTime(int kind, int frameBytes) {
    return (kind == FrameCodec.KIND_STDOUT || kind == FrameCodec.KIND_STDERR)
        && frameBytes > FrameCodec.HEADER_BYTES
        && frameBytes + FrameCodec.TIME_BYTES
            <= Math.min(FrameCodec.FRAME_BYTES_MAX, bytesMax - accepted)
        && addedTimeBytes + FrameCodec.TIME_BYTES <= bytesMax / PART_FOR_ADDED_TIMES;
  }

  /** Appends a Signalbox notice, regardless of the limit. */
  public void appendNotice(String text, long droppedBytes) {
    byte[] frame = FrameCodec.toBytes(new Frame.Notice(text, droppedBytes));
    append(frame, 0, frame.length);
  }

  /** Counts dropped bytes, and writes a truncation notice the first time. */
  void drop(long count) {
    if (count > 0 && !cut) {
      cut = true;
      appendNotice(
          ErrorCode.EXEC_OUTPUT_LIMIT.message(
              "output is truncated here: the limit of "
                  + bytesMax
                  + " bytes (output.max, sql.output-max) is reached, and further output is dropped"),
          0);
    }
    dropped += count;
  }

  /** Appends a notice of how many bytes were dropped, if any. Call it once, at the end. */
  public void finish() {
    if (dropped > 0) {
      appendNotice(
          ErrorCode.EXEC_OUTPUT_LIMIT.message(
              "output was truncated at %s bytes (output.max, sql.output-max): %s bytes were dropped"
                  .formatted(bytesMax, dropped)),
          dropped);
    }
  }

  public void retry() {
    while (waitingFrom < waiting.size()) {
      int count = (int) Math.min(copy.byteSize(), waiting.size() - waitingFrom);
      MemorySegment.copy(waiting.array(), waitingFrom, copy, JAVA_BYTE, 0, count);
      long done = write(copy, 0, count);
      waitingFrom += (int) done;
      if (done < count) {
        return;
      }
    }
    waiting = new ByteWriter(0);
    waitingFrom = 0;
    whole = written;
  }

  public void close() {
    if (fd >= 0) {
      libc.close(fd);
      fd = -1;
    }
  }

  private void append(byte[] bytes, int from, int count) {
    accepted += count;
    boolean first = waiting.size() == 0;
    waiting.raw(bytes, from, count);
    if (first) {
      retry();
    }
  }

  private void append(MemorySegment buffer, long from, long count) {
    accepted += count;
    long done = waiting.size() == 0 ? write(buffer, from, count) : 0;
    if (done == count) {
      whole = written;
      return;
    }
    byte[] rest = buffer.asSlice(from + done, count - done).toArray(JAVA_BYTE);
    waiting.raw(rest, 0, rest.length);
  }

  /** Writes as much as the disk accepts. Readers ignore an incomplete last record. */
  private long write(MemorySegment buffer, long from, long count) {
    if (fd < 0) {
      int flags = Libc.O_WRONLY | Libc.O_CREAT | Libc.O_TRUNC | Libc.O_CLOEXEC;
      fd = Math.max(-1, libc.open(path, flags, 0600));
    }
    long done = 0;
    while (fd >= 0 && done < count) {
      long now = libc.pwrite(fd, buffer.asSlice(from + done), count - done, written);
      if (now == -Libc.EINTR) {
        continue;
      }
      if (now <= 0) {
        break;
      }
      done += now;
      written += now;
    }
    return done;
  }

  /** Truncates a half-written last record, left by a killed writer. Returns the new length. */
  public static long repair(Libc libc, String path) {
    int fd = libc.open(path, Libc.O_RDWR | Libc.O_CLOEXEC, 0);
    if (fd < 0) {
      return 0;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocate(4);
      long size = libc.seekEnd(fd);
      long at = 0;
      while (libc.pread(fd, header, 4, at) == 4) {
        int length = new ByteReader(header.toArray(JAVA_BYTE)).i32();
        if (length < 1 || length > FrameCodec.FRAME_BYTES_MAX || at + 4 + length > size) {
          break;
        }
        at += 4 + length;
      }
      libc.ftruncate(fd, at);
      libc.fdatasync(fd);
      return at;
    } finally {
      libc.close(fd);
    }
  }
}
