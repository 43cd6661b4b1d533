package dev.signalbox.rows.output;

import dev.signalbox.core.codec.ByteWriter;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes a row that is too large for one frame as a sequence of pieces. It emits one piece at a
 * time, so that a value of many megabytes is not held in memory twice.
 */
public final class RowPieces<E extends Exception> {
  /**
   * The size at which a piece is emitted. It is well below the frame limit, because the start of
   * the next value is added before the size is checked.
   */
  private static final int PIECE_BYTES = 512 * 1024;

  private static final int SLICE_CHARS = 64 * 1024;

  private final Taker<E> taker;
  private final int total;
  private final ByteWriter piece = new ByteWriter(PIECE_BYTES + 4 * SLICE_CHARS);
  private int at;

  private RowPieces(int total, Taker<E> taker) {
    this.total = total;
    this.taker = taker;
  }

  public interface Taker<E extends Exception> {
    void take(Frame.RowPiece piece) throws E;
  }

  /**
   * Emits the pieces in order. {@link #bytes} of the row must not exceed {@link
   * FrameCodec#ROW_BYTES_MAX}.
   */
  public static <E extends Exception> void of(List<Value> row, Taker<E> taker) throws E {
    RowPieces<E> pieces = new RowPieces<>(Math.toIntExact(bytes(row)), taker);
    pieces.piece.varint(1);
    pieces.values(row);
    pieces.emit();
  }

  /** The size that {@link FrameCodec#packRows} would give this row. Scans every character. */
  public static long bytes(List<Value> row) {
    return 1 + valuesBytes(row);
  }

  /** The encoded size of a value in a row. */
  public static long bytes(Value value) {
    return switch (value) {
      case Value.Null ignored -> 1;
      case Value.Bool ignored -> 1;
      case Value.Int number -> 1 + varintBytes((number.value() << 1) ^ (number.value() >> 63));
      case Value.Real ignored -> 1 + Double.BYTES;
      case Value.Bytes bytes -> 1 + withLength(bytes.value().length);
      case Value.Text text -> 1 + withLength(utf8Bytes(text.value()));
      case Value.Array array -> 1 + valuesBytes(array.values());
    };
  }

  private static long valuesBytes(List<Value> values) {
    long bytes = varintBytes(values.size());
    for (Value value : values) {
      bytes += bytes(value);
    }
    return bytes;
  }

  private static long withLength(long bytes) {
    return varintBytes(bytes) + bytes;
  }

  private static int varintBytes(long value) {
    return Math.max(1, Math.ceilDiv(Long.SIZE - Long.numberOfLeadingZeros(value), 7));
  }

  /** The size in UTF-8 as Java encodes it: an unpaired surrogate becomes a question mark. */
  private static long utf8Bytes(String text) {
    long bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isSurrogate(c)) {
        bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
      } else if (isPair(text, i)) {
        bytes += 4;
        i++;
      } else {
        bytes++;
      }
    }
    return bytes;
  }

  private static boolean isPair(String text, int at) {
    return at + 1 < text.length()
        && Character.isSurrogatePair(text.charAt(at), text.charAt(at + 1));
  }

  private void values(List<Value> values) throws E {
    piece.varint(values.size());
    for (Value value : values) {
      value(value);
      emitIfLarge();
    }
  }

  private void value(Value value) throws E {
    switch (value) {
      case Value.Text text -> {
        piece.u8(FrameCodec.tag(text.kind())).varint(utf8Bytes(text.value()));
        text(text.value());
      }
      case Value.Bytes bytes -> {
        piece.u8(FrameCodec.TAG_BYTES).varint(bytes.value().length);
        for (int from = 0; from < bytes.value().length; from += SLICE_CHARS) {
          piece.raw(bytes.value(), from, Math.min(SLICE_CHARS, bytes.value().length - from));
          emitIfLarge();
        }
      }
      case Value.Array array -> {
        piece.u8(FrameCodec.TAG_ARRAY);
        values(array.values());
      }
      default -> FrameCodec.writeValue(value, piece);
    }
  }

  private void text(String text) throws E {
    for (int from = 0; from < text.length(); ) {
      int to = Math.min(text.length(), from + SLICE_CHARS);
      to += isPair(text, to - 1) ? 1 : 0;
      byte[] utf8 = text.substring(from, to).getBytes(StandardCharsets.UTF_8);
      piece.raw(utf8, 0, utf8.length);
      emitIfLarge();
      from = to;
    }
  }

  private void emitIfLarge() throws E {
    if (piece.size() >= PIECE_BYTES) {
      emit();
    }
  }

  private void emit() throws E {
    if (piece.size() > 0) {
      taker.take(new Frame.RowPiece(at, total, Arrays.copyOf(piece.array(), piece.size())));
      at += piece.size();
      piece.clear();
    }
  }
}
