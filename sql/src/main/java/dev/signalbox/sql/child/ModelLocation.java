package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Source;
import dev.signalbox.sql.extended.ExtendedException;
import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the extended statements of a run store their models and results.
 *
 * @param other null for the program's own data source
 * @param run the id that a new version of a model records
 */
record ModelLocation(@Nullable Opener other, String run) {
  static final ModelLocation OWN = new ModelLocation(null, "");

  @FunctionalInterface
  interface Opener {
    Database open(boolean onlyReads) throws RejectedException, InterruptedException;
  }

  /** The location for a script that queries {@code source} and stores models in {@code target}. */
  ModelLocation in(Source target, Source source, Opener opener) throws RejectedException {
    if (target.isSameAs(source)) {
      return this;
    }
    if (Set.of("duckdb", "sqlite").contains(Datasource.kind(target.url()))
        && !Datasource.isFile(target.url())) {
      throw new RejectedException(
          ErrorCode.MODEL_UNSUPPORTED_DATABASE,
          "a database in memory would lose the models and results. Store them in a file or on a server.");
    }
    if (isDuckDb(source) && isDuckDb(target)) {
      throw new RejectedException(
          ErrorCode.MODEL_UNSUPPORTED_DATABASE,
          "a program cannot open two DuckDB data sources. ATTACH the other file, and write DATABASE.TABLE.");
    }
    return new ModelLocation(opener, run);
  }

  private static boolean isDuckDb(Source source) {
    return Set.of(Datasource.DEFAULT, "duckdb").contains(Datasource.kind(source.url()));
  }

  /**
   * Opens the database for models and results; null if that is the program's own. It is opened for
   * one statement at a time, so that other tasks can use a database file in between.
   */
  @Nullable Database open(boolean onlyReads) throws SQLException {
    try {
      return other == null ? null : other.open(onlyReads);
    } catch (RejectedException e) {
      throw new ExtendedException(
          ErrorCode.SQL_DATABASE_UNAVAILABLE,
          ErrorCode.SQL_DATABASE_UNAVAILABLE.textOf(String.valueOf(e.getMessage())));
    } catch (InterruptedException e) {
      throw new SQLException("cancelled", "57014", e);
    }
  }
}
