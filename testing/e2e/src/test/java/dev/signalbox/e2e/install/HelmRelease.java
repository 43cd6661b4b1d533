package dev.signalbox.e2e.install;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.worker.engine.container.HostPrograms;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Helm chart, installed in a test's namespace with the release name "signalbox". */
final class HelmRelease {
  static final Path CHART = Launcher.root().resolve("deploy/helm/signalbox");

  private final KubernetesNamespace namespace;
  private final Path temp;
  private int volumes;

  HelmRelease(KubernetesNamespace namespace, Path temp) {
    this.namespace = namespace;
    this.temp = temp;
  }

  /** Installs or upgrades, waits until all pods are ready, and returns what Helm prints. */
  String apply(String... settings) throws Exception {
    namespace.cluster().load(Packages.image());
    Path values = Files.writeString(temp.resolve("values.yaml"), values());
    List<String> arguments =
        new ArrayList<>(
            List.of("upgrade", "--install", "signalbox", CHART.toString(), "--values=" + values));
    Stream.of(settings).forEach(setting -> arguments.add("--set=" + setting));
    String notes = helm(arguments.toArray(String[]::new));
    awaitServers();
    return notes;
  }

  /**
   * Helm values for the test cluster. Resource requests are small, because its Kubernetes node has
   * two cores. Pods get the API server's direct address, because nothing proxies its service
   * address.
   */
  private String values() {
    return """
      server:
        resources: {requests: {cpu: 10m, memory: 256Mi}}
        javaOptions: -Xmx512m -XX:TieredStopAtLevel=1
        storage: {className: %s}
        env:
          - {name: SIGNALBOX_WARM_UP, value: "off"}
          - {name: KUBERNETES_SERVICE_HOST, value: "%s"}
          - {name: KUBERNETES_SERVICE_PORT, value: "%s"}
      workers:
        resources: {requests: {cpu: 10m, memory: 128Mi}}
        javaOptions: -Xmx256m -XX:TieredStopAtLevel=1
      """
        .formatted(
            namespace.name(), KubernetesCluster.HOST, namespace.client().getMasterUrl().getPort());
  }

  void awaitServers() {
    namespace.kubectl("rollout", "status", "statefulset/signalbox", "--timeout=900s");
    namespace.kubectl(
        "wait",
        "pod",
        "--for=condition=Ready",
        "--timeout=600s",
        "-l",
        "app.kubernetes.io/component=server");
  }

  String helm(String... arguments) {
    List<String> argv =
        new ArrayList<>(List.of("env", "HOME=" + temp, "helm", "--namespace=" + namespace.name()));
    argv.add("--kubeconfig=" + namespace.cluster().kubeconfig());
    argv.addAll(List.of(arguments));
    return HostPrograms.run(argv);
  }

  /** Adds an empty volume that belongs to root, as a cloud's provisioner would. */
  void addVolume() throws IOException {
    addVolume(namespace.name());
  }

  /** Adds a volume. An empty class matches PersistentVolumeClaims without a storage class. */
  void addVolume(String storageClass) throws IOException {
    String name = namespace.name() + "-" + volumes++;
    String volume =
        """
        apiVersion: v1
        kind: PersistentVolume
        metadata: {name: %s}
        spec:
          storageClassName: "%s"
          capacity: {storage: 20Gi}
          accessModes: [ReadWriteOnce]
          local: {path: "%s"}
          nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
        """
            .formatted(name, storageClass, Files.createDirectory(temp.resolve(name)));
    namespace.client().resource(volume).create();
  }

  List<Pod> servers() {
    return namespace.pods().withLabel("app.kubernetes.io/component", "server").list().getItems();
  }

  /** Runs the CLI on this machine against the servers' pods. */
  Launcher.Result cli(String token, String... arguments) throws Exception {
    String addresses =
        servers().stream()
            .map(pod -> pod.getStatus().getPodIP() + ":7070")
            .collect(Collectors.joining(","));
    return Launcher.runWith(
        temp, Map.of("SIGNALBOX_SERVER", addresses, "SIGNALBOX_TOKEN", token), arguments);
  }

  /** The end of each pod's log, for a failed test. */
  String logs() {
    return namespace.kubectl(
        "logs",
        "-l",
        "app.kubernetes.io/name=signalbox",
        "--prefix",
        "--tail=60",
        "--ignore-errors");
  }

  /** Waits until no pod uses a volume any more. */
  void uninstall() {
    helm("uninstall", "signalbox", "--ignore-not-found");
    namespace.kubectl("delete", "pod", "--all", "--grace-period=1", "--ignore-not-found");
  }
}
