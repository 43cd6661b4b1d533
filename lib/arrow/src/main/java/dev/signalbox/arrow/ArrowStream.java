package dev.signalbox.arrow;

import dev.signalbox.api.v1.Column;
import dev.signalbox.api.v1.Row;
import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.column.ValueText;
import dev.signalbox.rows.column.Vector;
import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.ColumnView;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.TypeNames;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes a result as an Arrow IPC stream: the schema at once, then record batches, and the end. The
 * types come from the columns' types alone, so all streams of a result have the same schema. A
 * value is written exactly or rejected, never approximated. Not safe for several threads.
 */
public final class ArrowStream implements AutoCloseable {
  public static final String MEDIA_TYPE = "application/vnd.apache.arrow.stream";

  public static final int BATCH_ROWS_MAX = 64 * 1024;

  /** A record batch ends with the row that reaches this size. */
  public static final int BATCH_BYTES_MAX = 4 * 1024 * 1024;

  private static final int CONTINUATION = -1;
  private static final byte[] PADDING = new byte[8];

  private final OutputStream out;
  private final List<Column> columns;
  private final List<ColumnType> types;
  private final BatchBuilder gathered;
  private final Metadata metadata = new Metadata();
  private boolean textOnly;
  private long rows;
  private boolean broken;
  private boolean closed;

  /** How far column type names can be trusted, in a result stored without logical types. */
  public enum Typing {
    /** The database enforces column types: DuckDB, PostgreSQL, MySQL and MariaDB. */
    STATIC,
    /**
     * Column types are not enforced (SQLite), or the database is unknown. Integers and floats get
     * 64 bits, BLOBs are bytes, and everything else is text.
     */
    DYNAMIC
  }

  /** Writes the schema. {@code out} gets large writes, and is closed with this stream. */
  public ArrowStream(OutputStream out, List<Column> columns, Typing typing) throws IOException {
    this.out = out;
    this.columns = List.copyOf(columns);
    this.types = columns.stream().map(column -> type(column, typing)).toList();
    this.gathered = new BatchBuilder(types);
    writeMetadata(metadata.schema(columns, types));
  }

  private static ColumnType type(Column column, Typing typing) {
    if (!column.getLogicalType().isEmpty()) {
      return ColumnType.parse(column.getLogicalType());
    }
    return typing == Typing.STATIC
        ? ColumnType.parse(column.getType())
        : TypeNames.loose(column.getType());
  }

  /** Rejects numbers and dates in an untyped (ANY) column, instead of converting them to text. */
  public void rejectConversionsToText() {
    textOnly = true;
  }

  public void row(Row row) throws IOException, UnfitValueException {
    row(ApiValues.of(row.getValuesList()));
  }

  /**
   * Adds a row. After an exception, the stream rejects rows and writes no end marker.
   *
   * @throws UnfitValueException if a value does not fit its column's Arrow type
   * @throws IllegalArgumentException if the row has the wrong number of values
   */
  public void row(List<Value> row) throws IOException, UnfitValueException {
    begin();
    for (int i = 0; i < row.size() && i < columns.size(); i++) {
      if (!append(i, row.get(i))) {
        throw unfit(i, row.get(i));
      }
    }
    end(row.size());
  }

  /**
   * Adds packed rows; see {@link #row(List)}. Strings and bytes are copied once, without decoding.
   *
   * @param packed in the format of {@link FrameCodec#packRows}
   * @param rowsMax the maximum number of rows to add
   * @return the row count
   */
  public int packed(byte[] packed, long rowsMax) throws IOException, UnfitValueException {
    if (ColumnBatch.isLayoutOf(packed) && !broken && !closed) {
      ColumnBatch batch = ColumnBatch.read(packed);
      if (batch.rows() <= rowsMax
          && labels(batch.columns().stream().map(ColumnView::type))
              .equals(labels(types.stream()))) {
        writeGathered();
        write(batch);
        rows += batch.rows();
        return batch.rows();
      }
    }
    PackedAppender appender = new PackedAppender(this);
    int count = FrameCodec.visitRows(packed, rowsMax, appender);
    appender.check();
    return count;
  }

  private static List<String> labels(Stream<ColumnType> types) {
    return types.map(type -> ArrowType.of(type).label()).toList();
  }

  static boolean isText(Value.Kind kind) {
    return kind == Value.Kind.STRING || kind == Value.Kind.JSON || kind == Value.Kind.UUID;
  }

  boolean append(int column, Value value) {
    return vector(column).append(value)
        && (!textOnly
            || types.get(column).id() != TypeId.ANY
            || (value instanceof Value.Text text && isText(text.kind()))
            || value instanceof Value.Null);
  }

  /** Starts a row. The caller then appends its values in column order. */
  void begin() {
    if (broken || closed) {
      throw new IllegalStateException("the stream has ended");
    }
    rows++;
    broken = true;
  }

  Vector vector(int column) {
    if (column >= columns.size()) {
      throw new IllegalArgumentException("a row of more values than the result has columns");
    }
    return gathered.vector(column);
  }

  UnfitValueException unfit(int column, Value value) {
    return new UnfitValueException(
        columns.get(column).getName(),
        columns.get(column).getType(),
        ArrowType.of(types.get(column)).label(),
        ValueText.of(value),
        rows);
  }

  void end(int values) throws IOException {
    if (values != columns.size()) {
      throw new IllegalArgumentException(
          "a row of " + values + " values in a result of " + columns.size());
    }
    gathered.endRow();
    if (gathered.rows() == BATCH_ROWS_MAX || gathered.bytes() >= BATCH_BYTES_MAX) {
      writeGathered();
    }
    broken = false;
  }

  /** Writes the rows gathered so far as a record batch, if there are any, and flushes. */
  public void flush() throws IOException {
    if (!broken) {
      writeGathered();
    }
    out.flush();
  }

  /** Writes the remaining rows and the end marker, and closes the output. */
  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    try (out) {
      if (!broken) {
        flush();
        out.write(prefix(0));
      }
    }
  }

  private void writeGathered() throws IOException {
    if (gathered.rows() > 0) {
      write(gathered.take());
    }
  }

  private void write(ColumnBatch batch) throws IOException {
    List<ColumnView> nodes = batch.flattened();
    List<ByteBuffer> buffers = nodes.stream().flatMap(node -> node.buffers().stream()).toList();
    writeMetadata(metadata.recordBatch(batch.rows(), nodes, buffers));
    for (ByteBuffer buffer : buffers) {
      out.write(buffer.array(), buffer.arrayOffset(), buffer.limit());
      pad(buffer.limit());
    }
  }

  private void writeMetadata(ByteBuffer message) throws IOException {
    int size = message.remaining();
    out.write(prefix((int) Metadata.padded(size)));
    out.write(message.array(), message.arrayOffset() + message.position(), size);
    pad(size);
  }

  private void pad(int size) throws IOException {
    out.write(PADDING, 0, (int) (Metadata.padded(size) - size));
  }

  private static byte[] prefix(int metadataBytes) {
    return ByteBuffer.allocate(2 * Integer.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(CONTINUATION)
        .putInt(metadataBytes)
        .array();
  }
}
