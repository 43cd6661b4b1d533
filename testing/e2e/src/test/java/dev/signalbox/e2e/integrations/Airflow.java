package dev.signalbox.e2e.integrations;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An Airflow that runs {@code testing/e2e/python/armada_dag.py}: its scheduler, database and logs.
 */
final class Airflow implements AutoCloseable {
  private final Path home;
  private final Process scheduler;

  private Airflow(Path home, Process scheduler) {
    this.home = home;
    this.scheduler = scheduler;
  }

  /**
   * Starts the Airflow scheduler.
   *
   * @param environment the Python environment that has Airflow
   * @param home the directory for Airflow's files
   * @param variables the variables that the DAG needs
   */
  static Airflow start(Path environment, Path home, Map<String, String> variables)
      throws IOException {
    Path dag = Files.createDirectories(home.resolve("dags")).resolve("armada_dag.py");
    Files.copy(Launcher.root().resolve("testing/e2e/python/armada_dag.py"), dag);
    ProcessBuilder builder =
        new ProcessBuilder(environment.resolve("bin/python").toString(), dag.toString());
    builder.environment().putAll(variables);
    builder.environment().put("AIRFLOW_HOME", home.toString());
    builder.environment().put("AIRFLOW__CORE__LOAD_EXAMPLES", "False");
    builder.environment().put("AIRFLOW__CORE__EXECUTOR", "LocalExecutor");
    // Allow parallel tasks on SQLite, as Airflow's own tests do.
    builder.environment().put("_AIRFLOW__SKIP_DATABASE_EXECUTOR_COMPATIBILITY_CHECK", "1");
    Path out = home.resolve("scheduler.out");
    return new Airflow(
        home, builder.redirectErrorStream(true).redirectOutput(out.toFile()).start());
  }

  /** What a task's only try has logged so far; empty before it begins. */
  String log(String run, String task) throws IOException {
    Path log =
        home.resolve("logs/dag_id=armada/run_id=%s/task_id=%s/attempt=1.log".formatted(run, task));
    return Files.exists(log) ? Files.readString(log) : "";
  }

  /** Waits for the DAG run to end, and returns each task's state. */
  String end() throws Exception {
    Await.until(
        "the DAG's run has ended", () -> !ask("SELECT state FROM dag_run").equals("running"));
    return ask(
        "SELECT group_concat(task_id || ' ' || state, ', ') FROM"
            + " (SELECT * FROM task_instance ORDER BY task_id)");
  }

  String state(String task) throws SQLException {
    return ask("SELECT state FROM task_instance WHERE task_id = '" + task + "'");
  }

  /** Queries one value from Airflow's database. */
  private String ask(String query) throws SQLException {
    try (Connection database =
            DriverManager.getConnection("jdbc:sqlite:" + home.resolve("airflow.db"));
        ResultSet rows = database.createStatement().executeQuery(query)) {
      return rows.getString(1);
    }
  }

  @Override
  public void close() {
    Stream.concat(scheduler.descendants(), Stream.of(scheduler.toHandle()))
        .forEach(ProcessHandle::destroyForcibly);
  }
}
