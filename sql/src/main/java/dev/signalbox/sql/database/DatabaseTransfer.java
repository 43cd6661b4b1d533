package dev.signalbox.sql.database;

import dev.signalbox.rows.sql.DatabaseFrame;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;

/**
 * Backs up, checks or replaces the DuckDB file that SQL tasks use by default. Runs as the OS user
 * that owns the file, and takes the same lock as SQL programs. Input and output are {@link
 * DatabaseFrame}s.
 */
public final class DatabaseTransfer {
  private static final List<DatabaseFrame> FILES = List.of(DatabaseFrame.FILE, DatabaseFrame.LOG);

  private final Path database;
  private final DatabaseFrame.Receiver out;
  private final StderrLog silent = new StderrLog(new PrintStream(OutputStream.nullOutputStream()));

  private DatabaseTransfer(Path database, DatabaseFrame.Receiver out) {
    this.database = database;
    this.out = out;
  }

  /** Returns the exit code. */
  public static int run(
      String action, Path database, InputStream in, OutputStream frames, StderrLog log) {
    var transfer = new DatabaseTransfer(database, DatabaseFrame.writer(frames));
    try {
      String result =
          switch (action) {
            case "read" -> transfer.read();
            case "check" -> transfer.check();
            case "replace" -> transfer.replace(in);
            default -> throw new IOException("unknown action " + action);
          };
      transfer.out.accept(DatabaseFrame.END, result.getBytes(StandardCharsets.UTF_8));
      return 0;
    } catch (IOException | SQLException e) {
      log.line(
          e instanceof AccessDeniedException
              ? e.getMessage() + ": permission denied"
              : e instanceof NoSuchFileException
                  ? e.getMessage() + " does not exist"
                  : String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return 1;
  }

  private String read() throws IOException, InterruptedException {
    try (DatabaseLock _ = lock(database, true)) {
      for (DatabaseFrame kind : FILES) {
        Path file = file(kind, database);
        if (Files.isRegularFile(file)) {
          kind.send(Files.newInputStream(file), out);
        } else if (kind == DatabaseFrame.FILE || !Files.notExists(file)) {
          throw new IOException(file + " is not a regular file");
        }
      }
    }
    return "";
  }

  /** Reads every value, so that DuckDB verifies the checksums of its blocks. */
  private String check() throws SQLException {
    Properties settings = new Properties();
    DuckDbCompatibility.SETTINGS.forEach(settings::setProperty);
    // Users' tasks wrote this database file, but the check runs with an operator's privileges, so
    // deny DuckDB access to other files and to the network.
    settings.setProperty("enable_external_access", "false");
    settings.setProperty("autoinstall_known_extensions", "false");
    settings.setProperty("memory_limit", "1GB");
    try (Connection connection = new DuckDBDriver().connect("jdbc:duckdb:" + database, settings)) {
      return describe(connection, ", system.main.max(system.main.hash(columns(*)))");
    }
  }

  private static String describe(Connection connection, String moreColumns) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      List<String> tables = new ArrayList<>();
      try (ResultSet rows =
          statement.executeQuery(
              "select database_name, schema_name, table_name from system.main.duckdb_tables()")) {
        while (rows.next()) {
          tables.add(
              Stream.of(rows.getString(1), rows.getString(2), rows.getString(3))
                  .map(DuckDbEngine::quoted)
                  .collect(Collectors.joining(".")));
        }
      }
      long count = 0;
      for (String table : tables) {
        try (ResultSet rows =
            statement.executeQuery("select count(*)" + moreColumns + " from " + table)) {
          rows.next();
          count += rows.getLong(1);
        }
      }
      return tables.size()
          + (tables.size() == 1 ? " table, " : " tables, ")
          + count
          + (count == 1 ? " row" : " rows");
    }
  }

  private String replace(InputStream in) throws IOException, SQLException, InterruptedException {
    // Keep the file name in the staging directory: DuckDB names the catalog after the file.
    Path next = database.resolveSibling("restoring").resolve(database.getFileName());
    try (DatabaseLock _ = lock(next, false)) {
      try {
        delete(next);
        String content = receive(in, next);
        try (DatabaseLock _ = lock(database, false)) {
          String notice = setAside();
          Files.move(next, database, StandardCopyOption.ATOMIC_MOVE);
          sync(database.resolveSibling("."));
          return content + notice;
        }
      } finally {
        delete(next);
      }
    }
  }

  /** Merges the write-ahead log into the file, so that one rename replaces the database. */
  private static String receive(InputStream in, Path next) throws IOException, SQLException {
    Optional<String> end =
        DatabaseFrame.read(
            in,
            (kind, data) ->
                Files.write(
                    file(kind, next), data, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
    if (end.isEmpty() || !Files.exists(next)) {
      throw new IOException("the database has arrived incomplete");
    }
    String content;
    try (DuckDBConnection connection = DuckDbEngine.connect(next.toString(), next)) {
      DuckDbEngine.execute(connection, "checkpoint");
      content = describe(connection, "");
    }
    sync(next);
    return content;
  }

  private String setAside() throws IOException {
    Path old = database.resolveSibling("replaced-" + System.currentTimeMillis() + ".duckdb");
    if (Files.exists(database)) {
      // Link instead of renaming: a crash between two renames would leave no database file.
      Files.createLink(old, database);
    }
    if (Files.exists(file(DatabaseFrame.LOG, database))) {
      Files.move(file(DatabaseFrame.LOG, database), file(DatabaseFrame.LOG, old));
    }
    return Files.exists(old) ? ". The replaced database is " + old : "";
  }

  /** Acquires the lock. Gives up if the server stops reading this process's output. */
  private DatabaseLock lock(Path file, boolean shared) throws IOException, InterruptedException {
    FutureTask<DatabaseLock> lock =
        new FutureTask<>(() -> DatabaseLock.acquire(Path.of(file + ".lock"), shared, silent));
    Thread.ofPlatform().name("database-lock").daemon().start(lock);
    while (true) {
      try {
        return lock.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        out.accept(DatabaseFrame.WAITING, new byte[0]);
      } catch (ExecutionException e) {
        throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
      }
    }
  }

  private static Path file(DatabaseFrame kind, Path database) {
    return Path.of(kind.fileOf(database.toString()));
  }

  private static void delete(Path database) throws IOException {
    for (DatabaseFrame kind : FILES) {
      Files.deleteIfExists(file(kind, database));
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }
}
