package dev.signalbox.e2e.containers;

import dev.signalbox.e2e.support.MariaDbServer;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;

/** One test's database on a shared MariaDB server that pods can reach. */
final class PodDatabase implements AutoCloseable {
  private static final FutureTask<Integer> PORT =
      new FutureTask<>(() -> MariaDbServer.start().port());

  private final String url;
  private final Connection connection;

  PodDatabase(String name) throws Exception {
    PORT.run();
    int port = PORT.get();
    url =
        "mysql://%s:%s@tcp(%s:%d)/%s"
            .formatted(
                MariaDbServer.USER, MariaDbServer.PASSWORD, KubernetesCluster.HOST, port, name);
    connection =
        DriverManager.getConnection(
            "jdbc:mariadb://127.0.0.1:" + port, MariaDbServer.USER, MariaDbServer.PASSWORD);
    execute("create database " + name);
    connection.setCatalog(name);
    execute("create table gate as select 1 as one");
    execute("lock tables gate write");
  }

  String url() {
    return url;
  }

  /** Until this is called, a statement that reads the one-row table {@code gate} blocks. */
  void openGate() throws SQLException {
    execute("unlock tables");
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
