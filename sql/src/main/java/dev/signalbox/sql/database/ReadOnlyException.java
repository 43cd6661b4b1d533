package dev.signalbox.sql.database;

import java.sql.SQLException;

/** A write to a read-only database. It had no effect and no output, so it can be retried. */
public final class ReadOnlyException extends SQLException {
  private static final long serialVersionUID = 1L;

  ReadOnlyException(SQLException rejection) {
    super(rejection);
  }
}
