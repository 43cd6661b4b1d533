package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * The engines of the suite {@code warehouses}. Each starts when it is first used, and ends with the
 * JVM.
 */
public enum Warehouse {
  TRINO("jdbc:trino://127.0.0.1:%s/memory/%s?user=test", "SERVER STARTED"),
  SPARK("jdbc:hive2://127.0.0.1:%s/%s", "ThriftBinaryCLIService on port"),
  CLICKHOUSE("jdbc:clickhouse://127.0.0.1:%s/%s?compress=false", "ClickHouse started");

  static final String START =
      System.getProperty("signalbox.test.root", "..") + "/testing/warehouses/start";
  public static final Path DRIVERS =
      Path.of(
          System.getenv().getOrDefault("SIGNALBOX_TEST_WAREHOUSES", "/opt/signalbox-warehouses"),
          "drivers");
  private static final Map<Warehouse, String> PORTS = new EnumMap<>(Warehouse.class);

  private final String url;
  private final String ready;

  Warehouse(String url, String ready) {
    this.url = url;
    this.ready = ready;
  }

  /** Creates an empty schema, and returns the setup that runs programs in it. */
  public Setup create(Path dir) throws Exception {
    String schema = "d" + UUID.randomUUID().toString().replace("-", "");
    Setup setup = Setup.in(dir).env(Map.of("SIGNALBOX_SQL_DRIVERS", DRIVERS.toString()));
    Result created =
        setup
            .datasource(url.formatted(port(), "default"))
            .run((this == TRINO ? "create schema " : "create database ") + schema);
    assertThat(created.exitCode()).as(created.stderr()).isZero();
    return setup.datasource(url.formatted(port(), schema));
  }

  private String port() throws Exception {
    assumeTrue(Files.isDirectory(DRIVERS), "run testing/warehouses/install");
    synchronized (PORTS) {
      String port =
          PORTS.getOrDefault(
              this, System.getenv().getOrDefault("SIGNALBOX_TEST_" + name() + "_PORT", ""));
      if (port.isEmpty()) {
        port = String.valueOf(InstalledServers.freePort());
        Path home = Files.createTempDirectory("warehouse");
        InstalledServers.start(
            List.of(START, name().toLowerCase(Locale.ROOT), port, home.toString()),
            home.resolve("log"),
            ready);
        PORTS.put(this, port);
      }
      return port;
    }
  }
}
