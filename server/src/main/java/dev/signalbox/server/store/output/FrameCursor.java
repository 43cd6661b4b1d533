package dev.signalbox.server.store.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Iterates over an output file's frames (records), reading bodies lazily. Not thread-safe. */
public final class FrameCursor {
  /** The bytes of an output. */
  @FunctionalInterface
  public interface Source {
    /** Fills the buffer, unless the output ends first. */
    void fill(long offset, ByteBuffer into) throws IOException;
  }

  private static final int LENGTH_BYTES = 4;

  /** Enough of a record's body to read its row count, or its offset within an oversized row. */
  private static final int PEEK_BYTES = 10;

  /** The read-ahead after skipping a body. The next body will probably be skipped too. */
  private static final int SHORT_READ_AHEAD_BYTES = 64;

  private final Source source;
  private final long size;
  private final int readAheadBytes;
  private byte[] buffer = {};
  private long bufferOffset;
  private int buffered;
  private long offset;
  private long end;
  private int kind;
  private int timeBytes;
  private String damage = "";

  /** Reads from the record at offset {@code start}, ignoring any that end after {@code size}. */
  public FrameCursor(Source source, long start, long size, int readAheadBytes) {
    this.source = source;
    this.size = size;
    this.readAheadBytes = readAheadBytes;
    this.offset = start;
    this.end = start;
  }

  /** Moves to the next frame. Returns false after the last complete one, or at corrupt data. */
  public boolean next() throws IOException {
    offset = end;
    if (size - offset < FrameCodec.HEADER_BYTES) {
      return false;
    }
    int at = load(offset, FrameCodec.HEADER_BYTES);
    ByteReader header = new ByteReader(buffer, at, FrameCodec.HEADER_BYTES);
    int length = header.i32();
    int storedKind = header.u8();
    kind = FrameCodec.withoutTime(storedKind);
    timeBytes = FrameCodec.timeBytes(storedKind);
    if (length < 1 + timeBytes || length > FrameCodec.FRAME_BYTES_MAX - LENGTH_BYTES) {
      return damaged("a frame of " + length + " bytes");
    }
    if (kind < FrameCodec.KIND_STDOUT || kind > FrameCodec.KIND_ROW_PIECE) {
      return damaged("a frame of kind " + kind);
    }
    if (offset + LENGTH_BYTES + length > size) {
      return false;
    }
    end = offset + LENGTH_BYTES + length;
    return true;
  }

  /** Records corruption at the current offset, and stops there. Always returns false. */
  public boolean damaged(String reason) {
    end = offset;
    damage = OutputStore.damage(offset, reason);
    return false;
  }

  /** The error message if the cursor has stopped at corrupt data; otherwise empty. */
  public String damage() {
    return damage;
  }

  public long offset() {
    return offset;
  }

  public long end() {
    return end;
  }

  /** The current record's timestamp; 0 if it has none. */
  long timeMs() throws IOException {
    if (timeBytes == 0) {
      return 0;
    }
    int at = load(offset, FrameCodec.HEADER_BYTES + timeBytes);
    return FrameCodec.readTimeMs(new ByteReader(buffer, at + FrameCodec.HEADER_BYTES, timeBytes));
  }

  /** The current record's {@code FrameCodec.KIND_*}, the same with or without a timestamp. */
  public int kind() {
    return kind;
  }

  /** Decodes the current frame, or throws {@link MalformedException} if it is damaged. */
  public Frame frame() throws IOException {
    int length = (int) (end - offset);
    int at = load(offset, length);
    return FrameCodec.read(new ByteReader(buffer, at + LENGTH_BYTES, length - LENGTH_BYTES));
  }

  /** The current record's body without its timestamp, valid until the cursor is used again. */
  Slice body() throws IOException {
    int length = (int) (end - offset);
    int at = load(offset, length);
    return new Slice(buffer, at + FrameCodec.HEADER_BYTES + timeBytes, at + length);
  }

  ByteReader bodyStart() throws IOException {
    int count = (int) Math.min(end - offset - FrameCodec.HEADER_BYTES, PEEK_BYTES);
    int at = load(offset, FrameCodec.HEADER_BYTES + count);
    return new ByteReader(buffer, at + FrameCodec.HEADER_BYTES, count);
  }

  byte lastByte() throws IOException {
    int at = load(end - 1, 1);
    return buffer[at];
  }

  /** Loads a range of the output into the buffer, and returns its start index there. */
  private int load(long from, int count) throws IOException {
    long available = from < bufferOffset ? 0 : bufferOffset + buffered - from;
    if (available >= count) {
      return (int) (from - bufferOffset);
    }
    int reused = (int) Math.max(0, available);
    int ahead = available < 0 ? SHORT_READ_AHEAD_BYTES : readAheadBytes;
    int wanted = (int) Math.min((long) count + ahead, size - from);
    byte[] target = buffer.length < wanted ? new byte[wanted] : buffer;
    System.arraycopy(buffer, buffered - reused, target, 0, reused);
    ByteBuffer into = ByteBuffer.wrap(target, reused, wanted - reused);
    source.fill(from + reused, into);
    buffer = target;
    bufferOffset = from;
    buffered = into.position();
    if (buffered < count) {
      throw new EOFException("an output of " + size + " bytes ends at " + (from + buffered));
    }
    return 0;
  }
}
