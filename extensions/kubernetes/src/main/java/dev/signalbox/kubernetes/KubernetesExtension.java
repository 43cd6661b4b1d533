package dev.signalbox.kubernetes;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.run.RunId;
import dev.signalbox.kubernetes.argo.Workflows;
import dev.signalbox.kubernetes.pod.KubernetesEngine;
import dev.signalbox.kubernetes.pod.KubernetesProbe;
import dev.signalbox.kubernetes.pod.Pods;
import dev.signalbox.kubernetes.pod.Workload;
import dev.signalbox.server.platform.config.KubernetesConfig;
import dev.signalbox.server.service.common.Suspensions;
import dev.signalbox.server.service.secret.DataSources;
import dev.signalbox.server.worker.PodExtension;
import dev.signalbox.server.worker.ServerPort;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.wire.doctor.Probes;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.session.EngineKinds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Runs tasks in Kubernetes pods and Argo workflows. */
public final class KubernetesExtension implements PodExtension {
  private static final String KUBERNETES_ADVICE =
      "Check kubernetes.config, its credentials, and the network to the API server.";

  @Override
  public void addToWorker(Host host) throws IOException {
    KubernetesEngine.Config engine = config(host, SqlContainers.NONE, _ -> false);
    Pods pods = new Pods(engine.place(), host.cluster());
    add(host, engine, pods, pods.single());
  }

  @Override
  public Suspensions addToServer(
      Host host, SqlContainers sql, CompletableFuture<ServerPort> server, DataSources sources)
      throws IOException {
    var runs = new WorkflowRuns(server, sources);
    KubernetesEngine.Config engine = config(host, sql, run -> runs.end(run).isPresent());
    Pods pods = new Pods(engine.place(), host.cluster());
    Optional<Workflows> argo =
        host.config().engines().argo().map(of -> new Workflows(of, pods, runs));
    add(host, engine, pods, argo.isPresent() ? argo.get() : pods.single());
    return argo.map(all -> new Suspensions(all::suspend, all::isSuspended))
        .orElse(Suspensions.NONE);
  }

  private static void add(
      Host host, KubernetesEngine.Config engine, Pods pods, Workload.Kind workflows) {
    host.worker()
        .with(
            List.of(EngineKinds.POD),
            host.staging()
                .around(
                    EngineKinds.POD,
                    listener -> new KubernetesEngine(engine, pods, workflows, listener)));
  }

  private static KubernetesEngine.Config config(
      Host host, SqlContainers sql, Predicate<RunId> runHasEnded) throws IOException {
    return new KubernetesEngine.Config(
        host.config().worker().kubernetes().orElseThrow(),
        host.dataDir().member(),
        host.dataDir().dir("worker"),
        host.config().outputMax().value(),
        sql,
        runHasEnded);
  }

  @Override
  public String problem(KubernetesConfig config, boolean argo) throws IOException {
    KubernetesProbe.Facts facts = KubernetesProbe.ask(config, argo);
    if (argo && !facts.hasWorkflows()) {
      return "Argo Workflows is not installed";
    }
    // Only this permission is essential. "signalbox doctor" reports other missing ones.
    String needed = argo ? "create workflows" : "create pods";
    return (argo ? facts.deniedForArgo() : facts.denied()).contains(needed)
        ? "no permission to " + needed
        : "";
  }

  @Override
  public void startChecks(Probes probes, KubernetesConfig config, boolean argo) {
    probes.start("kubernetes", KUBERNETES_ADVICE, () -> checks(config, argo));
  }

  private static List<Check> checks(KubernetesConfig place, boolean argo) {
    try {
      return checks(KubernetesProbe.ask(place, argo), place.namespace(), argo);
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

  static List<Check> checks(KubernetesProbe.Facts facts, String namespace, boolean argo) {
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
}
