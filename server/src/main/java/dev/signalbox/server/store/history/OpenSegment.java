package dev.signalbox.server.store.history;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.platform.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * The segment that is being written, with its only write connection. Only the writer's thread uses
 * it. Small columns and run bodies are in separate tables, so that listing runs reads only a
 * quarter of the pages.
 */
final class OpenSegment implements AutoCloseable {
  static final int FORMAT = 1;

  private final Path file;
  private final long number;
  private final Connection connection;
  private final PreparedStatement insertRun;
  private final PreparedStatement insertBody;
  private final PreparedStatement setIndex;
  private long index;
  private long runs;

  private OpenSegment(Path file, long number, Connection connection) throws SQLException {
    this.file = file;
    this.number = number;
    this.connection = connection;
    insertRun =
        connection.prepareStatement("INSERT OR REPLACE INTO run VALUES (?, ?, ?, ?, ?, ?, ?)");
    insertBody = connection.prepareStatement("INSERT OR REPLACE INTO body VALUES (?, ?)");
    setIndex = connection.prepareStatement("UPDATE applied SET log_index = ?");
    index = number("SELECT log_index FROM applied");
    runs = number("SELECT count(*) FROM run");
    connection.setAutoCommit(false);
  }

  /** Opens the file, or creates one that starts after the log index {@code indexBefore}. */
  static OpenSegment open(Path file, long number, long indexBefore)
      throws SQLException, IOException {
    Connection connection = Sqlite.writer(file);
    try {
      create(connection, indexBefore, file);
      return new OpenSegment(file, number, connection);
    } catch (SQLException | IOException e) {
      connection.close();
      throw e;
    }
  }

  private static void create(Connection connection, long indexBefore, Path file)
      throws SQLException, IOException {
    try (Statement statement = connection.createStatement()) {
      int format;
      try (ResultSet row = statement.executeQuery("PRAGMA user_version")) {
        format = row.getInt(1);
      }
      if (format == FORMAT) {
        return;
      }
      if (format != 0) {
        throw new CodedIOException(
            ErrorCode.HISTORY_WRONG_VERSION,
            ("%s has format %s, but this version supports format %s. Start the version of"
                    + " Signalbox that wrote it.")
                .formatted(file, format, FORMAT));
      }
      connection.setAutoCommit(false);
      statement.execute(
          "CREATE TABLE IF NOT EXISTS run (id INTEGER PRIMARY KEY, name TEXT NOT NULL,"
              + " queue TEXT NOT NULL, state INTEGER NOT NULL, created_ms INTEGER NOT NULL,"
              + " ended_ms INTEGER NOT NULL, summary BLOB NOT NULL)");
      statement.execute(
          "CREATE TABLE IF NOT EXISTS body (id INTEGER PRIMARY KEY, body BLOB NOT NULL)");
      statement.execute("CREATE TABLE IF NOT EXISTS applied (log_index INTEGER NOT NULL)");
      statement.execute("INSERT INTO applied VALUES (" + indexBefore + ")");
      statement.execute("PRAGMA user_version = " + FORMAT);
      connection.commit();
      connection.setAutoCommit(true);
    }
    // Sync the directory, or a power loss could lose the new file despite its synced content.
    Path dir = file.toAbsolutePath().getParent();
    if (dir != null) {
      Disk.sync(dir);
    }
  }

  long segment() {
    return number;
  }

  /** The last log index whose runs are all in this segment or an earlier one. */
  long index() {
    return index;
  }

  long runs() {
    return runs;
  }

  /** Atomically writes the runs and the new log index. */
  void write(List<FinishedRun> batch, long newIndex) throws SQLException {
    try {
      for (FinishedRun run : batch) {
        insertRun.setLong(1, run.id());
        insertRun.setString(2, run.name());
        insertRun.setString(3, run.queue());
        insertRun.setInt(4, run.state());
        insertRun.setLong(5, run.createdMs());
        insertRun.setLong(6, run.endedMs());
        insertRun.setBytes(7, run.summary());
        insertRun.executeUpdate();
        insertBody.setLong(1, run.id());
        insertBody.setBytes(2, BodyCodec.pack(run.body()));
        insertBody.executeUpdate();
      }
      setIndex.setLong(1, newIndex);
      setIndex.executeUpdate();
      connection.commit();
    } catch (SQLException e) {
      rollback(e);
      throw e;
    }
    index = newIndex;
    runs += batch.size();
  }

  /** Deletes the runs, ignoring ids that are not in this segment. */
  void delete(long[] ids) throws SQLException {
    int deleted = 0;
    try (PreparedStatement run = connection.prepareStatement("DELETE FROM run WHERE id = ?");
        PreparedStatement body = connection.prepareStatement("DELETE FROM body WHERE id = ?")) {
      for (long id : ids) {
        run.setLong(1, id);
        deleted += run.executeUpdate();
        body.setLong(1, id);
        body.executeUpdate();
      }
      connection.commit();
    } catch (SQLException e) {
      rollback(e);
      throw e;
    }
    runs -= deleted;
  }

  /** Syncs committed transactions to disk. */
  void sync() throws IOException {
    Path wal = wal(file);
    for (Path path : Files.exists(wal) ? List.of(wal, file) : List.of(file)) {
      Disk.sync(path);
    }
  }

  /** Creates indexes and checkpoints the WAL. The file is then self-contained and read-only. */
  SegmentInfo seal() throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String column : List.of("name", "queue", "state")) {
        statement.execute("CREATE INDEX IF NOT EXISTS run_" + column + " ON run(" + column + ")");
      }
      connection.commit();
    } catch (SQLException e) {
      rollback(e);
      throw e;
    }
    SegmentInfo info = SegmentScan.scan(connection, number);
    connection.commit();
    checkpoint();
    return info;
  }

  private void checkpoint() throws SQLException {
    connection.setAutoCommit(true);
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("PRAGMA wal_checkpoint(TRUNCATE)")) {
      if (row.next() && row.getInt(1) != 0) {
        throw new SQLException("readers keep the WAL of " + file + " in use");
      }
    } finally {
      connection.setAutoCommit(false);
    }
  }

  static Path wal(Path file) {
    return file.resolveSibling(file.getFileName() + "-wal");
  }

  static Path shm(Path file) {
    return file.resolveSibling(file.getFileName() + "-shm");
  }

  private void rollback(SQLException cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      // SQLite may have rolled back already, as it does on a full disk.
      cause.addSuppressed(e);
    }
  }

  private long number(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      if (!row.next()) {
        throw new SQLException(file + " has no applied index");
      }
      return row.getLong(1);
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
