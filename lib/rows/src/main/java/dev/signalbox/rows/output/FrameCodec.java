package dev.signalbox.rows.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Value.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Encodes and decodes frames, the records of an attempt's output. A frame consists of a length (4
 * bytes, big-endian, counting the bytes after it), a kind (1 byte) and a body. Readers scan a file
 * by following the lengths, and treat an incomplete last frame as not yet written.
 */
public final class FrameCodec {
  /** The size of a frame's length and kind fields. */
  public static final int HEADER_BYTES = 5;

  /** The maximum size of a frame, including its header. Writers split larger data. */
  public static final int FRAME_BYTES_MAX = 1024 * 1024;

  /** The limit of one packed row: 64 MiB of values, plus the overhead of many columns. */
  public static final int ROW_BYTES_MAX = 64 * 1024 * 1024 + 64 * 1024;

  /** The maximum number of log bytes that a writer puts into one frame. */
  public static final int LOG_BYTES_MAX = 64 * 1024;

  public static final int KIND_STDOUT = 1;
  public static final int KIND_STDERR = 2;
  public static final int KIND_HEAD = 3;
  public static final int KIND_ROWS = 4;
  public static final int KIND_STATEMENT_END = 5;
  public static final int KIND_NOTICE = 6;
  public static final int KIND_ROW_PIECE = 7;

  /** Set in the kind of a {@link Frame.Log} with a timestamp. Needs cluster feature level 4. */
  public static final int TIMED = 0x10;

  /** The size of a log frame's timestamp, which is big-endian milliseconds since 1970. */
  public static final int TIME_BYTES = Long.BYTES;

  /** The end of the year 9999, the last time that the API can express. */
  private static final long TIME_MS_MAX = 253_402_300_799_999L;

  static final int TAG_BYTES = 5;
  static final int TAG_ARRAY = 6;

  private static final int NESTING_MAX = 32;
  private static final Kind[] KINDS = Kind.values();

  private FrameCodec() {}

  public static void write(Frame frame, ByteWriter out) {
    int start = out.size();
    out.i32(0);
    switch (frame) {
      case Frame.Log log -> {
        int kind = log.stream() == StreamKind.STDOUT ? KIND_STDOUT : KIND_STDERR;
        if (log.timeMs() == 0) {
          out.u8(kind);
        } else {
          out.u8(TIMED | kind).i64(log.timeMs());
        }
        out.raw(log.bytes(), 0, log.bytes().length);
      }
      case Frame.Head head -> {
        out.u8(KIND_HEAD).varint(head.statement()).varint(head.columns().size());
        head.columns().forEach(column -> out.string(column.name()).string(column.type()));
        // Logical types come last, because earlier releases ignore the rest of the frame.
        if (head.columns().stream().anyMatch(column -> !column.logical().isEmpty())) {
          head.columns().forEach(column -> out.string(column.logical()));
        }
      }
      case Frame.Rows rows -> out.u8(KIND_ROWS).raw(rows.packed(), 0, rows.packed().length);
      case Frame.RowPiece piece ->
          out.u8(KIND_ROW_PIECE)
              .varint(piece.at())
              .varint(piece.total())
              .raw(piece.bytes(), 0, piece.bytes().length);
      case Frame.StatementEnd end ->
          out.u8(KIND_STATEMENT_END)
              .varint(end.statement())
              .zigzag(end.rows())
              .varint(end.durationNs())
              .string(end.error())
              .string(end.sqlState());
      case Frame.Notice notice ->
          out.u8(KIND_NOTICE).string(notice.text()).varint(notice.droppedBytes());
    }
    out.putI32(start, out.size() - start - 4);
  }

  /** The size of the timestamp that starts the body of this kind of frame; 0 if it has none. */
  public static int timeBytes(int kind) {
    return kind == (TIMED | KIND_STDOUT) || kind == (TIMED | KIND_STDERR) ? TIME_BYTES : 0;
  }

  public static int withoutTime(int kind) {
    return timeBytes(kind) == 0 ? kind : kind - TIMED;
  }

