package dev.signalbox.rows.output;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Result rows as Arrow record batch buffers. This is the columnar encoding of {@link Frame.Rows},
 * described in docs/reference/api.md.
 *
 * <p>Its first byte is 0, which the older row-wise encoding reads as "no rows". A task supervisor
 * (the process that stores task output) that still runs an old release therefore accepts the data
 * and stores it unchanged.
 */
public record ColumnBatch(int rows, List<ColumnView> columns) {
  private static final int DEPTH_MAX = 32;

  /** Whether encoded rows use this columnar format. The first two bytes are enough. */
  public static boolean isLayoutOf(byte[] body) {
    return body.length > 1 && body[0] == 0;
  }

  /** Decodes a batch, which shares the array instead of copying it. */
  public static ColumnBatch read(byte[] body) {
    return read(new ByteReader(body, 1, body.length - 1));
  }

  /**
   * Validates an encoded batch, starting after its first byte. Any bit pattern is a valid number,
   * so only the checksum can detect corrupt values.
   */
  static void check(ByteReader in) {
    ByteBuffer all = in.peek();
    read(in);
    if (in.i32() != checksum(all.limit(all.limit() - Integer.BYTES))) {
      throw new MalformedException("a batch with a wrong checksum");
    }
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static ColumnBatch read(ByteReader in) {
    int rows = in.count(FrameCodec.FRAME_BYTES_MAX);
    List<ColumnView> columns = new ArrayList<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      columns.add(readColumn(in, rows, 0));
    }
    if (columns.isEmpty() || in.remaining() != Integer.BYTES) {
      throw new MalformedException("a batch with a wrong number of columns");
    }
    return new ColumnBatch(rows, columns);
  }

  private static ColumnView readColumn(ByteReader in, int length, int depth) {
    if (depth > DEPTH_MAX) {
      throw new MalformedException("lists nested too deep");
    }
    TypeId id = in.oneOf(TypeId.values());
    ColumnType type =
        id == TypeId.DECIMAL
            ? ColumnType.decimal(in.count(Integer.MAX_VALUE), in.count(Integer.MAX_VALUE))
            : ColumnType.of(id);
    List<ByteBuffer> buffers = new ArrayList<>(List.of(in.buffer(), in.buffer()));
    ColumnView elements = null;
    if (id == TypeId.LIST) {
      elements = readColumn(in, in.count(FrameCodec.FRAME_BYTES_MAX), depth + 1);
      type = ColumnType.list(elements.type());
    } else if (Layout.of(type).hasOffsets()) {
      buffers.add(in.buffer());
    }
    ColumnView column = new ColumnView(type, length, buffers, elements);
    column.check();
    return column;
  }

  /** Appends the batch as a {@link Frame}, including the length and kind header. */
  public void writeFrame(ByteWriter out) {
    int start = out.size();
    out.i32(0).u8(FrameCodec.KIND_ROWS).u8(0).varint(rows).varint(columns.size());
    for (ColumnView column : flattened()) {
      out.u8(column.type().id().ordinal());
      if (column.type().id() == TypeId.DECIMAL) {
        out.varint(column.type().precision()).varint(column.type().scale());
      }
      column.buffers().forEach(out::buffer);
      if (column.elements() != null) {
        out.varint(column.elements().length());
      }
    }
    int from = start + FrameCodec.HEADER_BYTES + 1;
    out.i32(checksum(ByteBuffer.wrap(out.array(), from, out.size() - from)));
    out.putI32(start, out.size() - start - 4);
  }

  /** The columns in Arrow's order: each list column is followed by its element column. */
  public List<ColumnView> flattened() {
    List<ColumnView> all = new ArrayList<>();
    for (ColumnView column : columns) {
      for (ColumnView each = column; each != null; each = each.elements()) {
        all.add(each);
      }
    }
    return all;
  }

  public long bytes() {
    long bytes = 0;
    for (ColumnView column : flattened()) {
      for (ByteBuffer buffer : column.buffers()) {
        bytes += buffer.limit();
      }
    }
    return bytes;
  }

  /** A lower bound on the batch's size if it were encoded row by row. */
  public long rowLayoutBytesMin() {
    long bytes = rows;
    for (ColumnView column : flattened()) {
      bytes += column.rowLayoutBytesMin();
    }
    return bytes;
  }

  /** False if an Arrow reader would misread a value. List columns are not checked. */
  public boolean fitsArrow() {
    return columns.stream().allMatch(ColumnView::fitsArrow);
  }

  /** The batch must have no list columns, and {@code from} must be a multiple of 8. */
  public ColumnBatch slice(int from, int to) {
    return new ColumnBatch(
        to - from, columns.stream().map(column -> column.slice(from, to)).toList());
  }

  public List<Value> row(int row) {
    List<Value> values = new ArrayList<>(columns.size());
    for (ColumnView column : columns) {
      values.add(column.value(row));
    }
    return values;
  }

  int visit(long rowsMax, RowVisitor visitor) {
    ColumnReader[] readers = new ColumnReader[columns.size()];
    for (int i = 0; i < readers.length; i++) {
      readers[i] = new ColumnReader(columns.get(i));
    }
    int count = Math.clamp(rowsMax, 0, rows);
    for (int row = 0; row < count; row++) {
      visitor.row();
      for (ColumnReader column : readers) {
        column.visit(row, visitor);
      }
      visitor.rowEnd();
    }
    return rows;
  }
}
