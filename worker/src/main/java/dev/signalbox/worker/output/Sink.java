package dev.signalbox.worker.output;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.FrameCheck;
import dev.signalbox.rows.output.FrameCodec;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/** Converts the bytes from a pipe into frames, the length-prefixed records of an output file. */
public sealed interface Sink permits Sink.Lines, Sink.Frames, MaskedSink {
  /** The offset of new data in the shared buffer, after room for a header and a partial line. */
  int DATA_AT = FrameCodec.HEADER_BYTES + FrameCodec.LOG_BYTES_MAX;

  int BUFFER_BYTES = DATA_AT + FrameCodec.LOG_BYTES_MAX;

  /** Returns the number of buffered bytes. */
  int held();

  /** Consumes bytes at {@link #DATA_AT}. With the buffered bytes, they must fit one log record. */
  void accept(MemorySegment buffer, int count);

  /** Accepts any number of bytes, in pieces that fit the buffer. */
  default void acceptAll(byte[] bytes, MemorySegment buffer) {
    for (int from = 0; from < bytes.length; ) {
      int count = Math.min(bytes.length - from, FrameCodec.LOG_BYTES_MAX - held());
      MemorySegment.copy(bytes, from, buffer, JAVA_BYTE, DATA_AT, count);
      accept(buffer, count);
      from += count;
    }
  }

  /** Writes the buffered bytes. Called when no more data is expected soon. */
  void flush(MemorySegment buffer);

  /** Called when the pipe reaches end of file. */
  void end(MemorySegment buffer);

  /** Whether all input was well-formed. */
  boolean sound();

  /** Called when bytes were dropped unread because the file reached its limit. */
  default void missed() {}

  /** Whether SQL results are missing from the file. A truncated log does not count. */
  default boolean lost() {
    return false;
  }

  /** Writes log records that end at line boundaries, unless a line is incomplete or too long. */
  final class Lines implements Sink {
    private static final byte[] NONE = {};

    private final OutputFile file;
    private final int kind;
    private byte[] held = NONE;

    public Lines(OutputFile file, int kind) {
      this.file = file;
      this.kind = kind;
    }

    @Override
    public int held() {
      return held.length;
    }

    @Override
    public void accept(MemorySegment buffer, int count) {
      int start = DATA_AT - held.length;
      int end = DATA_AT + count;
      MemorySegment.copy(held, 0, buffer, JAVA_BYTE, start, held.length);
      int cut = end;
      while (cut > DATA_AT && buffer.get(JAVA_BYTE, cut - 1) != '\n') {
        cut--;
      }
      if (cut == DATA_AT) {
        cut = end - start >= FrameCodec.LOG_BYTES_MAX ? end : start;
      }
      held = cut == end ? NONE : buffer.asSlice(cut, end - cut).toArray(JAVA_BYTE);
      if (cut > start) {
        file.appendLog(kind, buffer, start, cut - start);
      }
    }

    @Override
    public void flush(MemorySegment buffer) {
      if (held.length > 0) {
        int start = DATA_AT - held.length;
        MemorySegment.copy(held, 0, buffer, JAVA_BYTE, start, held.length);
        int count = held.length;
        held = NONE;
        file.appendLog(kind, buffer, start, count);
      }
    }

    @Override
    public void end(MemorySegment buffer) {
      flush(buffer);
    }

    @Override
    public boolean sound() {
      return true;
    }
  }

  /** Copies already encoded records. After malformed data, the rest is shown to users as stderr. */
  final class Frames implements Sink {
    private final OutputFile file;
    private final Lines rest;
    private byte[] bytes = {};
    private int size;
    private boolean broken;
    private boolean lost;

    public Frames(OutputFile file) {
      this.file = file;
      rest = new Lines(file, FrameCodec.KIND_STDERR);
    }

    @Override
    public int held() {
      return rest.held();
    }

    @Override
    public void accept(MemorySegment buffer, int count) {
      if (broken) {
        rest.accept(buffer, count);
        return;
      }
      if (bytes.length < size + count) {
        bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + count));
      }
      MemorySegment.copy(buffer, JAVA_BYTE, DATA_AT, bytes, size, count);
      size += count;
      int from = copyWhole();
      System.arraycopy(bytes, from, bytes, 0, size - from);
      size -= from;
      if (broken) {
        giveUp(buffer);
      } else if (size == 0) {
        bytes = new byte[0];
      }
    }

    @Override
    public void flush(MemorySegment buffer) {
      rest.flush(buffer);
    }

    @Override
    public void end(MemorySegment buffer) {
      if (file.cut()) {
        // At the file's size limit, a partly buffered record is truncated, not malformed.
        lost |= size > 0;
        file.drop(size);
      } else if (!broken && size > 0) {
        giveUp(buffer);
      }
      rest.end(buffer);
    }

    @Override
    public boolean sound() {
      return !broken;
    }

    @Override
    public void missed() {
      lost = true;
    }

    @Override
    public boolean lost() {
      return lost || broken;
    }

    private int copyWhole() {
      int from = 0;
      while (size - from >= FrameCodec.HEADER_BYTES) {
        int length = new ByteReader(bytes, from, 4).i32();
        if (length < 1 || length > FrameCodec.FRAME_BYTES_MAX - 4) {
          broken = true;
          return from;
        }
        if (size - from < length + 4) {
          return from;
        }
        try {
          FrameCheck.check(new ByteReader(bytes, from + 4, length));
        } catch (MalformedException e) {
          broken = true;
          return from;
        }
        lost |= !file.appendFrame(bytes, from, length + 4);
        from += length + 4;
      }
      return from;
    }

    private void giveUp(MemorySegment buffer) {
      broken = true;
      file.appendNotice(
          ErrorCode.EXEC_INVALID_FRAME.message(
              "the program wrote an invalid frame; the rest is logged as raw output"),
          0);
      byte[] left = Arrays.copyOf(bytes, size);
      bytes = new byte[0];
      size = 0;
      rest.acceptAll(left, buffer);
    }
  }
}
