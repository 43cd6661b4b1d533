package dev.signalbox.sql.database;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.warning.WarningCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import org.duckdb.DuckDBConnection;
import org.jspecify.annotations.Nullable;

/**
 * Opens DuckDB databases, one at a time. The server's default database and in-memory databases
 * share one DuckDB instance, which is reused while its global state is unchanged. A user's database
 * file gets its own instance, because its path may contain driver options.
 */
public final class DuckDbs {
  private static final int LOCKED_RETRY_MS = 5;
  private static final int LOCKED_SILENT_MS = 1_000;

  private @Nullable DuckDbEngine kept;

  /**
   * Opens the server's default database. A lock file makes programs wait for each other, because
   * DuckDB rejects a second process unless both only read.
   */
  public DuckDb openDefault(String path, boolean reads, StderrLog terminal)
      throws RejectedException, InterruptedException {
    // Start the engine before locking, so that other programs do not wait for the start.
    DuckDbEngine engine = engine(Path.of(path));
    boolean readOnly = reads && Files.exists(Path.of(path));
    try {
      DatabaseLock lock = acquireLock(path, readOnly, terminal);
      return attach(new Attached(engine, path, "default", readOnly, lock), terminal);
    } catch (RejectedException e) {
      if (readOnly) {
        // Retry with write access: the database may need recovery after a killed program.
        return openDefault(path, false, terminal);
      }
      throw e;
    }
  }

  private static DatabaseLock acquireLock(String path, boolean readOnly, StderrLog terminal)
      throws RejectedException, InterruptedException {
    try {
      return DatabaseLock.acquire(Path.of(path + ".lock"), readOnly, terminal);
    } catch (IOException e) {
      throw new RejectedException(
          ErrorCode.SQL_DATABASE_UNAVAILABLE,
          "cannot lock the database " + path + ": " + e + ". Is its disk writable?");
    }
  }

  /**
   * Opens a user's file or {@code :memory:}, which driver options may follow in {@code path}. An
   * in-memory database spills next to {@code defaultPath}.
   */
  public DuckDb openUrl(String path, String defaultPath, StderrLog terminal)
      throws RejectedException, InterruptedException {
    Path beside = Path.of(defaultPath);
    if (path.isEmpty() || path.equals(":memory:")) {
      return attach(new Attached(engine(beside), ":memory:", "memory", false, null), terminal);
    }
    if (path.matches("[^;:]*\\?\\w+=.*")) {
      terminal.line(
          WarningCode.SQL_IGNORED_OPTION.prefix()
              + "\"?\" and the text after it are part of the DuckDB file's name. Settings follow a \";\".");
    }
    DuckDbFile.of(path).ifPresent(DuckDbFile::createIfMissing);
    return open(
        path, terminal, () -> new DuckDb(new OwnInstance(DuckDbEngine.connect(path, beside))));
  }

  /** The engine that the next program will reuse, if any. */
  public Optional<DuckDbEngine> kept() {
    return Optional.ofNullable(kept);
  }

  private DuckDbEngine engine(Path beside) throws RejectedException {
    try {
      if (kept == null) {
        kept = DuckDbEngine.start(beside);
      }
      return kept;
    } catch (SQLException e) {
      throw cannotOpen(":memory:", e);
    } catch (IOException e) {
      throw new RejectedException(
          ErrorCode.SQL_DATABASE_UNAVAILABLE,
          "cannot create a spill directory next to " + beside + ": " + e);
    }
  }

  private DuckDb attach(Attached database, StderrLog terminal)
      throws RejectedException, InterruptedException {
    boolean attached = false;
    try {
      DuckDb opened =
          open(
              database.path,
              terminal,
              () -> {
                database.engine.attach(database.path, database.name, database.readOnly);
                return new DuckDb(database);
              });
      attached = true;
      return opened;
    } finally {
      if (!attached) {
        discard();
        release(database.lock);
      }
    }
  }

  private interface Opening<T> {
    T open() throws SQLException, IOException;
  }

