package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.kubernetes.pod.SharesCluster;
import dev.signalbox.worker.engine.container.HostPrograms;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.rbac.Role;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What the Helm chart renders. {@link HelmInstallTest} runs it. */
@Tag("slow")
@Tag("kubernetes")
@SharesCluster
class HelmChartTest {
  private static final String ALL_OPTIONS =
      """
      image: {repository: registry.example.com/signalbox, tag: 20270101, pullSecrets: [registry]}
      bootstrap: {existingSecret: own}
      tls: {secretName: public, hosts: ["*.example.com"]}
      ingress: {host: jobs.example.com, className: public, tlsSecretName: public}
      service: {type: LoadBalancer}
      tasks: {argo: true, createNamespace: false, podTemplate: {spec: {nodeSelector: {disk: ssd}}}}
      server:
        replicas: 5
        separateNodes: required
        config: {log: {format: text}, limits: {live-runs: 2000000}, public-url: "https://example.com/a#b: c"}
        envFrom: [{secretRef: {name: passwords}}]
        volumes: [{name: extra, emptyDir: {}}]
        volumeMounts: [{name: extra, mountPath: /extra}]
        tolerations: [{key: jobs, operator: Exists}]
        podLabels: {team: data}
      workers: {replicas: 2, nodeSelector: {pool: workers}}
      monitoring: {enabled: true, dashboard: true}
      """;

  @TempDir Path temp;
  @RegisterExtension final KubernetesNamespace namespace = new KubernetesNamespace();

  private String render(String release, String... options) {
    HostPrograms.requireAsRoot("helm");
    return new HelmRelease(namespace, temp)
        .helm(
            Stream.concat(
                    Stream.of("template", release, HelmRelease.CHART.toString()),
                    Stream.of(options))
                .toArray(String[]::new));
  }

  private <T> List<T> objects(String manifests, Class<T> kind) {
    return namespace
        .client()
        .load(new ByteArrayInputStream(manifests.getBytes(StandardCharsets.UTF_8)))
        .items()
        .stream()
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  @Test
  void theApiServerAcceptsAllOptionsUnderPodSecurityRestricted() throws Exception {
    namespace.kubectl(
        "label", "namespace", namespace.name(), "pod-security.kubernetes.io/warn=restricted");
    Path values = Files.writeString(temp.resolve("values.yaml"), ALL_OPTIONS);
    String manifests =
        render("a".repeat(53), "--values=" + values, "--set=tasks.namespace=" + namespace.name());
    Path file = Files.writeString(temp.resolve("all.yaml"), manifests);
    assertThat(
            namespace.kubectl(
                "create", "--dry-run=server", "--warnings-as-errors", "-f", file.toString()))
        .contains("statefulset", "deployment", "ingress", "dashboard")
        .doesNotContain("secret/");
    assertThat(manifests)
        .contains(
            "signalbox:20270101",
            "format: text",
            "live-runs: 2000000",
            "'https://example.com/a#b: c'");
    assertThat(objects(manifests, StatefulSet.class).getFirst().getMetadata().getName())
        .hasSizeLessThan(53);
    String documented = Files.readString(Launcher.root().resolve("docs/kubernetes-role.yaml"));
    assertThat(objects(manifests, Role.class).getFirst().getRules())
        .isEqualTo(objects(documented, Role.class).getFirst().getRules());
  }

  @Test
  void theChartHasTheProjectsVersionRulesAndDashboard() throws Exception {
    String manifests = render("signalbox", "--set=monitoring.rules=true,monitoring.dashboard=true");
    Path monitoring = Launcher.root().resolve("deploy/monitoring");
    assertThat(manifests)
        .contains("image: \"" + Packages.imageName() + "\"")
        .contains(
            Files.readAllLines(monitoring.resolve("rules.yaml")).stream()
                .map(String::strip)
                .toList());
    assertThat(objects(manifests, ConfigMap.class))
        .extracting(map -> map.getData().get("signalbox.json"))
        .contains(Files.readString(monitoring.resolve("dashboard.json")));
  }

  @Test
  void anAutoscalerOwnsTheNumberOfWorkers() {
    String autoscaling = "--set=workers.autoscaling.prometheusUrl=http://prometheus:9090";
    String manifests = render("a", autoscaling, "--set=monitoring.enabled=true");
    assertThat(manifests).contains("kind: ScaledObject", "signalbox_waiting_tasks");
    assertThat(objects(manifests, Deployment.class).getFirst().getSpec().getReplicas()).isNull();
    assertThatThrownBy(() -> render("a", autoscaling))
        .hasMessageContaining("needs monitoring.enabled");
  }

  @Test
  void wrongValuesAreRejected() {
    assertThatThrownBy(() -> render("a", "--set=server.replicas=2"))
        .hasMessageContaining("/server/replicas");
    assertThatThrownBy(() -> render("a", "--set=workers.replica=1"))
        .hasMessageContaining("not allowed");
    assertThatThrownBy(() -> render("a", "--set=monitoring.podMonitor=true"))
        .hasMessageContaining("needs monitoring.enabled");
  }
}