  /** Returns 0 for an out-of-range timestamp, because the log text after it is still readable. */
  public static long readTimeMs(ByteReader in) {
    long timeMs = in.i64();
    return timeMs < 0 || timeMs > TIME_MS_MAX ? 0 : timeMs;
  }

  public static byte[] toBytes(Frame frame) {
    ByteWriter out = new ByteWriter(128);
    write(frame, out);
    return out.toByteArray();
  }

  /**
   * Reads one frame's kind and body.
   *
   * @param reader a reader that holds only this frame, positioned after the length prefix
   * @throws MalformedException if the bytes are not a valid frame
   */
  public static Frame read(ByteReader reader) {
    int kind = reader.u8();
    long timeMs = timeBytes(kind) == 0 ? 0 : readTimeMs(reader);
    return switch (withoutTime(kind)) {
      case KIND_STDOUT -> new Frame.Log(StreamKind.STDOUT, reader.rest(), timeMs);
      case KIND_STDERR -> new Frame.Log(StreamKind.STDERR, reader.rest(), timeMs);
      case KIND_HEAD -> {
        int statement = reader.count(Integer.MAX_VALUE);
        List<Frame.Column> columns = new ArrayList<>();
        for (int count = reader.count(reader.remaining()); count > 0; count--) {
          columns.add(new Frame.Column(reader.string(), reader.string()));
        }
        if (reader.remaining() > 0) {
          columns.replaceAll(each -> new Frame.Column(each.name(), each.type(), reader.string()));
        }
        yield new Frame.Head(statement, columns);
      }
      case KIND_ROWS -> rows(reader.rest());
      case KIND_ROW_PIECE -> {
        int at = reader.count(ROW_BYTES_MAX);
        int total = reader.count(ROW_BYTES_MAX);
        if (reader.remaining() < 1 || reader.remaining() > total - at) {
          throw new MalformedException("a piece beyond its row");
        }
        yield new Frame.RowPiece(at, total, reader.rest());
      }
      case KIND_STATEMENT_END ->
          new Frame.StatementEnd(
              reader.count(Integer.MAX_VALUE),
              reader.zigzag(),
              reader.varint(),
              reader.string(),
              reader.string());
      case KIND_NOTICE -> new Frame.Notice(reader.string(), reader.varint());
      default -> throw new MalformedException("a frame of kind " + kind);
    };
  }

  /** Wraps an encoded body. Throws {@link MalformedException} if it is invalid. */
  public static Frame.Rows rows(byte[] packed) {
    FrameCheck.checkRows(new ByteReader(packed));
    return new Frame.Rows(packed);
  }

  /** Encodes rows as the body of a {@link Frame.Rows}. */
  public static byte[] packRows(List<List<Value>> rows) {
    ByteWriter out = new ByteWriter(256);
    out.varint(rows.size());
    for (List<Value> row : rows) {
      writeRow(row, out);
    }
    return out.toByteArray();
  }

  /** Reads the row count of encoded rows. Only the first six bytes are needed. */
  public static int countRows(ByteReader body) {
    int count = body.count(Integer.MAX_VALUE);
    return (count == 0 && body.remaining() > 0) ? body.count(Integer.MAX_VALUE) : count;
  }

  /** Re-encodes columnar data row by row, for readers without {@link ColumnBatch} support. */
  public static byte[] inRowLayout(byte[] packed) {
    return ColumnBatch.isLayoutOf(packed) ? packRows(unpackRows(packed)) : packed;
  }

  /** Appends one row, encoded as in {@link #packRows}. */
  public static void writeRow(List<Value> row, ByteWriter out) {
    writeValues(row, out);
  }

  /** Appends a {@link Frame.Rows} of the rows that {@link #writeRow} encoded. */
  public static void writeRows(int count, ByteWriter rows, ByteWriter out) {
    int start = out.size();
    out.i32(0).u8(KIND_ROWS).varint(count).raw(rows.array(), 0, rows.size());
    out.putI32(start, out.size() - start - 4);
  }

