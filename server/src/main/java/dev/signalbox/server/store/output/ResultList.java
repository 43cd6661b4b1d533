package dev.signalbox.server.store.output;

import dev.signalbox.api.v1.ListResultsResponse;
import dev.signalbox.api.v1.ListResultsResponse.Result;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.rows.output.Frame;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Answers one ListResults request. Uses the index to skip rows. */
final class ResultList {
  private static final int RESULTS_MAX = 200;
  private static final int PAGE_BYTES_MAX = 1024 * 1024;
  private static final Set<Track> STATEMENTS = Set.of(Track.STATEMENT);

  private final IndexedOutput output;
  private final ListResultsResponse.Builder page = ListResultsResponse.newBuilder();

  /** The results whose statement has not ended. A procedure call can have several. */
  private final List<Result.Builder> running = new ArrayList<>();

  /** The result being read. {@link #rowsBefore} counts the rows of all earlier results. */
  private Result.@Nullable Builder current;

  private long rowsBefore;
  private long bytes;

  ResultList(IndexedOutput output) {
    this.output = output;
  }

  ListResultsResponse.Builder read(long from) throws IOException {
    page.setWarning(output.finalNotice());
    long at = output.skipForwards(from, STATEMENTS);
    while (at < output.end().offset() && !isDone()) {
      at = output.skipForwards(readBlock(at), STATEMENTS);
    }
    endRows(output.end().rows());
    return page;
  }

  private boolean isDone() {
    return !page.getNextPageToken().isEmpty() && running.isEmpty();
  }

  /** Reads about as far as the next checkpoint, and returns where it stopped. */
  private long readBlock(long from) throws IOException {
    LineSplitter state = output.resumeBefore(from);
    FrameCursor cursor = output.cursor(state);
    while (state.offset() < from + IndexedOutput.STRIDE_BYTES && !isDone()) {
      if (!cursor.next() || !state.apply(cursor, LineSplitter.Sink.NONE)) {
        return output.limit();
      }
      if (cursor.offset() >= from && state.last(STATEMENTS) == cursor.offset()) {
        try {
          add(cursor.frame(), cursor, state.rows());
        } catch (MalformedException e) {
          page.setWarning(OutputStore.damage(cursor.offset(), String.valueOf(e.getMessage())));
          return output.limit();
        }
      }
    }
    return state.offset();
  }

  private void add(Frame frame, FrameCursor cursor, long rows) {
    endRows(rows);
    if (frame instanceof Frame.Head head && hasRoom(cursor)) {
      current =
          page.addResultsBuilder()
              .setId(Positions.of(cursor.offset()))
              .setStatement(head.statement())
              .addAllColumns(FrameMessages.head(head).getColumnsList());
      rowsBefore = rows;
      running.add(current);
    } else if (frame instanceof Frame.StatementEnd end) {
      if (running.isEmpty() && hasRoom(cursor)) {
        running.add(page.addResultsBuilder().setStatement(end.statement()));
      }
      for (Result.Builder result : running) {
        result.setEnd(FrameMessages.statementEnd(end));
        if (!result.getId().isEmpty() && end.error().isEmpty()) {
          result.getEndBuilder().setRows(result.getRowCount());
        }
      }
      running.clear();
    }
  }

  private void endRows(long rows) {
    if (current != null) {
      current.setRowCount(rows - rowsBefore);
      current = null;
    }
  }

  /** Whether another result fits. If not, sets the next page token to the cursor's offset. */
  private boolean hasRoom(FrameCursor cursor) {
    bytes += cursor.end() - cursor.offset();
    boolean room = page.getResultsCount() < RESULTS_MAX && bytes <= PAGE_BYTES_MAX;
    if (!room && page.getNextPageToken().isEmpty()) {
      page.setNextPageToken(Positions.of(cursor.offset()));
    }
    return room;
  }
}
