package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.rows.sql.SqlHandover;
import dev.signalbox.server.platform.config.DataSourceConfig;
import dev.signalbox.server.platform.config.PasswordReference;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.Probes;
import dev.signalbox.worker.engine.process.SupervisedEngine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Logs in to each configured data source as a task would: in the SQL process, which has the drivers
 * and masks passwords in their messages.
 *
 * @param inServer false if this process may lack the server's environment variables
 */
record DataSourceChecks(ServerConfig config, boolean inServer) {
  private static final String NAME = "datasource";

  void start(Probes probes) {
    if (!config.dataSources().isEmpty()) {
      probes.start(NAME, "Check the disks of the data sources.", () -> check(probes));
    }
  }

  private List<Check> check(Probes probes) throws IOException {
    SortedMap<String, Check> checks = new TreeMap<>();
    SortedMap<String, Map<String, String>> remote = new TreeMap<>();
    config
        .dataSources()
        .forEach(
            (name, source) -> {
              if (List.of("duckdb", "sqlite").contains(Datasource.kind(source.url()))) {
                checks.put(name, embedded(name, source.url()));
                return;
              }
              try {
                remote.put(name, connection(source));
              } catch (IOException e) {
                checks.put(name, withoutPassword(name, source, e));
              }
            });
    if (!remote.isEmpty()) {
      checks.putAll(connect(remote, probes));
    }
    return List.copyOf(checks.values());
  }

  /** Checks an embedded database without opening it, which would create or lock its file. */
  static Check embedded(String name, String url) {
    if (!Datasource.isFile(url)) {
      return Checks.ok(NAME, name + " is in memory");
    }
    String path = Datasource.withoutJdbc(url).replaceFirst("^[^:]*:(file:)?(//(?=/))?", "");
    Path file = Path.of(path.replaceFirst("\\?.*", ""));
    Path parent = file.getParent();
    if (!file.isAbsolute() || parent == null) {
      return Checks.unknown(
          NAME,
          name + " was not checked: its path depends on the task's working directory",
          "Use an absolute path in datasources." + name + ".url.");
    }
    if (Files.isRegularFile(file) && Files.isReadable(file)) {
      String access = Files.isWritable(file) ? "writable" : "read-only";
      return Checks.ok(NAME, name + " is the " + access + " file " + file);
    }
    return !Files.exists(file) && Files.isDirectory(parent) && Files.isWritable(parent)
        ? Checks.ok(NAME, name + " does not exist yet; its first task creates " + file)
        : Checks.failed(
            NAME,
            name + ": cannot read or create " + file,
            "Create its directory, and give the server's user access.");
  }

  private Map<String, String> connection(DataSourceConfig source) throws IOException {
    String password =
        source.password().isEmpty()
            ? ""
            : PasswordReference.read(source.password(), System::getenv);
    Map<String, String> settings =
        new TreeMap<>(SourceLogin.NONE.with(source.url(), source.user(), password).settings());
    settings.put("SIGNALBOX_SQL_DRIVERS", config.dataDir().resolve("drivers").toString());
    return settings;
  }

  /** Whether a setting names a variable that this process lacks, though the server may have it. */
  static boolean isUnsetVariable(String reference) {
    return reference.startsWith("env:")
        && System.getenv(reference.substring("env:".length())) == null;
  }

  static Check withoutVariable(String check, String what, String reference) {
    return Checks.unknown(
        check,
        what + " was not checked: " + reference + " is not set here",
        "Set the variable as for the server, and check again.");
  }

  private Check withoutPassword(String name, DataSourceConfig source, IOException cause) {
    if (!inServer && isUnsetVariable(source.password())) {
      return withoutVariable(NAME, name, source.password());
    }
    return Checks.failed(
        NAME,
        name + " has no password: " + cause.getMessage(),
        source.password().startsWith("env:")
            ? "Set the variable in the server's environment, and restart the server."
            : "Create the file, and let the server's user read it.");
  }

  private Map<String, Check> connect(Map<String, Map<String, String>> sources, Probes probes)
      throws IOException {
    Process child = startChild();
    CompletableFuture<Void> limit =
        CompletableFuture.runAsync(
            // Unlike Process.destroyForcibly, killing via the handle leaves stdout readable.
            () -> child.toHandle().destroyForcibly(),
            CompletableFuture.delayedExecutor(
                probes.remaining().toMillis(), TimeUnit.MILLISECONDS));
    Map<String, Check> checks = new TreeMap<>();
    try (BufferedReader results = child.inputReader(StandardCharsets.UTF_8)) {
      send(sources, child);
      results
          .lines()
          .map(line -> line.split("\t", 2))
          .filter(fields -> fields.length == 2 && sources.containsKey(fields[0]))
          .forEach(fields -> checks.put(fields[0], result(fields[0], fields[1])));
    } finally {
      limit.cancel(false);
      child.destroyForcibly();
    }
    boolean late = probes.remaining().toMillis() <= 1;
    sources
        .keySet()
        .forEach(name -> checks.putIfAbsent(name, noResult(name, late, probes.timeout())));
    return checks;
  }

  private static void send(Map<String, Map<String, String>> sources, Process child) {
    try (OutputStream in = child.getOutputStream()) {
      for (var source : sources.entrySet()) {
        in.write(new SqlHandover(source.getKey(), "", source.getValue(), true, false).toBytes());
      }
    } catch (IOException ended) {
      // The SQL process has exited. Each data source is then reported as having no result.
    }
  }

  private Process startChild() throws IOException {
    String launcher = System.getProperty("signalbox.launcher", "bin/signalbox");
    var builder = new ProcessBuilder(launcher, "sql-program", "connect");
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            SupervisedEngine.baseEnv(System.getenv(), new HashSet<>(config.worker().envPass())));
    builder.environment().putIfAbsent("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("SIGNALBOX_SQL_OPTS", "-Xms16m -XX:TieredStopAtLevel=1");
    return builder.redirectError(ProcessBuilder.Redirect.DISCARD).start();
  }

  private static Check result(String name, String error) {
    if (error.isEmpty()) {
      return Checks.ok(NAME, name + " accepts the login");
    }
    return Checks.failed(
        NAME,
        name
            + ": "
            + ErrorCode.SQL_DATABASE_UNAVAILABLE
                .textOf(error)
                .replaceFirst("^cannot connect to the data source \\S+ ", ""),
        "Check the url, user and password of datasources.%s, and that the database admits this machine."
            .formatted(name));
  }

  private static Check noResult(String name, boolean late, Duration timeout) {
    return late
        ? Checks.failed(
            NAME,
            name + ": no response within " + Checks.span(timeout.toMillis()),
            "Check the host in datasources.%s.url, and any firewall. On a busy machine, raise --timeout."
                .formatted(name))
        : Checks.unknown(
            NAME,
            name + " was not checked: the SQL process ended early",
            "See the error of: signalbox sql --datasource " + name + " -e 'select 1'");
  }
}
