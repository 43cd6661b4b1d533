package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.server.compat.armada.ArmadaServices;
import dev.signalbox.server.platform.config.ArmadaKeys;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.ConnectionProblem;
import dev.signalbox.wire.doctor.Probes;
import dev.signalbox.worker.engine.docker.DockerHost;
import dev.signalbox.worker.engine.docker.DockerProbe;
import dev.signalbox.worker.engine.kubernetes.KubernetesEngine;
import dev.signalbox.worker.engine.kubernetes.KubernetesProbe;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Checks the task engines and Armada. Components that are not configured are not reported. */
final class EngineChecks {
  private static final int FILES_PER_ATTEMPT = 5;
  private static final int FILES_RESERVED = 64;
  private static final long POLL_MS = 50;
  private static final String DOCKER_ADVICE =
      "Start the daemon, and give the server's user access to its socket. To run no containers"
          + " here, set docker.host to none.";
  private static final String KUBERNETES_ADVICE =
      "Check kubernetes.config, its credentials, and the network to the API server.";
  private static final String ARMADA_ADVICE =
      "Check armada.target, armada.tls and armada.ca, and the network to Armada.";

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
            place -> probes.start("kubernetes", KUBERNETES_ADVICE, () -> kubernetes(place, argo)));
  }

  static void startArmada(Probes probes, ServerConfig config) {
    config
        .armada()
        .ifPresent(
            keys ->
                probes.start(
                    "armada", ARMADA_ADVICE, () -> List.of(armada(keys, probes.timeout()))));
  }

  /**
   * Does not connect to the supervisor, which would drop the server's own connection.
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

  private static List<Check> kubernetes(KubernetesEngine.Place place, boolean argo) {
    try {
      return kubernetes(KubernetesProbe.ask(place, argo), place.namespace(), argo);
    } catch (IOException e) {
      Check failed =
          Checks.failed(
              "kubernetes", "cannot use the API server: " + e.getMessage(), KUBERNETES_ADVICE);
      return argo
          ? List.of(
              failed,
              Checks.unknown("argo", "not checked", "Repair the access to Kubernetes first."))
          : List.of(failed);
    }
  }

  static List<Check> kubernetes(KubernetesProbe.Facts facts, String namespace, boolean argo) {
    String advice =
        "Apply docs/kubernetes-role.yaml in the namespace %s, and bind the role to the account in use."
            .formatted(namespace);
    String lacks = "permissions are missing in the namespace " + namespace + ": ";
    List<Check> checks = new ArrayList<>();
    if (!facts.denied().isEmpty()) {
      checks.add(Checks.failed("kubernetes", lacks + String.join(", ", facts.denied()), advice));
    } else if (!facts.deniedForFiles().isEmpty()) {
      String summary = "for artifacts, large files or identity tokens, " + lacks;
      checks.add(
          Checks.warning(
              "kubernetes", summary + String.join(", ", facts.deniedForFiles()), advice));
    } else {
      checks.add(
          Checks.ok(
              "kubernetes",
              "%s responds, and grants all permissions in the namespace %s"
                  .formatted(facts.version(), namespace)));
    }
    if (argo && !facts.hasWorkflows()) {
      checks.add(
          Checks.failed(
              "argo",
              "the API server has no resource workflows.argoproj.io",
              "Install Argo Workflows (docs/guides/argo.md), or remove argo.image."));
    } else if (argo) {
      checks.add(
          facts.deniedForArgo().isEmpty()
              ? Checks.ok(
                  "argo", "the Workflow resource is installed, and all permissions are granted")
              : Checks.failed("argo", lacks + String.join(", ", facts.deniedForArgo()), advice));
    }
    return checks;
  }

  private static Check armada(ArmadaKeys keys, Duration timeout) {
    try {
      ArmadaServices.ping(keys, timeout);
    } catch (IOException e) {
      return Checks.failed("armada", String.valueOf(e.getMessage()), "Correct that setting.");
    } catch (StatusRuntimeException e) {
      Status.Code code = e.getStatus().getCode();
      if (code == Status.Code.UNAUTHENTICATED || code == Status.Code.PERMISSION_DENIED) {
        return Checks.failed(
            "armada",
            "the login to " + keys.target() + " failed: " + ConnectionProblem.description(e),
            "Check armada.user, armada.password, armada.token-url and armada.token-command.");
      }
      return ConnectionProblem.isUnimplemented(e)
          ? Checks.unknown(
              "armada",
              keys.target() + " responds to gRPC, but does not have Armada's health check",
              "Check that armada.target is Armada's API server.")
          : Checks.failed(
              "armada",
              "cannot use " + keys.target() + ": " + ConnectionProblem.of(e).cause(),
              ARMADA_ADVICE);
    }
    return Checks.ok("armada", keys.target() + " responds");
  }
}
