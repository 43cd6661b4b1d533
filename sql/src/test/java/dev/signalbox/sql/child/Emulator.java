package dev.signalbox.sql.child;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Stand-ins for cloud warehouses, for their real drivers. Such drivers contact metadata and
 * telemetry addresses, so the stand-in and the SQL processes share a network with only loopback.
 */
public enum Emulator {
  SNOWFLAKE(
      "jdbc:snowflake://127.0.0.1:23200/?ssl=off&account=fakesnow&db=db1&schema=s1&user=u&password=tests-only"
          + "&disablePlatformDetection=true&disableOCSPChecks=true&CLIENT_TELEMETRY_ENABLED=false"
          + "&CLIENT_OUT_OF_BAND_TELEMETRY_ENABLED=false&maxHttpRetries=1",
      "Uvicorn running"),
  /** PostgreSQL, behind a relay. */
  REDSHIFT("jdbc:redshift://127.0.0.1:23200/postgres?ssl=false&user=postgres", "Relay started");

  private static final String NETWORK = "SIGNALBOX_TEST_NETWORK_OF";

  private final String url;
  private final String ready;

  Emulator(String url, String ready) {
    this.url = url;
    this.ready = ready;
  }

  /** A running stand-in, and the setup that runs programs on it. */
  public record Running(Process process, Setup setup) implements AutoCloseable {
    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  public Running start(Path dir) throws Exception {
    assumeTrue(Files.isDirectory(Warehouse.DRIVERS), "run testing/warehouses/install");
    assumeTrue(InstalledServers.AS_ROOT, "a network namespace needs root");
    String name = name().toLowerCase(Locale.ROOT);
    List<String> command = new ArrayList<>(List.of("unshare", "--net"));
    command.addAll(List.of(Warehouse.START, name, "23200", dir.toString()));
    if (this == REDSHIFT) {
      command.add("/tmp/.s.PGSQL." + RealServers.postgresPort());
    }
    Process process = InstalledServers.start(command, dir.resolve("log"), ready);
    Map<String, String> env =
        Map.of(
            "SIGNALBOX_SQL_DRIVERS",
            Warehouse.DRIVERS.toString(),
            NETWORK,
            Long.toString(process.pid()));
    return new Running(process, Setup.in(dir).env(env).datasource(url));
  }

  /** The command that runs a SQL process in the network that its settings name, if any. */
  static List<String> inNetwork(List<String> command, Map<String, String> settings) {
    List<String> all = new ArrayList<>();
    if (settings.containsKey(NETWORK)) {
      all.addAll(List.of("nsenter", "--net", "--target=" + settings.get(NETWORK), "env"));
      all.add("SNOWFLAKE_DISABLE_PLATFORM_DETECTION=true");
      all.add("SNOWFLAKE_DISABLE_MINICORE=true");
      all.add("AWS_EC2_METADATA_DISABLED=true");
    }
    all.addAll(command);
    return all;
  }
}
