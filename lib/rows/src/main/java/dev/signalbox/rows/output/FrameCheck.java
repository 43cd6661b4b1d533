package dev.signalbox.rows.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;

/** Validates a frame without creating its values, of which it can hold a million. */
public final class FrameCheck {
  private static final int NESTING_MAX = 32;

  private FrameCheck() {}

  /**
   * Validates one frame, advancing the reader to its end.
   *
   * @param in a reader that holds only this frame, positioned after the length prefix
   * @throws MalformedException if the frame cannot be decoded
   */
  public static void check(ByteReader in) {
    int kind = in.u8();
    in.skip(FrameCodec.timeBytes(kind));
    switch (FrameCodec.withoutTime(kind)) {
      case FrameCodec.KIND_STDOUT, FrameCodec.KIND_STDERR -> in.skip(in.remaining());
      case FrameCodec.KIND_HEAD -> {
        in.count(Integer.MAX_VALUE);
        int columns = in.count(in.remaining());
        for (int i = 0; i < 2 * columns; i++) {
          skip(in);
        }
        for (int logicalTypes = in.remaining() > 0 ? columns : 0;
            logicalTypes > 0;
            logicalTypes--) {
          skip(in);
        }
      }
      case FrameCodec.KIND_ROWS -> checkRows(in);
      case FrameCodec.KIND_ROW_PIECE -> {
        // The values can be validated only after all pieces of the row are joined.
        int at = in.count(FrameCodec.ROW_BYTES_MAX);
        int total = in.count(FrameCodec.ROW_BYTES_MAX);
        if (in.remaining() < 1 || in.remaining() > total - at) {
          throw new MalformedException("a piece beyond its row");
        }
        in.skip(in.remaining());
      }
      case FrameCodec.KIND_STATEMENT_END -> {
        in.count(Integer.MAX_VALUE);
        in.zigzag();
        in.varint();
        skip(in);
        skip(in);
      }
      case FrameCodec.KIND_NOTICE -> {
        skip(in);
        in.varint();
      }
      default -> throw new MalformedException("a frame of kind " + kind);
    }
  }

  static void checkRows(ByteReader in) {
    int count = in.count(in.remaining());
    if (count == 0 && in.remaining() > 0) {
      ColumnBatch.check(in);
    }
    for (; count > 0; count--) {
      checkValues(in, 0);
    }
  }

  private static void checkValues(ByteReader in, int depth) {
    if (depth > NESTING_MAX) {
      throw new MalformedException("arrays nested too deep");
    }
    for (int count = in.count(in.remaining()); count > 0; count--) {
      checkValue(in, depth);
    }
  }

  private static void checkValue(ByteReader in, int depth) {
    int tag = in.u8();
    switch (tag) {
      case 0, 1, 2 -> {}
      case 3 -> in.zigzag();
      case 4 -> in.f64();
      case 5 -> skip(in);
      case 6 -> checkValues(in, depth + 1);
      default -> {
        if (tag < 16 || tag - 16 >= Value.Kind.values().length) {
          throw new MalformedException("a value of kind " + tag);
        }
        skip(in);
      }
    }
  }

  private static void skip(ByteReader in) {
    in.skip(in.count(in.remaining()));
  }
}
