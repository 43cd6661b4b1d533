package dev.signalbox.server.store.history;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Opens SQLite connections and classifies their errors. */
final class Sqlite {
  private Sqlite() {}

  /** Opens a file's only write connection, and creates the file if necessary. */
  static Connection writer(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    // Commits survive a process kill. A power loss may roll back the latest transactions, which the
    // Raft log's replay then repeats. flush() syncs.
    config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
    config.setBusyTimeout(2_000);
    config.setCacheSize(-8_192);
    config.setJournalSizeLimit(16 * 1024 * 1024);
    return withPragma(connect(file, "", config), "wal_autocheckpoint = 2000");
  }

  /** Reads a file that is being written. */
  static Connection liveReader(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setBusyTimeout(2_000);
    // Open read-write, because a read-only connection cannot clean up a leftover WAL.
    config.setPragma(SQLiteConfig.Pragma.CACHE_SIZE, "-512");
    return withPragma(connect(file, "?mode=rw", config), "query_only = 1");
  }

  private static Connection withPragma(Connection connection, String pragma) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA " + pragma);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    return connection;
  }

  /** Reads a file that never changes again, without locks. */
  static Connection sealedReader(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    config.setCacheSize(-512);
    return connect(file, "?immutable=1&mode=ro", config);
  }

  private static Connection connect(Path file, String parameters, SQLiteConfig config)
      throws SQLException {
    // Use a URI, because the driver would split a plain path at a question mark.
    String uri = file.toAbsolutePath().toUri().toASCIIString().replace("?", "%3f");
    return config.createConnection("jdbc:sqlite:" + uri + parameters);
  }

  /** Whether the file itself is bad, so that trying again cannot help. */
  static boolean damaged(Exception e) {
    return e instanceof SQLiteException sqlite
        && ((sqlite.getResultCode().code & 0xff) == SQLiteErrorCode.SQLITE_CORRUPT.code
            || (sqlite.getResultCode().code & 0xff) == SQLiteErrorCode.SQLITE_NOTADB.code);
  }

  static boolean full(Exception e) {
    return e instanceof SQLiteException sqlite
        && (sqlite.getResultCode().code & 0xff) == SQLiteErrorCode.SQLITE_FULL.code;
  }

  static IOException io(String what, SQLException e) {
    return new IOException(what + ": " + e.getMessage(), e);
  }
}
