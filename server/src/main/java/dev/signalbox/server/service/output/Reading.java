package dev.signalbox.server.service.output;

import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.token.Cursor;
import dev.signalbox.core.token.Token;
import dev.signalbox.server.service.common.RunFinder;
import dev.signalbox.server.store.output.OutputSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads a run from a token's position, and records that it has a reader. Not thread-safe. */
public final class Reading implements AutoCloseable {
  /** Clients get messages of at most 4 MiB, gRPC's default limit. */
  private static final int LONG_ROW_BYTES_MAX = 4 * 1024 * 1024;

  private final RunFinder runs;
  private final OutputSource output;
  private final RunWatch watch;
  private Token token;
  private boolean keepsCount;
  private Optional<Run> run = Optional.empty();

  Reading(RunFinder runs, OutputSource output, Token token, RunWatch watch) {
    this.runs = runs;
    this.output = output;
    this.token = token;
    this.watch = watch;
  }

  public RunId id() {
    return token.run();
  }

  /** The token after what has been read so far. */
  public String token() {
    return runs.tokens().encode(token);
  }

  /**
   * Restores how many SQL result items the client has already read (see {@link #results}), if the
   * token lacks that count, as tokens of earlier releases do. Only for runs with one task.
   */
  public void resume(Cursor.Count results) {
    keepsCount = true;
    if (token.cursor().delivered().isEmpty()) {
      Cursor.Delivered first = Cursor.Delivered.nothing(0).with(results, Cursor.Count.ZERO);
      token = token.at(token.cursor().with(List.of(first)));
    }
  }

  /** How many column headers, rows and statement ends of the first task have been read. */
  public Cursor.Count results() {
    return token.cursor().delivered().stream()
        .map(Cursor.Delivered::results)
        .findFirst()
        .orElse(Cursor.Count.ZERO);
  }

  /** The run at the last read; empty if it no longer exists. */
  public Optional<Run> run() {
    return run;
  }

  /**
   * Passes new responses to the rule, rows one by one, until it rejects one. May read a disk, or
   * wait for this server to catch up.
   *
   * @return true if there will be no more responses
   */
  public boolean read(PageRule rule) {
    run = runs.find(token);
    if (run.isEmpty()) {
      return true;
    }
    if (!run.get().state().terminal()) {
      runs.replica().fetched(token.run());
    }
    FetchPage.Filled page =
        FetchPage.fill(
            run.get(),
            token.cursor(),
            output,
            new FetchPage.PageOptions(
                Integer.MAX_VALUE,
                response -> 0,
                RowForm.MESSAGES,
                rule,
                false,
                LONG_ROW_BYTES_MAX),
            keepsCount || token.holdsDelivered());
    if (page.longRowBytes() > 0) {
      rule.reject(page.longRowBytes());
    }
    token = token.at(page.cursor());
    return page.end();
  }

  /** Whether the client has left, or the server is stopping. */
  public boolean over() {
    return watch.isOver();
  }

  public void await(Duration timeout) throws InterruptedException {
    watch.await(timeout);
  }

  @Override
  public void close() {
    watch.close();
  }
}
