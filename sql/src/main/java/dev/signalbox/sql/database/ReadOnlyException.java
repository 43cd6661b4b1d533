package dev.signalbox.sql.database;

import java.sql.SQLException;

/**
 * A statement tried to write to a database opened read-only. It had no effect and no output, so it
 * can be retried with write access.
 */
public final class ReadOnlyException extends SQLException {
  private static final long serialVersionUID = 1L;

  ReadOnlyException(SQLException rejection) {
    super(rejection);
  }
}
