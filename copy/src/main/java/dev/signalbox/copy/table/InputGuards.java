package dev.signalbox.copy.table;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.job.CopyOptions.Alter;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Rejects input that would succeed, but leave the table with less than it should have. */
public final class InputGuards {
  /**
   * Only a warning: a later task may empty a staging table, and a state can advance without rows.
   */
  public static final String EMPTY_TABLE =
      WarningCode.COPY_MISSING_HISTORY.prefix()
          + "the table was empty, but the task's state has advanced, so earlier rows may be missing. To start over, run \"signalbox state clear JOB TASK\".";

  /** A JSON field is not optional if at least so many rows have it, and none lacks it. */
  public static final int REQUIRED_ROWS = 10;

  private InputGuards() {}

  /** Whether the task's state says that the table should have earlier rows. */
  public static boolean expectsRows(CopyOrder order) {
    Mode mode = order.spec().mode();
    return order.settings().resumes() && (mode == Mode.APPEND || mode == Mode.MERGE);
  }

  /** Call this if the table does not exist. Returns a warning. */
  public static Optional<String> requireInitialState(Session session, CopyOrder order) {
    Mode mode = order.spec().mode();
    if (mode == Mode.WINDOW) {
      return Optional.of(
          WarningCode.COPY_MISSING_HISTORY.prefix()
              + "the table is new, so it has only this run's window. To copy earlier windows, run \"signalbox backfill\".");
    }
    if (!expectsRows(order)) {
      return Optional.empty();
    }
    String problem =
        "the table is gone, but the task's state has advanced, so the earlier rows would be missing. To start over, run \"signalbox state clear JOB TASK\". To go on without them, create the table first";
    // A job of version 1 may append to a staging table that a later task drops.
    if (order.settings().protects()
        || (mode == Mode.MERGE
            && !session.keeps(
                "a merge creates a missing table although its state has advanced", "it fails"))) {
      throw CopyErrors.invalid(problem);
    }
    return Optional.of(WarningCode.COPY_MISSING_HISTORY.prefix() + problem + ".");
  }

  /** Call this if the rows share no column with the existing table. Returns a warning. */
  public static Optional<String> requireConsent(Session session, CopyOrder order, RowSource rows) {
    CopySpec spec = order.spec();
    boolean replaces = spec.mode() == Mode.REPLACE;
    if (replaces && (order.settings().options().alter() == Alter.ANY || spec.replicates())) {
      return Optional.empty();
    }
    List<String> names =
        rows.columns(session.product(), false).stream().map(SourceColumn::name).toList();
    String problem =
        (spec.loads()
                    ? "the file names none of the table's columns, only %s. If its first line is not the header, set \"skip\" or \"names\" in \"load\""
                    : "the result has none of the table's columns, only %s")
                .formatted(abridged(names))
            + (replaces ? ". To replace them all, set \"alter: true\" in \"into\"" : "");
    // Release 0.5 rejected only a guessed header, and through a drop-in driver not even that.
    boolean known = rows.hasGuessedHeader() && session.product() != Session.Product.OTHER;
    boolean suspect =
        rows.hasGuessedHeader()
            || (spec.loads()
                && ((rows.isComplete() && rows.count() == 0)
                    || names.stream().anyMatch(name -> name.matches("[-+]?[0-9][0-9.,:/ -]*"))));
    if (!replaces
        || order.settings().protects()
        || known
        || (suspect
            && !session.keeps(
                "a file with a doubtful header replaces all columns", "it is rejected"))) {
      throw CopyErrors.invalid(problem);
    }
    return Optional.of(WarningCode.COPY_NO_SHARED_COLUMN.prefix() + problem + ".");
  }

  private static String abridged(List<String> names) {
    return names.stream().limit(3).map(Quoting::quote).collect(Collectors.joining(", "))
        + (names.size() > 3 ? " and %d more".formatted(names.size() - 3) : "");
  }

  /** Rejects a table in which a key has a NULL or occurs twice. */
  public static void requireDistinctKeys(Session session, String relation, List<String> keys)
      throws SQLException, IOException {
    session.query(
        "select %1$s from %2$s group by %1$s having count(*) > 1 or %3$s is null"
            .formatted(session.quote(keys, ", "), relation, session.quote(keys, " is null or ")),
        InputGuards::rejectFirstKey);
  }

  /** Reads a query's result, which has the keys that have a NULL or occur twice. */
  static long rejectFirstKey(Rows bad) throws SQLException {
    if (bad.next()) {
      List<Value> key = bad.values();
      throw CopyErrors.invalid(
          "the key "
              + JsonText.TRUSTING.of(new Value.Array(key))
              + (key.contains(Value.Null.NULL) ? " has a NULL" : " occurs twice in the result"));
    }
    return 0;
  }

  /** Call this when a copy changes the columns of a table whose rows it keeps. */
  static void warnOfChange(Session session, CopyOrder order) {
    if (order.spec().mode() != Mode.REPLACE && order.settings().options().alter() == Alter.OWN) {
      var _ =
          session.keeps(
              "the copy does not change the table's columns",
              "it does, unless \"into\" has \"alter: false\"");
    }
  }

  /** Ends an error about a table that the copy may not change. */
  static String alterAdvice(CopyOrder order) {
    return order.settings().options().alter() == Alter.NONE
        ? ". The job has \"alter: false\" in \"into\", so the copy does not change the table"
        : ". To let the copy add and widen columns, set \"alter: true\" in \"into\"";
  }

  /** Adds that advice to the error for a value that does not fit. */
  static ExtendedException withAlterAdvice(ExtendedException error, CopyOrder order) {
    return CopyErrors.isUnfit(error)
        ? CopyErrors.unfit(
            error.code().textOf(String.valueOf(error.getMessage())) + alterAdvice(order))
        : error;
  }
}
