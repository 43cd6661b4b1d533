package dev.signalbox.armada;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Saves the cache in SQLite. Not thread-safe. An unreadable file is recreated, because Armada has
 * all the data.
 */
final class StateFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StateFile.class);
  private static final int FORMAT = 2;

  private static final List<String> TABLES =
      List.of(
          """
          CREATE TABLE job_set (
            id INTEGER PRIMARY KEY,
            queue TEXT NOT NULL,
            name TEXT NOT NULL,
            cursor TEXT NOT NULL,
            quiet_since_ms INTEGER NOT NULL,
            known_ms INTEGER NOT NULL,
            UNIQUE (queue, name))\
          """,
          """
          CREATE TABLE job (
            job_set INTEGER NOT NULL,
            id TEXT NOT NULL,
            state INTEGER NOT NULL,
            coarse INTEGER NOT NULL,
            changed_s INTEGER NOT NULL,
            job_key INTEGER NOT NULL,
            reason TEXT NOT NULL,
            PRIMARY KEY (job_set, id)) WITHOUT ROWID\
          """,
          "PRAGMA user_version = " + FORMAT);

  private static final String PUT_SET =
      """
      INSERT INTO job_set (queue, name, cursor, quiet_since_ms, known_ms) VALUES (?, ?, ?, ?, ?)
      ON CONFLICT (queue, name)
      DO UPDATE SET cursor = excluded.cursor, quiet_since_ms = excluded.quiet_since_ms,
        known_ms = excluded.known_ms
      RETURNING id\
      """;

  private static final String PUT_JOB =
      """
      INSERT OR REPLACE INTO job (job_set, id, state, coarse, changed_s, job_key, reason)
      VALUES (?, ?, ?, ?, ?, ?, ?)\
      """;

  private final Path path;
  private Connection connection;

  private StateFile(Path path) throws SQLException {
    this.path = path;
    this.connection = connect(path);
  }

  static StateFile open(Path file) throws SQLException, IOException {
    try {
      return new StateFile(file);
    } catch (SQLException e) {
      if (!isUseless(e)) {
        throw e;
      }
      delete(file, e);
      return new StateFile(file);
    }
  }

  /** Whether the file's content is unusable, as opposed to an I/O error such as a full disk. */
  private static boolean isUseless(SQLException e) {
    return !(e instanceof SQLiteException sqlite)
        || sqlite.getResultCode() == SQLiteErrorCode.SQLITE_CORRUPT
        || sqlite.getResultCode() == SQLiteErrorCode.SQLITE_NOTADB;
  }

  /** Replaces a file that proved unreadable with an empty one. */
  void beginAnew(SQLException why) throws SQLException, IOException {
    connection.close();
    delete(path, why);
    connection = connect(path);
  }

  private static void delete(Path file, SQLException why) throws IOException {
    LOG.warn("event=armada-states-unreadable file={} action=begin-anew", file, why);
    for (String end : List.of("", "-wal", "-shm")) {
      Files.deleteIfExists(file.resolveSibling(file.getFileName() + end));
    }
  }

  private static Connection connect(Path file) throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    // A power loss may drop the last transactions, but Armada then resends their events.
    config.setSynchronous(SQLiteConfig.SynchronousMode.NORMAL);
    config.setBusyTimeout(2_000);
    // Use a URI, because the driver would split a plain path at a question mark.
    String uri = file.toAbsolutePath().toUri().toASCIIString().replace("?", "%3f");
    Connection connection = config.createConnection("jdbc:sqlite:" + uri);
    try (Statement statement = connection.createStatement()) {
      int format = statement.executeQuery("PRAGMA user_version").getInt(1);
      if (format == 0) {
        for (String table : TABLES) {
          statement.execute(table);
        }
      } else if (format != FORMAT) {
        throw new SQLException("it has format " + format + ", not " + FORMAT);
      }
      connection.setAutoCommit(false);
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  void read(JobCache into) throws SQLException {
    try (Statement sets = connection.createStatement();
        PreparedStatement jobs =
            connection.prepareStatement(
                "SELECT id, state, coarse, changed_s, job_key, reason FROM job WHERE job_set = ?");
        ResultSet set =
            sets.executeQuery(
                "SELECT id, queue, name, cursor, quiet_since_ms, known_ms FROM job_set")) {
      while (set.next()) {
        JobSet restored =
            into.restore(
                new JobSet.Key(set.getString(2), set.getString(3)),
                set.getString(4),
                set.getLong(5),
                set.getLong(6));
        jobs.setLong(1, set.getLong(1));
        try (ResultSet job = jobs.executeQuery()) {
          while (job.next()) {
            into.restore(restored, JobId.of(job.getString(1)), job(job));
          }
        }
      }
    }
  }

  private static Job job(ResultSet row) throws SQLException {
    return new Job(
        JobState.forNumber(row.getInt(2)),
        State.forNumber(row.getInt(3)),
        row.getInt(4),
        row.getLong(5),
        row.getString(6),
        0);
  }

  void write(Collection<JobSet.Unwritten> sets) throws SQLException {
    transaction(
        () -> {
          try (PreparedStatement putSet = connection.prepareStatement(PUT_SET);
              PreparedStatement putJob = connection.prepareStatement(PUT_JOB)) {
            for (JobSet.Unwritten set : sets) {
              putSet.setString(1, set.key().queue());
              putSet.setString(2, set.key().name());
              putSet.setString(3, set.cursor());
              putSet.setLong(4, set.quietSinceMs());
              putSet.setLong(5, set.knownMs());
              long id;
              try (ResultSet row = putSet.executeQuery()) {
                id = row.getLong(1);
              }
              for (Map.Entry<JobId, Job> job : set.jobs().entrySet()) {
                put(putJob, id, job.getKey(), job.getValue());
              }
            }
          }
        });
  }

  private static void put(PreparedStatement statement, long set, JobId id, Job job)
      throws SQLException {
    statement.setLong(1, set);
    statement.setString(2, id.text());
    statement.setInt(3, job.state().getNumber());
    statement.setInt(4, job.coarse().getNumber());
    statement.setInt(5, job.changedSeconds());
    statement.setLong(6, job.key());
    statement.setString(7, job.reason());
    statement.executeUpdate();
  }

  void forget(JobSet.Key key) throws SQLException {
    transaction(
        () -> {
          String which = " (SELECT id FROM job_set WHERE queue = ? AND name = ?)";
          for (String delete :
              List.of("DELETE FROM job WHERE job_set IN", "DELETE FROM job_set WHERE id IN")) {
            try (PreparedStatement statement = connection.prepareStatement(delete + which)) {
              statement.setString(1, key.queue());
              statement.setString(2, key.name());
              statement.executeUpdate();
            }
          }
        });
  }

  private interface Work {
    void run() throws SQLException;
  }

  private void transaction(Work work) throws SQLException {
    try {
      work.run();
      connection.commit();
    } catch (SQLException e) {
      try {
        connection.rollback();
      } catch (SQLException notBegun) {
        e.addSuppressed(notBegun);
      }
      throw e;
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