  /** Decodes row-wise or columnar rows. Throws {@link MalformedException} if they are invalid. */
  public static List<List<Value>> unpackRows(byte[] packed) {
    if (ColumnBatch.isLayoutOf(packed)) {
      ColumnBatch batch = ColumnBatch.read(packed);
      return IntStream.range(0, batch.rows()).mapToObj(batch::row).toList();
    }
    ByteReader reader = new ByteReader(packed);
    List<List<Value>> rows = new ArrayList<>();
    for (int count = reader.count(reader.remaining()); count > 0; count--) {
      rows.add(readValues(reader, 0));
    }
    return rows;
  }

  /**
   * Passes the rows in the body of a rows frame to a visitor.
   *
   * @param rowsMax the maximum number of rows to visit
   * @return the total number of rows, including those that were not visited
   * @throws MalformedException if the body is invalid
   */
  public static int visitRows(byte[] packed, long rowsMax, RowVisitor visitor) {
    if (ColumnBatch.isLayoutOf(packed)) {
      return ColumnBatch.read(packed).visit(rowsMax, visitor);
    }
    ByteReader reader = new ByteReader(packed);
    int count = reader.count(reader.remaining());
    for (int row = 0; row < Math.min(count, rowsMax); row++) {
      visitor.row();
      for (int left = reader.count(reader.remaining()); left > 0; left--) {
        visitValue(reader, packed, visitor);
      }
      visitor.rowEnd();
    }
    return count;
  }

  private static void visitValue(ByteReader reader, byte[] packed, RowVisitor visitor) {
    int tag = reader.u8();
    switch (tag) {
      case 0 -> visitor.nothing();
      case 1 -> visitor.bool(false);
      case 2 -> visitor.bool(true);
      case 3 -> visitor.number(reader.zigzag());
      case 4 -> visitor.real(reader.f64());
      case 5 -> {
        int length = reader.count(reader.remaining());
        visitor.bytes(packed, reader.position(), length);
        reader.skip(length);
      }
      case 6 -> visitor.array(new Value.Array(readValues(reader, 1)));
      default -> {
        Kind kind = kind(tag);
        int length = reader.count(reader.remaining());
        visitor.text(kind, packed, reader.position(), length);
        reader.skip(length);
      }
    }
  }

  static int tag(Kind kind) {
    return 16 + kind.ordinal();
  }

  private static Kind kind(int tag) {
    if (tag < 16 || tag - 16 >= KINDS.length) {
      throw new MalformedException("a value of kind " + tag);
    }
    return KINDS[tag - 16];
  }

  private static void writeValues(List<Value> values, ByteWriter out) {
    out.varint(values.size());
    for (Value value : values) {
      writeValue(value, out);
    }
  }

  static void writeValue(Value value, ByteWriter out) {
    switch (value) {
      case Value.Null ignored -> out.u8(0);
      case Value.Bool bool -> out.u8(bool.value() ? 2 : 1);
      case Value.Int number -> out.u8(3).zigzag(number.value());
      case Value.Real real -> out.u8(4).f64(real.value());
      case Value.Bytes bytes -> out.u8(TAG_BYTES).bytes(bytes.value());
      case Value.Array array -> {
        out.u8(TAG_ARRAY);
        writeValues(array.values(), out);
      }
      case Value.Text text -> out.u8(tag(text.kind())).string(text.value());
    }
  }

  private static List<Value> readValues(ByteReader reader, int depth) {
    if (depth > NESTING_MAX) {
      throw new MalformedException("arrays nested too deep");
    }
    int count = reader.count(reader.remaining());
    List<Value> values = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      values.add(readValue(reader, depth));
    }
    return values;
  }

  private static Value readValue(ByteReader reader, int depth) {
    int tag = reader.u8();
    return switch (tag) {
      case 0 -> Value.Null.NULL;
      case 1 -> new Value.Bool(false);
      case 2 -> new Value.Bool(true);
      case 3 -> new Value.Int(reader.zigzag());
      case 4 -> new Value.Real(reader.f64());
      case 5 -> new Value.Bytes(reader.bytes());
      case 6 -> new Value.Array(readValues(reader, depth + 1));
      default -> new Value.Text(kind(tag), reader.string());
    };
  }
}
