package dev.signalbox.sql.child;

import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;

/**
 * Records which SQL caused an error. An extended statement sends several, and the database reports
 * a position within the one that failed.
 */
public final class FailedSql extends Exception {
  private static final long serialVersionUID = 1;

  private final String sql;

  private FailedSql(String sql) {
    super(null, null, false, false);
    this.sql = sql;
  }

  /** Attaches the SQL to the error, and returns the error. The first SQL attached wins. */
  public static SQLException mark(SQLException error, String sql) {
    error.addSuppressed(new FailedSql(sql));
    return error;
  }

  static Optional<String> of(SQLException error) {
    return Arrays.stream(error.getSuppressed())
        .filter(FailedSql.class::isInstance)
        .map(mark -> ((FailedSql) mark).sql)
        .findFirst();
  }
}
