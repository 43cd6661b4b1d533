package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.api.v1.Diagnosis;
import dev.signalbox.server.cluster.JoinToken;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.AdvertisedAddress;
import dev.signalbox.server.platform.config.ArmadaKeys;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.config.ConfigResult;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.platform.logging.LogProvider;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.platform.tls.BootstrapDirectory;
import dev.signalbox.server.platform.tls.TlsDirectory;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.Probes;
import io.grpc.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Checks whether a server or worker could run on this machine. The CLI starts it. */
public final class MachineCheck {
  public static final String COMMAND = "check-machine";

  /** A server that last used an ephemeral port can choose another. */
  private static final int EPHEMERAL_PORT_MIN = 32_768;

  private final ServerConfig config;
  private final Path dataDir;
  private final boolean worker;
  private final boolean configured;
  private final Probes probes;

  private MachineCheck(ServerConfig config, boolean worker, boolean configured, Duration timeout) {
    this.config = config;
    this.dataDir = config.dataDir();
    this.worker = worker || Files.exists(dataDir.resolve("worker.key"));
    this.configured = configured;
    this.probes = new Probes(timeout);
  }

  /**
   * Prints the result as one line for the CLI.
   *
   * @param arguments the timeout in seconds; {@code server}, {@code worker}, or {@code directory}
   *     if the configuration is not known; then the arguments of that program
   */
  public static int run(List<String> arguments) throws IOException, InterruptedException {
    LogProvider.use();
    Logging.level("ERROR");
    Duration timeout = Duration.ofSeconds(Long.parseLong(arguments.getFirst()));
    boolean worker = arguments.get(1).equals("worker");
    boolean configured = !arguments.get(1).equals("directory");
    List<String> rest = arguments.subList(2, arguments.size());
    List<Check> checks =
        switch (worker ? ConfigLoader.loadWorker(rest) : ConfigLoader.load(rest)) {
          case ConfigResult.Rejected rejected -> invalid(rejected);
          case ConfigResult.Loaded loaded ->
              new MachineCheck(loaded.config(), worker, configured, timeout).check();
        };
    Diagnosis diagnosis = Diagnosis.newBuilder().addAllChecks(Checks.on("machine", checks)).build();
    System.out.println(
        Checks.RESULT_PREFIX + Base64.getEncoder().encodeToString(diagnosis.toByteArray()));
    return 0;
  }

  private static List<Check> invalid(ConfigResult.Rejected rejected) {
    List<Check> checks = new ArrayList<>();
    for (var problem : rejected.problems()) {
      checks.add(
          Checks.failed(
              "config", problem.toString(), "Correct it (docs/reference/configuration.md)."));
    }
    checks.add(
        Checks.unknown(
            "machine", "nothing else was checked", "Check again with a valid configuration."));
    return checks;
  }

  private List<Check> check() throws IOException, InterruptedException {
    List<Check> checks = new ArrayList<>(List.of(configuration()));
    Optional<Check> obstacle = DirectoryChecks.obstacle(dataDir);
    if (obstacle.isPresent()) {
      checks.add(obstacle.get());
      checks.add(
          Checks.unknown(
              "machine", "nothing else was checked", "Check again with a usable data directory."));
      return checks;
    }
    probes.start("data-dir", "Check the disk and its mount.", () -> DirectoryChecks.check(dataDir));
    probes.start("lock", "Check the disk and its mount, and DNS.", this::lockAndPorts);
    DiskChecks.start(probes, DirectoryChecks.nearest(dataDir), config.diskFreeMin().value());
    startJoins();
    probes.start("join-token", "Check the disks of its files.", this::joinCredentials);
    probes.start("certificate", "Check the disks of the certificate files.", this::security);
    probes.start(
        "open-files",
        "Check /proc.",
        () ->
            List.of(
                EngineChecks.openFiles(
                    Processes.openFilesMax(ProcessHandle.current().pid()),
                    config.worker().slots())));
    Optional<Check> skipped = startAsOwner();
    checks.addAll(PortChecks.withoutAnyPeer(probes.results()));
    skipped.ifPresent(checks::add);
    return checks;
  }

  private Check configuration() {
    if (!configured) {
      return Checks.unknown(
          "config",
          "none was given, so the defaults were checked",
          "If the server has a configuration file, add --config FILE.");
    }
    return worker && config.cluster().join().isEmpty()
        ? Checks.failed("config", "a worker needs a server to connect to", "Set join.")
        : Checks.ok("config", "the configuration is valid");
  }

