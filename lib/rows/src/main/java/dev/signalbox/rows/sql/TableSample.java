package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.util.List;

/**
 * The first columns and rows of a file, as text for a preview, and the file's totals.
 *
 * @param rowCount {@link #UNCOUNTED} if only the start of the file was read
 * @param notes sentences about how the file was read
 */
public record TableSample(
    List<Frame.Column> columns,
    List<List<Value>> rows,
    int columnCount,
    long rowCount,
    List<String> notes) {
  public static final int BYTES_MAX = 1024 * 1024;
  public static final int ROWS_MAX = 100;
  public static final int COLUMNS_MAX = 100;
  public static final long UNCOUNTED = -1;
  private static final int TEXT_CHARS_MAX = 200;

  public TableSample {
    columns = List.copyOf(columns);
    rows = List.copyOf(rows);
    notes = List.copyOf(notes);
  }

  /** Half of the byte limit is reserved for the column headers and the last row. */
  public static boolean hasRoom(int rows, int bytes) {
    return rows < ROWS_MAX && bytes < BYTES_MAX / 2;
  }

  public static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= TEXT_CHARS_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(0, TEXT_CHARS_MAX)) + "…";
  }

  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(1024).varint(columns.size());
    columns.forEach(column -> out.string(column.name()).string(column.type()));
    out.bytes(FrameCodec.packRows(rows)).varint(columnCount).varint(rowCount - UNCOUNTED);
    return out.strings(notes, notes.size()).toByteArray();
  }

  public static TableSample fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return new TableSample(
        in.list(column -> new Frame.Column(column.string(), column.string())),
        FrameCodec.unpackRows(in.bytes()),
        in.count(Integer.MAX_VALUE),
        in.varint() + UNCOUNTED,
        in.strings());
  }
}
