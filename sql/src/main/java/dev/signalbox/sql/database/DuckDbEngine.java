package dev.signalbox.sql.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;

/**
 * An in-process DuckDB instance that is reused across programs, because creating one takes ten
 * times as long as a small program. While a program runs, only its database is attached. Between
 * programs, an empty placeholder is attached instead.
 */
public final class DuckDbEngine implements AutoCloseable {
  private static final String NOTHING = "nothing";

  /**
   * Selects all instance state that a query could change. Reads only the global settings that SQL
   * functions can change, because listing all settings takes 6 ms.
   */
  private static final String STATE =
      """
      select concat_ws(',', current_setting('enable_logging'), current_setting('logging_level'),
        current_setting('logging_mode'), current_setting('logging_storage'),
        current_setting('enabled_log_types'), current_setting('disabled_log_types'), count(*))
      from (
        select 1 from duckdb_extensions() where loaded
        union all select 1 from duckdb_logs()
        union all select 1 from duckdb_external_file_cache()
        union all select 1 from duckdb_external_resource_types()
        union all select 1 from duckdb_external_resources()
      )
      """;

  private final DuckDBConnection root;
  private final Path spill;
  private final String newState;

  private DuckDbEngine(DuckDBConnection root, Path spill) throws SQLException {
    this.spill = spill;
    this.root = root;
    swap("memory", ":memory:", NOTHING, "");
    this.newState = state();
  }

  /** Starts an instance whose spill directory is next to the file {@code beside}. */
  static DuckDbEngine start(Path beside) throws SQLException, IOException {
    Path spill = SpillDirectory.beside(beside);
    DuckDBConnection root = connect(":memory:", beside);
    try {
      return new DuckDbEngine(root, spill);
    } catch (SQLException e) {
      root.close();
      throw e;
    }
  }

  /** Opens an instance for one database. An in-memory one spills next to {@code beside}. */
  static DuckDBConnection connect(String path, Path beside) throws SQLException, IOException {
    Properties settings = new Properties();
    DuckDbCompatibility.SETTINGS.forEach(settings::setProperty);
    String extensions = System.getenv("SIGNALBOX_SQL_EXTENSIONS");
    if (extensions != null && !extensions.isEmpty()) {
      // Load extensions from this directory. Making it the repository too prevents downloads.
      settings.setProperty("extension_directory", extensions);
      settings.setProperty("custom_extension_repository", extensions);
    }
    settings.setProperty(DuckDBDriver.JDBC_STREAM_RESULTS, "true");
    settings.setProperty("memory_limit", System.getProperty("signalbox.sql.memory", "1GB"));
    settings.setProperty("threads", System.getProperty("signalbox.sql.threads", "2"));
    // DuckDB's default grows with the machine's size, and each SQL process would start that many.
    settings.setProperty("async_threads", "8");
    if (path.startsWith(":memory:")) {
      // An in-memory database would otherwise spill into the program's working directory.
      settings.setProperty("temp_directory", SpillDirectory.beside(beside).toString());
    }
    return new DuckDBDriver()
        .connect("jdbc:duckdb:" + path, settings)
        .unwrap(DuckDBConnection.class);
  }

  /** Attaches a database for use with {@link #connect(String)}. */
  void attach(String path, String name, boolean readOnly) throws SQLException {
    swap(NOTHING, path, name, readOnly ? " (read_only)" : "");
  }

  /** Opens a new session on the attached database with this name. */
  DuckDBConnection connect(String name) throws SQLException {
    DuckDBConnection connection = root.duplicate();
    try {
      execute(connection, "use " + quoted(name));
      return connection;
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /** Detaches the database, so that other processes can open it. Close its sessions first. */
  void detach(String name) throws SQLException {
    swap(name, ":memory:", NOTHING, "");
  }

  /** Whether the instance's observable state is the same as at its start. */
  boolean asNew() throws SQLException {
    // A spill directory remains until the instance is closed.
    return !Files.exists(spill) && state().equals(newState);
  }

  @Override
  public void close() {
    try {
      root.close();
    } catch (SQLException e) {
      throw new IllegalStateException("the engine cannot be closed", e);
    }
  }

  /** Attaches the new database first, because DuckDB cannot detach its only database. */
  private void swap(String out, String path, String in, String options) throws SQLException {
    execute(root, "attach '" + path.replace("'", "''") + "' as " + quoted(in) + options);
    execute(root, "use " + quoted(in));
    execute(root, "detach " + quoted(out));
  }

  private String state() throws SQLException {
    try (Statement ask = root.createStatement();
        ResultSet rows = ask.executeQuery(STATE)) {
      rows.next();
      return rows.getString(1);
    }
  }

  static void execute(DuckDBConnection connection, String statement) throws SQLException {
    try (Statement run = connection.createStatement()) {
      run.execute(statement);
    }
  }

  static String quoted(String name) {
    return "\"" + name.replace("\"", "\"\"") + "\"";
  }
}
