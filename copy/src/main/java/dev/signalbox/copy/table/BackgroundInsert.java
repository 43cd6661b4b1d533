package dev.signalbox.copy.table;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link BulkInsert} on its own thread, so that the next rows are read and converted while
 * the database works. Callers must not reuse the row arrays.
 */
final class BackgroundInsert implements BulkInsert {
  private static final int BATCH_BYTES = 256 * 1024;
  private static final int BATCHES_MAX = 8;
  private static final int CELL_BYTES = 32;

  @FunctionalInterface
  private interface Step {
    void run() throws SQLException;
  }

  /** Not a virtual thread, because DuckDB and SQLite block in native code. */
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().name("copy-insert").daemon().factory());

  private final Deque<CompletableFuture<?>> pending = new ArrayDeque<>();
  private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
  private List<@Nullable Object[]> batch = new ArrayList<>();
  private long batchBytes;

  /** Used only on the background thread, as DuckDB's appender requires. */
  private @Nullable BulkInsert insert;

  BackgroundInsert(Session session, TableName table, List<TargetColumn> columns) {
    submit(() -> insert = BulkInsert.open(session, table, columns));
  }

  /** After a step has failed, the later ones fail with its error. */
  private void submit(Step step) {
    last =
        last.thenRunAsync(
            () -> {
              try {
                step.run();
              } catch (SQLException e) {
                throw new CompletionException(e);
              }
            },
            thread);
    pending.add(last);
  }

  private void await(int remaining) throws SQLException {
    try {
      while (pending.size() > remaining) {
        pending.remove().join();
      }
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case SQLException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        case null, default -> throw e;
      }
    }
  }

  @Override
  public void add(@Nullable Object[] row) throws SQLException {
    batch.add(row);
    for (Object cell : row) {
      batchBytes +=
          CELL_BYTES
              + (cell instanceof String text ? text.length() : 0)
              + (cell instanceof byte[] bytes ? bytes.length : 0);
    }
    if (batchBytes >= BATCH_BYTES) {
      // Drain the queue after a very large row, to limit memory use.
      int remaining = batchBytes > 4L * BATCH_BYTES ? 0 : BATCHES_MAX;
      send();
      await(remaining);
    }
  }

  private void send() {
    List<@Nullable Object[]> rows = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    submit(
        () -> {
          for (@Nullable Object[] row : rows) {
            Objects.requireNonNull(insert).add(row);
          }
        });
  }

  @Override
  public void finish() throws SQLException {
    send();
    submit(() -> Objects.requireNonNull(insert).finish());
    await(0);
  }

  @Override
  public void close() throws SQLException {
    pending.clear();
    last = last.handle((_, _) -> null);
    submit(
        () -> {
          if (insert != null) {
            insert.close();
          }
        });
    try {
      await(0);
    } finally {
      thread.shutdown();
    }
  }
}
