package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("kubernetes")
class PolicyInContainersTest {
  @TempDir Path temp;
  @RegisterExtension final KubernetesNamespace namespace = new KubernetesNamespace();

  @Test
  void containersAndPodsRunAsThePolicysUserAndPassFilesOn() throws Exception {
    Path shared = Files.createDirectory(temp.resolve("shared"));
    Files.writeString(shared.resolve("input"), "mounted");
    try (SecuredServer server =
        SecuredServer.spawn(
            temp.resolve("data"),
            "--docker.host=" + DockerDaemon.shared().host(),
            "--kubernetes.namespace=" + namespace.name(),
            "--kubernetes.config=" + namespace.cluster().serversKubeconfig())) {
      server.setPolicy(
          PolicyRuns.policy("etl", "61001")
              .addAllEngines(List.of("docker", "kubernetes"))
              .addMounts(shared + ":ro"));
      PolicyRuns runs = new PolicyRuns(server.channel(server.admin));
      Run run =
          runs.run(
              "etl",
              """
              docker:
                container: {image: %1$s, mounts: ["%3$s:/in:ro"]}
                script: echo $(cat /in/input) $(id -u) $(grep NoNewPrivs /proc/self/status) > trail
                artifacts: [trail]
              pod:
                needs: [docker]
                container: %2$s
                runs-on: [kubernetes]
                script: echo $(cat trail) $(id -u) $(grep NoNewPrivs /proc/self/status)
              plain: {container: %2$s, runs-on: [kubernetes], command: [id, -u]}
              """
                  .formatted(DockerDaemon.IMAGE, KubernetesCluster.IMAGE, shared));
      assertThat(runs.result(run, "docker")).startsWith("SUCCEEDED");
      assertThat(runs.result(run, "pod"))
          .contains("mounted 61001 NoNewPrivs: 1 61001 NoNewPrivs: 1");
      assertThat(runs.result(run, "plain")).contains("61001");
      toRunPassesRowsThroughAPodAndObeysThePolicy(server, runs);
    }
  }

  private void toRunPassesRowsThroughAPodAndObeysThePolicy(SecuredServer server, PolicyRuns runs)
      throws Exception {
    String file = "duckdb:" + temp.resolve("rows.duckdb");
    String tasks =
        """
        rows:
          datasource: "%s"
          runs-on: [kubernetes]
          sql: |
            select 42000 as n TO RUN %s
              CMD 'sh', '-c', 'cp $SIGNALBOX_TO_RUN_INPUT $SIGNALBOX_TO_RUN_OUTPUT' INTO t;
            select n as "values.n" from t
        """;
    var policy = PolicyRuns.policy("models", "server").addEngines("sql").addDataSources("duckdb:");
    server.setPolicy(policy);
    assertThatThrownBy(() -> runs.submit("models", tasks.formatted(file, KubernetesCluster.IMAGE)))
        .hasMessageContaining("task rows.2-run uses the engine kubernetes");

    server.setPolicy(policy.addEngines("kubernetes"));
    Run run = runs.run("models", tasks.formatted(file, KubernetesCluster.IMAGE));
    assertThat(PolicyRuns.task(run, "rows").getValuesMap())
        .as(run.getMessage())
        .containsEntry("n", "42000");
  }
}
