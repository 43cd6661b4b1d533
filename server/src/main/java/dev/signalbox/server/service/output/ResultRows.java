package dev.signalbox.server.service.output;

import dev.signalbox.api.members.v1.QueryOutputRequest;
import dev.signalbox.api.members.v1.QueryOutputResponse;
import dev.signalbox.api.v1.Row;
import dev.signalbox.api.v1.RowWindow;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.FrameCodec;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.store.output.FrameCursor;
import dev.signalbox.server.store.output.OutputQueries;
import dev.signalbox.server.store.output.Positions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** Reads the rows of one result, from any server that has the output. Used by one thread. */
public final class ResultRows {
  private static final int READ_AHEAD_BYTES = 256 * 1024;
  private static final int PAGE_BYTES_MAX = 1024 * 1024;
  private static final Duration MEMORY_WAIT_MAX = Duration.ofSeconds(30);

  private final OutputQueries outputs;
  private final QueryOutputRequest output;
  private final Presence client;
  private final LongRows longRows;
  private final long size;
  private FrameCursor cursor;

  /** The file offset of the rows last read, or of the next read if there were none. */
  private long offset;

  private boolean ended;

  /** Creates a reader. {@code output} only identifies the attempt; its query must be unset. */
  public ResultRows(
      OutputQueries outputs, QueryOutputRequest output, Presence client, Fetching fetching)
      throws IOException {
    this(outputs, output, client, fetching.longRows);
  }

  ResultRows(OutputQueries outputs, QueryOutputRequest output, Presence client, LongRows longRows)
      throws IOException {
    this.outputs = outputs;
    this.output = output;
    this.client = client;
    this.longRows = longRows;
    this.size = range(0, 0).getSize();
    this.cursor = new FrameCursor(this::fill, 0, size, READ_AHEAD_BYTES);
  }

  private QueryOutputResponse range(long from, int count) throws IOException {
    var range = QueryOutputRequest.Range.newBuilder().setOffset(from).setBytesMax(count);
    return outputs.query(output.toBuilder().setRange(range).build());
  }

  private void fill(long from, ByteBuffer into) throws IOException {
    range(from, into.remaining()).getData().copyTo(into);
  }

  /** Moves to a file offset: that of the result's column header, or one from a page token. */
  public void seek(long frame) {
    cursor = new FrameCursor(this::fill, frame, size, READ_AHEAD_BYTES);
    offset = frame;
  }

  /** Moves to the first row of a result. Returns false if no result starts at the offset. */
  public boolean seekResult(long head) throws IOException {
    seek(head);
    return cursor.next() && cursor.kind() == FrameCodec.KIND_HEAD;
  }

  public boolean ended() {
    return ended;
  }

  /** Skips the {@code skip} rows at the current offset that were on earlier pages. */
  public RowWindow page(int skip, int rowsMax) throws IOException, InterruptedException {
    Page page = new Page(rowsMax);
    page.skip = skip;
    for (var rows = next(page.bytes > 0); rows.isPresent(); rows = next(page.bytes > 0)) {
      page.seen = 0;
      FrameCodec.visitRows(rows.get().packed(), Long.MAX_VALUE, new RowMessages(page));
      if (page.firstLeft >= 0) {
        return page.window.setNextPageToken(Positions.of(offset, page.firstLeft)).build();
      }
      page.skip = 0;
    }
    boolean beforeLongRow = cursor.end() > cursor.offset() && !ended;
    boolean more = beforeLongRow || !(ended || output.getEnded());
    return page.window.setNextPageToken(more ? Positions.of(offset, page.skip) : "").build();
  }

  /** The next rows; empty at the end of the result, or of what is written so far. */
  public Optional<Frame.Rows> next() throws IOException, InterruptedException {
    return next(false);
  }

  private Optional<Frame.Rows> next(boolean stopAtLongRow)
      throws IOException, InterruptedException {
    try {
      while (!ended && cursor.next()) {
        offset = cursor.offset();
        switch (cursor.kind()) {
          case FrameCodec.KIND_HEAD, FrameCodec.KIND_STATEMENT_END -> ended = true;
          case FrameCodec.KIND_ROWS -> {
            return Optional.of((Frame.Rows) cursor.frame());
          }
          case FrameCodec.KIND_ROW_PIECE -> {
            return stopAtLongRow ? Optional.empty() : join();
          }
          default -> {
            // Log lines and notices can be between the rows.
          }
        }
      }
    } catch (MalformedException e) {
      cursor.damaged(String.valueOf(e.getMessage()));
    }
    offset = cursor.offset();
    failIfDamaged();
    return Optional.empty();
  }

  private void failIfDamaged() {
    if (!cursor.damage().isEmpty()) {
      throw ServiceException.of(ErrorCode.Status.NOT_FOUND, cursor.damage());
    }
  }

  /** Joins the pieces of an oversized row; empty if some are not written yet. */
  private Optional<Frame.Rows> join() throws IOException, InterruptedException {
    int total = ((Frame.RowPiece) cursor.frame()).total();
    // Release the memory of this client's previous row, which has been sent.
    client.served();
    if (!longRows.take(total, client, System.nanoTime() + MEMORY_WAIT_MAX.toNanos())) {
      throw new ServiceException(
          ErrorCode.OUTPUT_UNAVAILABLE, "the server is busy with other large rows; try again");
    }
    ByteBuffer row = ByteBuffer.allocate(total);
    do {
      if (cursor.kind() == FrameCodec.KIND_STATEMENT_END) {
        // The statement was interrupted within the row.
        ended = true;
        return Optional.empty();
      }
      if (cursor.frame() instanceof Frame.RowPiece piece) {
        if (piece.at() != row.position() || piece.total() != total) {
          throw new MalformedException("a piece of another row");
        }
        row.put(piece.bytes());
      }
    } while (row.hasRemaining() && cursor.next());
    failIfDamaged();
    return row.hasRemaining() ? Optional.empty() : Optional.of(FrameCodec.rows(row.array()));
  }

  private static final class Page implements RowMessages.RowSink {
    private final RowWindow.Builder window = RowWindow.newBuilder();
    private final int rowsMax;
    private int skip;
    private int seen;
    private long bytes;

    /** The index in the current batch of the first row that does not fit the page, or -1. */
    private int firstLeft = -1;

    Page(int rowsMax) {
      this.rowsMax = rowsMax;
    }

    @Override
    public boolean wants() {
      return seen++ >= skip && firstLeft < 0;
    }

    @Override
    public void take(Row.Builder builder) {
      Row row = builder.build();
      long after = bytes + row.getSerializedSize() + 1;
      if (window.getRowsCount() == rowsMax || (bytes > 0 && after > PAGE_BYTES_MAX)) {
        firstLeft = seen - 1;
      } else {
        window.addRows(row);
        bytes = after;
      }
    }
  }
}
