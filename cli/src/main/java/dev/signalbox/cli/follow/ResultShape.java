package dev.signalbox.cli.follow;

import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.arrow.ArrowStream;
import dev.signalbox.cli.rows.Format;
import dev.signalbox.cli.terminal.Screen;
import dev.signalbox.core.job.Datasource;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How results are shown.
 *
 * @param limit the maximum rows per result
 * @param typing whether values always match their column's declared type
 * @param attemptsMax how many attempts each task may have; empty for a single program without
 *     retries
 * @param pictures the directory to save pictures in
 */
public record ResultShape(
    Format format,
    long limit,
    ArrowStream.Typing typing,
    Map<String, Integer> attemptsMax,
    @Nullable Path pictures) {
  /** Databases that enforce column types. */
  private static final Set<String> STATIC =
      Set.of("duckdb", "postgresql", "postgres", "mysql", "mariadb");

  /** The default row limit for tables. */
  public static final long TABLE_ROWS = 100;

  public ResultShape {
    attemptsMax = Map.copyOf(attemptsMax);
  }

  public ResultShape(Format format, long limit, @Nullable Path pictures) {
    this(format, limit, ArrowStream.Typing.STATIC, Map.of(), pictures);
  }

  /** Returns a copy with the data source's column typing. Empty means the default source. */
  public ResultShape of(String datasource) {
    boolean known = !Datasource.isUrl(datasource) || STATIC.contains(Datasource.kind(datasource));
    ArrowStream.Typing its = known ? ArrowStream.Typing.STATIC : ArrowStream.Typing.DYNAMIC;
    return new ResultShape(format, limit, its, attemptsMax, pictures);
  }

  /** Returns a copy with these tasks' attempt limits, adapted to their data source. */
  public ResultShape of(List<TaskSpec> tasks) {
    Map<String, Integer> attempts = new HashMap<>();
    for (TaskSpec task : tasks) {
      int retries = task.getSql().getRetryStatement() ? 0 : task.getRetry().getCount();
      attempts.put(task.getName(), task.getRepeats() ? LastAttempt.MAY_REPEAT : retries + 1);
    }
    // The data source's column typing matters only to machine-readable formats. Those support only
    // one task's results, so the first task's data source is enough.
    String datasource = tasks.isEmpty() ? "" : tasks.getFirst().getSql().getDatasource();
    return new ResultShape(format, limit, of(datasource).typing(), attempts, pictures);
  }

  /** Tables show every attempt's results, and machine-readable formats only the last one's. */
  Results results(Screen screen, boolean prefixed) {
    return results(screen, prefixed, format.isMachineReadable());
  }

  Results results(Screen screen, boolean prefixed, boolean oneAttempt) {
    StatementEnds ends = new StatementEnds(screen, prefixed);
    Results shown =
        format.isMachineReadable()
            ? new ResultRows(screen, this, ends)
            : new ResultTables(screen, prefixed, limit, ends);
    Results rows = new Pictures(shown, screen, pictures);
    return new AdoptedResults(oneAttempt ? new LastAttempt(rows, attemptsMax) : rows);
  }
}
