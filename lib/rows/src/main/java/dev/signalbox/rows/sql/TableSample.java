package dev.signalbox.rows.sql;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.Value;
import java.util.List;

/** The first columns and rows of a file, as the SQL process reports them, and the file's totals. */
public record TableSample(
    List<Frame.Column> columns, List<List<Value>> rows, int columnCount, long rowCount) {
  public static final int BYTES_MAX = 1024 * 1024;

  public TableSample {
    columns = List.copyOf(columns);
    rows = List.copyOf(rows);
  }

  public byte[] toBytes() {
    ByteWriter out = new ByteWriter(1024).varint(columns.size());
    columns.forEach(column -> out.string(column.name()).string(column.type()));
    return out.bytes(FrameCodec.packRows(rows)).varint(columnCount).varint(rowCount).toByteArray();
  }

  public static TableSample fromBytes(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    return new TableSample(
        in.list(column -> new Frame.Column(column.string(), column.string())),
        FrameCodec.unpackRows(in.bytes()),
        in.count(Integer.MAX_VALUE),
        in.varint());
  }
}