  /**
   * Starts the checks that must run as the data directory's owner. They load drivers and run
   * credential programs that this user may control, so root must not run them. Root's access would
   * also differ from the user's.
   *
   * @return a notice if the checks were skipped
   */
  private Optional<Check> startAsOwner() throws IOException {
    String self = Processes.ownUser();
    // Ignores root as the owner if no server has used the directory yet, as with a new volume: any
    // user who can write to it may run the server.
    Optional<String> owner =
        DirectoryChecks.user(dataDir)
            .filter(user -> !user.equals(self))
            .filter(user -> !user.equals("root") || Files.exists(dataDir.resolve("server.lock")));
    if (owner.isPresent()) {
      return Optional.of(
          Checks.unknown(
              "user",
              "engines, data sources and file permissions were not checked: the server must run as %s, and you are %s"
                  .formatted(owner.get(), self),
              "Run the same command with: sudo -u " + owner.get()));
    }
    probes.start(
        "capabilities",
        "Check the disk and its mount.",
        () -> PolicyChecks.ofMachine(dataDir, worker && isNew() && startsSecured()));
    EngineChecks.startContainers(probes, config, !worker);
    if (!worker) {
      new DataSourceChecks(config, false).start(probes);
      String password = config.armada().flatMap(ArmadaKeys::password).orElse("");
      if (DataSourceChecks.isUnsetVariable(password)) {
        return Optional.of(DataSourceChecks.withoutVariable("armada", "Armada", password));
      }
      EngineChecks.startExtensions(probes, config);
    }
    return Optional.empty();
  }

  private List<Check> lockAndPorts() throws IOException {
    Optional<Long> holder = DirectoryChecks.holder(dataDir);
    List<Check> checks = new ArrayList<>();
    checks.add(DirectoryChecks.lock(holder, holder.filter(Processes::isStopped).isPresent()));
    if (!worker) {
      Check.Status severity = configured ? Check.Status.FAILED : Check.Status.WARNING;
      checks.add(PortChecks.listen("listen", address(0, config.listen().grpc()), holder, severity));
      checks.add(PortChecks.listen("http", address(1, config.listen().http()), holder, severity));
      config
          .listen()
          .metrics()
          .listen()
          .ifPresent(at -> checks.add(PortChecks.listen("metrics.listen", at, holder, severity)));
    }
    return checks;
  }

  /** The address to check. Without a configuration, guesses from where the server last listened. */
  private Address address(int line, Address ofConfig) {
    List<String> last = Disk.lines(dataDir.resolve(ConfigLoader.LAST_ADDRESSES));
    if (configured || last.size() != 2) {
      return ofConfig;
    }
    Address address = Address.parse(last.get(line));
    return address.port() < EPHEMERAL_PORT_MIN ? address : new Address("127.0.0.1", 0);
  }

  private boolean isNew() {
    return !Files.exists(dataDir.resolve(worker ? "worker.key" : "server.key"));
  }

  private boolean startsSecured() {
    return !config.listen().tls().joinToken().isEmpty()
        || config.listen().tls().bootstrap().isPresent();
  }

  /** Checks the files and token that a server or worker needs to form or join a secured cluster. */
  private List<Check> joinCredentials() {
    Optional<BootstrapDirectory> bootstrap = config.listen().tls().bootstrap();
    boolean joins = isNew() && startsSecured() && !config.cluster().join().isEmpty();
    if (!joins && (worker || bootstrap.isEmpty())) {
      return List.of();
    }
    String token = config.listen().tls().joinToken();
    if (joins && DataSourceChecks.isUnsetVariable(token)) {
      return List.of(DataSourceChecks.withoutVariable("join-token", "the token", token));
    }
    try {
      if (!worker && bootstrap.isPresent()) {
        bootstrap.get().checkSecrets();
        var _ = isNew() ? bootstrap.get().founding() : bootstrap.get().authority();
      }
      if (joins) {
        var _ =
            JoinToken.of(
                config,
                worker ? BootstrapDirectory.Joiner.WORKER : BootstrapDirectory.Joiner.SERVER);
      }
      return List.of(
          Checks.ok("join-token", "the credentials for joining are readable and well-formed"));
    } catch (IOException e) {
      return List.of(
          Checks.failed(
              "join-token",
              String.valueOf(e.getMessage()),
              "Correct join-token or bootstrap, and let the server's user read their files."));
    }
  }

  private void startJoins() {
    if (!worker) {
      probes.start(
          "join",
          "Check DNS for the hosts in join.",
          () ->
              AdvertisedAddress.problem(config).stream()
                  .map(
                      problem ->
                          Checks.failed(
                              "join", "the server cannot start: " + problem, "Set advertise."))
                  .toList());
    }
    Deadline deadline = Deadline.after(probes.remaining().toNanos(), TimeUnit.NANOSECONDS);
    boolean lacksToken = isNew() && !startsSecured();
    for (Address address : config.cluster().join()) {
      probes.start(
          "join",
          "Check DNS for " + address.host() + ".",
          () ->
              !worker && PortChecks.isOwn(address, config)
                  ? List.of()
                  : PortChecks.join(address, lacksToken, probes.timeout()));
      if (worker) {
        probes.start(
            WorkerIdentityCheck.NAME,
            "Check DNS for " + address.host() + ".",
            new WorkerIdentityCheck(config, address.toString(), deadline)::check);
      }
    }
  }

  private List<Check> security() {
    if (worker) {
      return CertificateChecks.ofDirectory(config, Instant.now());
    }
    List<Check> checks = new ArrayList<>();
    boolean enforced = new TlsDirectory(dataDir).enforced();
    if (enforced || (configured && !startsSecured())) {
      checks.add(
          CertificateChecks.security(
              Files.exists(dataDir.resolve("tls/ca.pem")),
              enforced,
              CertificateChecks.exposed(config)));
    }
    checks.addAll(CertificateChecks.check(config, Optional.empty(), Instant.now()));
    return checks;
  }
}
