package dev.signalbox.sql.database;

import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.ColumnView;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.Layout;
import dev.signalbox.rows.output.Value;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBResultSet;
import org.jspecify.annotations.Nullable;

/** Reads a DuckDB result in column batches, through the driver's Arrow export. */
public final class DuckDbChunks implements AutoCloseable {
  private static final int ROWS_MAX = 4096;

  /** The types whose Arrow export is lossless and has the layout of a {@link ColumnBatch}. */
  private static final Pattern EXPORTED =
      Pattern.compile(
          "BOOLEAN|U?(TINYINT|SMALLINT|INTEGER|BIGINT)|HUGEINT|FLOAT|DOUBLE|DECIMAL\\([\\d,]+\\)|VARCHAR|BLOB"
              + "|UUID|JSON|DATE|TIME(STAMP)?(_NS)?|TIMESTAMP WITH TIME ZONE");

  /** Extracts the query's error from the exception text in which Arrow wraps it. */
  private static final Pattern WRAPPED =
      Pattern.compile("(?s)^.*?CDataJniException\\{errno=-?\\d+, message=(.*)\\}$");

  private final List<ColumnType> types;
  private final BufferAllocator allocator = new RootAllocator();
  private final ArrowReader reader;

  private DuckDbChunks(ResultSet result, List<Column> columns) throws SQLException {
    types = columns.stream().map(Column::logicalType).toList();
    reader =
        (ArrowReader) result.unwrap(DuckDBResultSet.class).arrowExportStream(allocator, ROWS_MAX);
  }

  /** Wraps an unread result. Empty unless it is from DuckDB and all its types are exportable. */
  public static Optional<DuckDbChunks> of(Rows rows) throws SQLException {
    Optional<ResultSet> result =
        rows instanceof JdbcRows jdbc ? jdbc.duckDbResult() : Optional.empty();
    return (result.isPresent()
            && rows.columns().stream().map(Column::type).allMatch(EXPORTED.asMatchPredicate()))
        ? Optional.of(new DuckDbChunks(result.get(), rows.columns()))
        : Optional.empty();
  }

  /** The next batch, or null after the last one. The next call frees its memory. */
  public @Nullable ColumnBatch next() throws SQLException {
    try {
      if (!reader.loadNextBatch()) {
        return null;
      }
      VectorSchemaRoot root = reader.getVectorSchemaRoot();
      List<ColumnView> columns = new ArrayList<>();
      for (int i = 0; i < types.size(); i++) {
        columns.add(view(types.get(i), root.getVector(i), root.getRowCount()));
      }
      return new ColumnBatch(root.getRowCount(), columns);
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      throw new SQLException(WRAPPED.matcher(message).replaceFirst("$1"), e);
    }
  }

  /** Returns a row-by-row view of the batches. */
  public Rows rows(List<Column> columns) {
    return new Rows() {
      private ColumnBatch batch = new ColumnBatch(0, List.of());
      private int row;

      @Override
      public List<Column> columns() {
        return columns;
      }

      @Override
      public boolean next() throws SQLException {
        for (row++; row >= batch.rows(); row = 0) {
          ColumnBatch following = DuckDbChunks.this.next();
          if (following == null) {
            return false;
          }
          batch = following;
        }
        return true;
      }

      @Override
      public List<Value> values() {
        return batch.row(row);
      }
    };
  }

  private static ColumnView view(ColumnType type, FieldVector vector, int rows)
      throws SQLException {
    Layout layout = Layout.of(type);
    List<ByteBuffer> buffers = new ArrayList<>();
    int bitmapBytes = Math.ceilDiv(rows, 8);
    buffers.add(buffer(vector.getValidityBuffer(), vector.getNullCount() == 0 ? 0 : bitmapBytes));
    int dataBytes =
        switch (vector) {
          case BitVector _ -> bitmapBytes;
          case BaseFixedWidthVector fixed when fixed.getTypeWidth() == Layout.width(type) ->
              rows * fixed.getTypeWidth();
          case BaseVariableWidthVector variable when layout.hasOffsets() -> {
            buffers.add(buffer(variable.getOffsetBuffer(), Integer.BYTES * (rows + 1)));
            yield variable.getOffsetBuffer().getInt((long) Integer.BYTES * rows);
          }
          default ->
              throw new SQLException(
                  "results need the defaults of DuckDB's arrow_* settings", "0A000");
        };
    buffers.add(buffer(vector.getDataBuffer(), dataBytes));
    return new ColumnView(type, rows, buffers, null);
  }

  private static ByteBuffer buffer(ArrowBuf buffer, int bytes) {
    return bytes == 0 ? ColumnView.NO_BYTES : buffer.nioBuffer(0, bytes);
  }

  @Override
  public void close() throws IOException {
    try (allocator) {
      reader.close();
    }
  }
}