  /** Opens a file, and waits while another process, such as a DuckDB shell, has it locked. */
  private static <T> T open(String path, StderrLog terminal, Opening<T> opening)
      throws RejectedException, InterruptedException {
    long waitMs = Long.getLong("signalbox.sql.lock.wait.ms", 60_000);
    for (long waitedMs = 0; ; waitedMs += LOCKED_RETRY_MS) {
      try {
        if (waitedMs % LOCKED_SILENT_MS == 0 || waitedMs >= waitMs || !isLocked(path)) {
          return opening.open();
        }
      } catch (SQLException e) {
        if (!DuckDbErrors.isLocked(e) || waitedMs >= waitMs) {
          throw cannotOpen(path, e).asLockTimeout(DuckDbErrors.isLocked(e));
        }
      } catch (IOException e) {
        throw new RejectedException(
            ErrorCode.SQL_DATABASE_UNAVAILABLE,
            "cannot create a spill directory for " + path + ": " + e);
      }
      if (waitedMs == LOCKED_SILENT_MS) {
        terminal.line("waiting for another process that has this database open (" + path + ")");
      }
      Thread.sleep(LOCKED_RETRY_MS);
    }
  }

  /** A path that is no plain file counts as locked, so it is tried only once a second. */
  private static boolean isLocked(String path) {
    return DuckDbFile.of(path).map(DuckDbFile::isLocked).orElse(true);
  }

  private static RejectedException cannotOpen(String path, SQLException error) {
    return new RejectedException(
        ErrorCode.SQL_DATABASE_UNAVAILABLE,
        "cannot open the DuckDB database %s: %s"
            .formatted(path, DuckDbErrors.failure(error, "").message()));
  }

  private void discard() {
    DuckDbEngine engine = kept;
    kept = null;
    if (engine != null) {
      engine.close();
    }
  }

  private static void release(@Nullable DatabaseLock lock) {
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A database attached to the reusable engine. */
  private final class Attached implements DuckDb.Instance {
    private final DuckDbEngine engine;
    private final String path;
    private final String name;
    private boolean readOnly;
    private @Nullable DatabaseLock lock;

    Attached(
        DuckDbEngine engine,
        String path,
        String name,
        boolean readOnly,
        @Nullable DatabaseLock lock) {
      this.engine = engine;
      this.path = path;
      this.name = name;
      this.readOnly = readOnly;
      this.lock = lock;
    }

    @Override
    public boolean isReadOnly() {
      return readOnly;
    }

    @Override
    public DuckDBConnection connect() throws SQLException {
      return engine.connect(name);
    }

    /** Detaches the database. Sessions keep their state, and work again once it is reattached. */
    @Override
    public boolean rest() throws SQLException {
      if (lock == null) {
        return false;
      }
      engine.detach(name);
      release(lock);
      lock = null;
      return true;
    }

    @Override
    public void resume(boolean reads, StderrLog terminal)
        throws RejectedException, InterruptedException {
      DatabaseLock acquired = acquireLock(path, reads, terminal);
      try {
        lock =
            open(
                path,
                terminal,
                () -> {
                  engine.attach(path, name, reads);
                  return acquired;
                });
        readOnly = reads;
      } finally {
        if (lock == null) {
          release(acquired);
        }
      }
    }

    /** Closes the file, releases the lock, and only then checks whether the engine is reusable. */
    @Override
    public void leave(boolean untouched) throws SQLException {
      boolean good = untouched && tryDetach();
      try {
        if (!good) {
          discard();
        }
      } finally {
        release(lock);
      }
      if (good && !engine.asNew()) {
        discard();
      }
    }

    /** Detaches the database, and returns false on failure. Committed data is safe either way. */
    private boolean tryDetach() {
      try {
        engine.detach(name);
        return true;
      } catch (SQLException e) {
        return false;
      }
    }
  }

  /** A database with a dedicated instance, which is closed with it. */
  private record OwnInstance(DuckDBConnection first) implements DuckDb.Instance {
    @Override
    public DuckDBConnection connect() throws SQLException {
      return first.duplicate();
    }

    @Override
    public void leave(boolean untouched) throws SQLException {
      first.close();
    }
  }
}
