package dev.signalbox.server.worker;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.disk.Disk;
import dev.signalbox.server.worker.session.CapabilityChecks;
import dev.signalbox.spi.Extensions;
import dev.signalbox.worker.background.Uncaught;
import dev.signalbox.worker.engine.docker.DockerProbe;
import dev.signalbox.worker.engine.process.Supervisors;
import dev.signalbox.worker.user.OsUser;
import dev.signalbox.worker.user.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks which OS users and container engines work on this machine. */
public final class MachineCapabilities {
  private static final Logger LOG = LoggerFactory.getLogger(MachineCapabilities.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final String FILE = "worker/capabilities";

  private final ServerConfig config;

  private final Supplier<Optional<Supervisors>> supervisors;

  private MachineCapabilities(ServerConfig config, Supplier<Optional<Supervisors>> supervisors) {
    this.config = config;
    this.supervisors = supervisors;
  }

  /** Creates the checks. {@code supervisors} is empty while a separate worker is disconnected. */
  public static CapabilityChecks checks(
      ServerConfig config, Supplier<Optional<Supervisors>> supervisors) {
    var machine = new MachineCapabilities(config, supervisors);
    return new CapabilityChecks(
        machine::problem,
        machine::save,
        work -> Thread.ofVirtual().name("signalbox-capabilities").start(work),
        System::nanoTime);
  }

  /** Reads the last saved results, for processes that lack the privileges to run the checks. */
  public static Capabilities saved(Path dataDir) throws IOException {
    Path file = dataDir.resolve(FILE);
    return Files.exists(file)
        ? Capabilities.read(new ByteReader(Files.readAllBytes(file)))
        : Capabilities.NONE;
  }

  private void save(Capabilities found) {
    ByteWriter out = new ByteWriter(64);
    found.write(out);
    try {
      Disk.replace(config.dataDir().resolve(FILE), out.toByteArray(), false);
    } catch (IOException e) {
      LOG.info("event=capabilities-not-saved reason=\"{}\"", e.toString());
    }
  }

  private String problem(Capability capability) {
    var check = new FutureTask<>(() -> check(capability));
    Thread.ofPlatform().daemon().name("signalbox-capability").start(check);
    String cause;
    try {
      cause = check.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Uncaught.reportErrorIn(e);
      Throwable failure = Objects.requireNonNullElse(e.getCause(), e);
      cause = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
    } catch (TimeoutException e) {
      cause = "no response within " + TIMEOUT.toSeconds() + " s";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      cause = "the check was interrupted";
    } finally {
      check.cancel(true);
    }
    String what = capability.kind() == Capability.Kind.ENGINE ? "engine " : "OS user ";
    return (cause.isEmpty() || ErrorCode.isCoded(cause))
        ? cause
        : "cannot use the " + what + capability.name() + ": " + cause;
  }

  private String check(Capability capability) throws IOException {
    String name = capability.name();
    return switch (capability.kind()) {
      case USER -> runAs(name, "true");
      case SQL_USER ->
          runAs(
              name,
              "for f; do [ -x \"$f\" ] || { echo \"SQL tasks need access to $f\" >&2; exit 1; }; done",
              LocalWorker.launcher("sql-program").getFirst(),
              System.getProperty("java.home") + "/bin/java");
      case ACCOUNT -> {
        var _ = OsUser.resolve(name);
        yield "";
      }
      case ENGINE -> engine(name);
    };
  }

  private String runAs(String name, String script, String... arguments) throws IOException {
    OsUser user = OsUser.resolve(name).requireSwitch();
    Optional<Supervisors> current = supervisors.get();
    if (current.isPresent()) {
      current.get().requireSwitch(user);
    }
    Subprocess.Result result = user.shell(TIMEOUT, script, arguments).run();
    if (result.code() == 0) {
      return "";
    }
    return result.error().isEmpty() ? "exit code " + result.code() : result.error();
  }

  private String engine(String name) throws IOException {
    Supplier<IOException> missing = () -> new IOException("it is not configured");
    if (name.equals(Engines.DOCKER)) {
      var _ = DockerProbe.ping(config.worker().docker().orElseThrow(missing));
      return "";
    }
    return Extensions.require(PodExtension.class)
        .problem(config.worker().kubernetes().orElseThrow(missing), name.equals(Engines.ARGO));
  }
}
