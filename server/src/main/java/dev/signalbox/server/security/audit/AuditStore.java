package dev.signalbox.server.security.audit;

import dev.signalbox.api.members.v1.PullAuditResponse;
import dev.signalbox.api.v1.AuditEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConfig;

/**
 * Stores all servers' audit entries in one SQLite file. Thread-safe; every method may block.
 *
 * <p>An entry's id is its origin (the server process that wrote it) and a sequence number. Ids are
 * thus never reused, even if a data directory is copied or rolled back. The row id combines a local
 * number for the origin with the sequence number, so copying needs no extra index.
 */
final class AuditStore implements AutoCloseable {
  private static final int SEQUENCE_BITS = 40;
  private static final int PULL_BYTES_MAX = 1024 * 1024;
  private static final int DELETE_ROWS_MAX = 2_000;
  private static final int TRIM_ROWS_MAX = 200;

  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE IF NOT EXISTS origins (number INTEGER PRIMARY KEY, name TEXT NOT NULL UNIQUE, position INTEGER NOT NULL)",
          "CREATE TABLE IF NOT EXISTS entries (id INTEGER PRIMARY KEY, time INTEGER NOT NULL, caller TEXT NOT NULL, namespace TEXT NOT NULL, operation TEXT NOT NULL, denied INTEGER NOT NULL, body BLOB NOT NULL)",
          "CREATE INDEX IF NOT EXISTS by_time ON entries (time)",
          "CREATE INDEX IF NOT EXISTS by_caller ON entries (caller, time)",
          "CREATE INDEX IF NOT EXISTS by_namespace ON entries (namespace, time)",
          "CREATE INDEX IF NOT EXISTS by_operation ON entries (operation, time)",
          "CREATE INDEX IF NOT EXISTS by_denial ON entries (time) WHERE denied = 1");

  /** A server process that wrote entries: its local number, and its last sequence number seen. */
  private record Origin(long number, long position) {}

  private interface Work<T> {
    T on(Connection connection) throws SQLException;
  }

  private final Path file;
  private final ReentrantLock writing = new ReentrantLock(true);
  private volatile Map<String, Origin> origins = Map.of();
  private volatile @Nullable Connection writer;
  private boolean closed;

  /** The file is created on first use. */
  AuditStore(Path file) {
    this.file = file;
  }

  static String id(String origin, long sequence) {
    return origin + "-" + sequence;
  }

  /** Atomically adds the entries not yet stored. Each server process's entries must be in order. */
  void add(List<AuditEntry> entries) throws IOException {
    write(
        connection -> {
          Map<String, Origin> next = new HashMap<>(origins);
          insert(connection, entries, next);
          try (var save = connection.prepareStatement("REPLACE INTO origins VALUES (?, ?, ?)")) {
            for (var origin : next.entrySet()) {
              if (!origin.getValue().equals(origins.get(origin.getKey()))) {
                save.setLong(1, origin.getValue().number());
                save.setString(2, origin.getKey());
                save.setLong(3, origin.getValue().position());
                save.executeUpdate();
              }
            }
          }
          connection.commit();
          origins = Map.copyOf(next);
          return true;
        });
  }

  private static void insert(
      Connection connection, List<AuditEntry> entries, Map<String, Origin> origins)
      throws SQLException {
    try (var insert =
        connection.prepareStatement("INSERT INTO entries VALUES (?, ?, ?, ?, ?, ?, ?)")) {
      for (AuditEntry entry : entries) {
        int dash = entry.getId().lastIndexOf('-');
        String name = entry.getId().substring(0, dash);
        long sequence = Long.parseLong(entry.getId().substring(dash + 1));
        Origin origin = origins.getOrDefault(name, new Origin(origins.size() + 1, 0));
        if (sequence > origin.position()) {
          origins.put(name, new Origin(origin.number(), sequence));
          insert.setLong(1, origin.number() << SEQUENCE_BITS | sequence);
          insert.setLong(2, AuditTimes.micros(entry));
          insert.setString(3, entry.getCaller());
          insert.setString(4, entry.getNamespace());
          insert.setString(5, entry.getOperation());
          insert.setBoolean(6, entry.getOutcome().equals(CallEntries.DENIED));
          insert.setBytes(7, entry.toByteArray());
          insert.addBatch();
        }
      }
      insert.executeBatch();
    }
  }

  /** Deletes some entries from before a time, and returns whether there may be more. */
  boolean expire(long beforeMicros) throws IOException {
    return write(
        connection -> {
          try (var delete =
              connection.prepareStatement(
                  "DELETE FROM entries WHERE id IN (SELECT id FROM entries WHERE time < ? LIMIT ?)")) {
            delete.setLong(1, beforeMicros);
            delete.setInt(2, DELETE_ROWS_MAX);
            int deleted = delete.executeUpdate();
            connection.commit();
            return deleted == DELETE_ROWS_MAX;
          }
        });
  }

  /**
   * Deletes some of the oldest entries if the pages in use exceed a size, and returns whether it
   * did. New entries reuse the freed pages.
   */
  boolean trim(long bytesMax) throws IOException {
    return write(
        connection -> {
          try (var delete =
              connection.prepareStatement(
                  """
                  DELETE FROM entries WHERE id IN (SELECT id FROM entries ORDER BY time LIMIT (
                    SELECT iif((page_count - freelist_count) * page_size > ?, ?, 0)
                    FROM pragma_page_count, pragma_freelist_count, pragma_page_size))
                  """)) {
            delete.setLong(1, bytesMax);
            delete.setInt(2, TRIM_ROWS_MAX);
            int deleted = delete.executeUpdate();
            connection.commit();
            return deleted > 0;
          }
        });
  }

  /** The last stored sequence number of each origin (server process). */
  Map<String, Long> positions() throws IOException {
    open();
    Map<String, Long> positions = new HashMap<>();
    origins.forEach((name, origin) -> positions.put(name, origin.position()));
    return positions;
  }

  /** The next entries after the given sequence numbers, which are keyed by server process. */
  PullAuditResponse after(Map<String, Long> positions) throws IOException {
    open();
    Map<Long, Long> firstRows = new TreeMap<>();
    origins.forEach(
        (name, origin) -> {
          long position = positions.getOrDefault(name, 0L);
          if (position < origin.position()) {
            firstRows.put(origin.number(), origin.number() << SEQUENCE_BITS | position + 1);
          }
        });
    var response = PullAuditResponse.newBuilder();
    if (firstRows.isEmpty()) {
      return response.build();
    }
    try (Connection reader = reader();
        var select =
            reader.prepareStatement(
                "SELECT body FROM entries WHERE id >= ? AND id < ? ORDER BY id")) {
      int bytes = 0;
      for (var first : firstRows.entrySet()) {
        select.setLong(1, first.getValue());
        select.setLong(2, (first.getKey() + 1) << SEQUENCE_BITS);
        try (ResultSet rows = select.executeQuery()) {
          while (rows.next()) {
            if (bytes > PULL_BYTES_MAX) {
              return response.setMore(true).build();
            }
            byte[] body = rows.getBytes(1);
            bytes += body.length;
            response.addEntries(AuditEntry.parseFrom(body));
          }
        }
      }
      return response.build();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  AuditQuery.Page list(AuditQuery query) throws IOException {
    open();
    try (Connection reader = reader()) {
      return query.run(reader);
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private Connection reader() throws SQLException {
    SQLiteConfig config = new SQLiteConfig();
    config.setReadOnly(true);
    return connect(config);
  }

  private Connection connect(SQLiteConfig config) throws SQLException {
    config.setBusyTimeout(5_000);
    return config.createConnection(
        "jdbc:sqlite:" + file.toAbsolutePath().toUri().toASCIIString().replace("?", "%3f"));
  }

  void open() throws IOException {
    if (writer == null) {
      write(_ -> true);
    }
  }

  private <T> T write(Work<T> work) throws IOException {
    writing.lock();
    try {
      if (closed) {
        throw new IOException("the server is stopping");
      }
      Connection connection = writer;
      return work.on(connection == null ? openWriter() : connection);
    } catch (SQLException e) {
      // Closing rolls back. The next write reopens the database, and reloads the sequence numbers.
      closeWriter();
      throw failure(e);
    } finally {
      writing.unlock();
    }
  }

  private Connection openWriter() throws IOException, SQLException {
    Files.createDirectories(
        Objects.requireNonNull(file.getParent()),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    SQLiteConfig config = new SQLiteConfig();
    config.setJournalMode(SQLiteConfig.JournalMode.WAL);
    config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
    config.setJournalSizeLimit(16 * 1024 * 1024);
    config.setCacheSize(-8_192);
    Connection connection = connect(config);
    try (Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      for (String definition : SCHEMA) {
        statement.execute(definition);
      }
      Map<String, Origin> stored = new HashMap<>();
      try (ResultSet rows = statement.executeQuery("SELECT name, number, position FROM origins")) {
        while (rows.next()) {
          stored.put(rows.getString(1), new Origin(rows.getLong(2), rows.getLong(3)));
        }
      }
      connection.commit();
      origins = Map.copyOf(stored);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    writer = connection;
    return connection;
  }

  private void closeWriter() throws IOException {
    Connection connection = writer;
    writer = null;
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  private IOException failure(SQLException e) {
    return new IOException(file + ": " + e.getMessage(), e);
  }

  @Override
  public void close() throws IOException {
    writing.lock();
    try {
      closed = true;
      closeWriter();
    } finally {
      writing.unlock();
    }
  }
}
