package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.server.extension.ApiExtension;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.worker.PodExtension;
import dev.signalbox.spi.Extensions;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.Probes;
import dev.signalbox.worker.engine.docker.DockerHost;
import dev.signalbox.worker.engine.docker.DockerProbe;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/** Checks the task supervisor, and the engines and extensions that are configured. */
final class EngineChecks {
  private static final int FILES_PER_ATTEMPT = 5;
  private static final int FILES_RESERVED = 64;
  private static final long POLL_MS = 50;
  private static final String DOCKER_ADVICE =
      "Start the daemon, and give the server's user access to its socket. To run no containers"
          + " here, set docker.host to none.";

  private EngineChecks() {}

  static void startContainers(Probes probes, ServerConfig config, boolean server) {
    config
        .worker()
        .docker()
        .ifPresent(host -> probes.start("docker", DOCKER_ADVICE, () -> List.of(docker(host))));
    boolean argo = server && config.engines().argo().isPresent();
    config
        .worker()
        .kubernetes()
        .ifPresent(
            place -> Extensions.require(PodExtension.class).startChecks(probes, place, argo));
  }

  static void startExtensions(Probes probes, ServerConfig config) {
    Extensions.all(ApiExtension.class).forEach(each -> each.startChecks(probes, config));
  }

  /**
   * Starts a health check of the task supervisor process. Inspects it by pid, because a new
   * connection would make the supervisor drop the server's connection.
   *
   * @param pid of the supervisor that the server is connected to; 0 while there is none
   */
  static void startSupervisor(Probes probes, ServerConfig config, LongSupplier pid) {
    probes.start(
        "supervisor",
        "No command or SQL task can start here. Read keeper.log in "
            + config.dataDir().resolve("worker")
            + "/keeper-*.",
        () -> {
          long found = pid.getAsLong();
          while (found == 0) {
            Thread.sleep(POLL_MS);
            found = pid.getAsLong();
          }
          return List.of(
              Processes.isStopped(found)
                  ? Checks.failed(
                      "supervisor",
                      "the task supervisor is suspended",
                      "Run there: kill -CONT " + found)
                  : Checks.ok("supervisor", "the task supervisor runs as pid " + found),
              openFiles(Processes.openFilesMax(found), config.worker().slots()));
        });
  }

  static Check openFiles(long limit, int slots) {
    long needed = (long) slots * FILES_PER_ATTEMPT + FILES_RESERVED;
    String summary =
        "the limit is %d, and %d are needed for %s"
            .formatted(limit, needed, Checks.count(slots, "slot"));
    return limit >= needed
        ? Checks.ok("open-files", summary)
        : Checks.warning(
            "open-files",
            summary,
            "Raise the limit (ulimit -n, or LimitNOFILE in systemd), or lower worker.slots.");
  }

  private static Check docker(DockerHost host) {
    try {
      return Checks.ok("docker", DockerProbe.ping(host) + " responds at " + host);
    } catch (IOException e) {
      return Checks.failed(
          "docker", "cannot use " + host + ": " + DirectoryChecks.reason(e), DOCKER_ADVICE);
    }
  }
}
