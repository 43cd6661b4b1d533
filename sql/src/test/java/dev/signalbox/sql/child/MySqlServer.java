package dev.signalbox.sql.child;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** MySQL 8 with packets of 1 MiB, started when it is first used. */
public final class MySqlServer {
  private @Nullable Process server;
  private int port;
  private int databases;

  /** Creates an empty database, and returns its data source. */
  public String createUrl(Path directory) throws Exception {
    if (server == null) {
      server = start(directory);
    }
    String name = "d" + ++databases;
    String address = "127.0.0.1:" + port;
    String url = "jdbc:mariadb://" + address + "/?allowPublicKeyRetrieval=true";
    try (Connection connection = DriverManager.getConnection(url, "root", "");
        Statement create = connection.createStatement()) {
      create.execute("create database " + name);
    }
    return "mysql://root@" + address + "/" + name;
  }

  private Process start(Path home) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                InstalledServers.find("mysqld", "Ver 8."),
                "--no-defaults",
                "--user=" + System.getProperty("user.name"),
                "--datadir=" + home.resolve("data"),
                "--innodb-flush-method=nosync",
                "--skip-innodb-doublewrite",
                "--skip-log-bin",
                "--performance-schema=OFF"));
    InstalledServers.run(
        Stream.concat(command.stream(), Stream.of("--initialize-insecure")).toArray(String[]::new));
    port = InstalledServers.freePort();
    command.addAll(List.of("--bind-address=127.0.0.1", "--port=" + port, "--mysqlx=OFF"));
    command.addAll(List.of("--socket=" + home.resolve("socket"), "--max-allowed-packet=1M"));
    return InstalledServers.start(command, home.resolve("log"), "ready for connections");
  }

  public void stop() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }
}
