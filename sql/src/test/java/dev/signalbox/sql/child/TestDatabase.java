package dev.signalbox.sql.child;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;

/** The built-in databases, for {@code @EnumSource}: {@code database.create(dir).run(program)}. */
public enum TestDatabase {
  DUCKDB,
  SQLITE,
  POSTGRES,
  MARIADB;

  /** Creates an empty database, and returns the setup that runs programs on it. */
  public SqlChild.Setup create(Path dir) throws SQLException {
    return SqlChild.Setup.in(dir).datasource(createUrl(dir));
  }

  /** Creates an empty database, and returns its data source. */
  public String createUrl(Path dir) throws SQLException {
    String name = "d" + UUID.randomUUID().toString().replace("-", "");
    return switch (this) {
      case DUCKDB -> "default";
      case SQLITE -> "sqlite:" + dir.resolve(name + ".sqlite");
      case POSTGRES -> {
        String server = "localhost:" + RealServers.postgresPort();
        createDatabase("jdbc:postgresql://" + server + "/postgres", "postgres", "", name);
        yield "postgresql://postgres@" + server + "/" + name;
      }
      case MARIADB -> {
        String server = "127.0.0.1:" + RealServers.mariaDbPort();
        String password = RealServers.MARIA_DB_PASSWORD;
        createDatabase("jdbc:mariadb://" + server + "/test", "tester", password, name);
        yield "mariadb://tester:" + password + "@" + server + "/" + name;
      }
    };
  }

  private static void createDatabase(String url, String user, String password, String name)
      throws SQLException {
    try (Connection connection = DriverManager.getConnection(url, user, password);
        Statement create = connection.createStatement()) {
      create.execute("create database " + name);
    }
  }
}
