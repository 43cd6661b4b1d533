package dev.signalbox.sql.child;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.rows.column.BatchBuilder;
import dev.signalbox.rows.output.ColumnBatch;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.rows.output.RowPieces;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.database.LimitExceeded;
import dev.signalbox.sql.database.Rows;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes SQL results as frames (binary records). Rows are batched into large frames for at most
 * {@link #FLUSH_EVERY_MS}. A slow reader blocks the writer, so buffering is bounded.
 *
 * <p>If column batches are allowed, a result switches to them after a full frame of rows. It
 * switches back at a row that they cannot represent exactly.
 */
public final class FrameOutput implements AutoCloseable {
  static final int ROWS_MAX = 1_000;
  static final int BYTES_MAX = 256 * 1024;
  static final int FLUSH_EVERY_MS = 50;

  /** A longer row is written in pieces. This leaves room for the frame's own fields. */
  private static final int ROW_BYTES_MAX = 768 * 1024;

  /** One sixteenth of the output limit is reserved for end-of-statement markers and log text. */
  private static final int PART_FOR_OTHERS = 16;

  /** Smaller batches are not worth their header. */
  private static final int BATCH_ROWS_MIN = 16;

  private final OutputStream out;
  private final CountDownLatch closed = new CountDownLatch(1);

  private final ByteWriter buffer = new ByteWriter(8 * 1024);

  /** The encoded rows of the current result that are not in the buffer yet. */
  private final ByteWriter rows = new ByteWriter(8 * 1024);

  private final long bytesMax;
  private long flushed;
  private int rowCount;
  private @Nullable IOException broken;
  private boolean batchesAllowed;
  private List<Frame.Column> columns = List.of();

  /** Non-null while rows go into column batches instead of {@link #rows}. */
  private @Nullable BatchBuilder builder;

  /** An upper bound for the extra bytes that column batches take compared with the row layout. */
  private long batchOverhead;

  /** Limits a program's total output to {@code bytesMax}, part of which rows cannot use. */
  FrameOutput(OutputStream out, long bytesMax) {
    this.out = out;
    this.bytesMax = bytesMax;
    Thread.ofPlatform().name("frame-flusher").daemon().start(this::flushLoop);
  }

  synchronized void allowColumnBatches() {
    batchesAllowed = true;
  }

  public synchronized void write(Frame frame) throws IOException {
    gatherRows();
    if (frame instanceof Frame.Head head) {
      columns = head.columns();
      builder = null;
    }
    FrameCodec.write(frame, buffer);
    flushIfLarge();
  }

  /**
   * Whether more rows may be written as a column batch. Batches can be larger than the same data in
   * row layout, which must not push a result over the output limit. So their extra bytes come out
   * of the reserve for non-row output, and may use half of it.
   */
  synchronized boolean takesBatch() {
    return batchesAllowed
        && batchOverhead + FrameCodec.FRAME_BYTES_MAX <= bytesMax / PART_FOR_OTHERS / 2
        && !isBeyond(FrameCodec.FRAME_BYTES_MAX);
  }

  /**
   * Writes a prefix of a batch that has no list columns, and returns its row count. The caller must
   * write the remaining rows with {@link #row}.
   */
  synchronized int batch(ColumnBatch batch) throws IOException {
    if (batch.rows() < BATCH_ROWS_MIN || !takesBatch()) {
      return 0;
    }
    if (Math.max(batch.bytes(), batch.rowLayoutBytesMin()) > BYTES_MAX) {
      int half = batch.rows() / 16 * 8;
      int written = batch(batch.slice(0, half));
      return written < half ? written : half + batch(batch.slice(half, batch.rows()));
    }
    if (!batch.fitsArrow()) {
      return 0;
    }
    gatherRows();
    builder = null;
    gather(batch);
    flushBurst();
    return batch.rows();
  }

  /** Appends the current row without creating Values. If false, call {@link #row} instead. */
  synchronized boolean rowFrom(Rows source) throws IOException {
    return builder != null && endRow(builder, source.appendTo(builder));
  }

  private boolean addToBatch(BatchBuilder batch, List<Value> row) throws IOException {
    boolean fits = bytesAtLeast(row) < BYTES_MAX;
    for (int i = 0; fits && i < row.size(); i++) {
      fits = batch.vector(i).appendExactly(row.get(i));
    }
    return endRow(batch, fits);
  }

  private boolean endRow(BatchBuilder batch, boolean fits) throws IOException {
    long bytes = batch.bytes();
    if (!fits || bytes > 2 * BYTES_MAX) {
      batch.discardRow();
      return false;
    }
    batch.endRow();
    if (bytes >= BYTES_MAX) {
      gatherRows();
      flushBurst();
    }
    return true;
  }

  /** Adds a row. Throws {@link LimitExceeded} if the row or the whole output is too long. */
  synchronized void row(List<Value> row) throws IOException {
    if (builder != null) {
      if (addToBatch(builder, row)) {
        return;
      }
      gatherRows();
      builder = null;
    }
    if (bytesAtLeast(row) > ROW_BYTES_MAX) {
      longRow(row);
      return;
    }
    int before = rows.size();
    FrameCodec.writeRow(row, rows);
    int bytes = rows.size() - before;
    if (bytes > ROW_BYTES_MAX) {
      rows.truncate(before);
      longRow(row);
      return;
    }
    if (isBeyond(0)) {
      rows.truncate(before);
      throw LimitExceeded.ofOutput(bytesMax);
    }
    boolean full = rows.size() >= BYTES_MAX || rowCount + 1 >= ROWS_MAX;
    if (before > 0 && rows.size() > BYTES_MAX) {
      // The row would make this frame too long, so it starts the next one.
      byte[] last = Arrays.copyOfRange(rows.array(), before, rows.size());
      rows.truncate(before);
      gatherRows();
      rows.raw(last, 0, bytes);
    }
    rowCount++;
    if (full && takesBatch() && !columns.isEmpty()) {
      gatherRows();
      builder = new BatchBuilder(columns.stream().map(Frame.Column::logicalType).toList());
    } else if (rowCount >= ROWS_MAX) {
      gatherRows();
    }
    flushIfLarge();
  }

  private void longRow(List<Value> row) throws IOException {
    long bytes = RowPieces.bytes(row);
    if (bytes > FrameCodec.ROW_BYTES_MAX) {
      throw LimitExceeded.ofRow(row);
    }
    if (isBeyond(bytes)) {
      throw LimitExceeded.ofOutput(bytesMax);
    }
    RowPieces.of(row, this::write);
  }

  /** Whether {@code more} additional bytes would exceed the output limit for rows. */
  private boolean isBeyond(long more) {
    return flushed - batchOverhead + buffer.size() + rows.size() + more
        > bytesMax - bytesMax / PART_FOR_OTHERS;
  }

  /** A cheap lower bound for the row's encoded size. */
  private static long bytesAtLeast(List<Value> row) {
    long bytes = 0;
    for (Value value : row) {
      bytes +=
          switch (value) {
            case Value.Text text -> text.value().length();
            case Value.Bytes all -> all.value().length;
            case Value.Array array -> bytesAtLeast(array.values());
            default -> 1;
          };
    }
    return bytes;
  }

  synchronized void flush() throws IOException {
    if (broken != null) {
      throw new IOException(broken);
    }
    gatherRows();
    if (buffer.size() > 0) {
      try {
        out.write(buffer.array(), 0, buffer.size());
        out.flush();
      } catch (IOException e) {
        broken = e;
        throw e;
      }
      flushed += buffer.size();
      buffer.clear();
    }
  }

  /** Writes out what is left; the stream stays open. */
  @Override
  public void close() throws IOException {
    closed.countDown();
    flush();
  }

  /** Flushes column batches only when the buffer is nearly full, as each write wakes readers. */
  private void flushBurst() throws IOException {
    if (buffer.size() > FrameCodec.FRAME_BYTES_MAX - BYTES_MAX) {
      flush();
    }
  }

  private void flushIfLarge() throws IOException {
    if (buffer.size() + rows.size() >= BYTES_MAX) {
      flush();
    }
  }

  private void gather(ColumnBatch batch) {
    int before = buffer.size();
    batch.writeFrame(buffer);
    batchOverhead += Math.max(0, buffer.size() - before - batch.rowLayoutBytesMin());
  }

  private void gatherRows() {
    if (builder != null && builder.rows() > 0) {
      gather(builder.take());
      builder = takesBatch() ? builder : null;
    }
    if (rowCount > 0) {
      FrameCodec.writeRows(rowCount, rows, buffer);
      rows.clear();
      rowCount = 0;
    }
  }

  private void flushLoop() {
    try {
      while (!closed.await(FLUSH_EVERY_MS, TimeUnit.MILLISECONDS)) {
        flush();
      }
    } catch (IOException e) {
      // Remembered in `broken`: the next write on the program's own thread reports it.
      closed.countDown();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns a stream that adds log text to this output. */
  OutputStream log() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int from, int count) throws IOException {
        byte[] part = Arrays.copyOfRange(bytes, from, from + count);
        FrameOutput.this.write(new Frame.Log(StreamKind.STDERR, part));
      }
    };
  }
}
