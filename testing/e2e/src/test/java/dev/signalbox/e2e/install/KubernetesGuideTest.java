package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Guide;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Runs the installation of kubernetes.md with the chart's default values. The test cluster has no
 * registry, so it imports the image.
 */
@Tag("slow")
@Tag("kubernetes")
@ResourceLock(KubernetesCluster.LOCK)
@Timeout(1800)
class KubernetesGuideTest {
  @TempDir Path temp;
  @RegisterExtension final KubernetesNamespace namespace = new KubernetesNamespace();

  /**
   * Shell functions that adapt the guide's commands to the test cluster. Pods get the API server's
   * direct address, because nothing proxies its service address there.
   */
  private String prepare() {
    return """
    docker() { :; }
    helm() {
      command helm "$@" --set-json 'server.env=[
        {"name": "KUBERNETES_SERVICE_HOST", "value": "%s"},
        {"name": "KUBERNETES_SERVICE_PORT", "value": "%s"}]'
    }
    """
        .formatted(KubernetesCluster.HOST, namespace.client().getMasterUrl().getPort());
  }

  @Test
  void theGuidesCommandsRunACommandAndSqlInPods() throws Exception {
    HostPrograms.requireAsRoot("helm");
    namespace.cluster().load(Packages.image());
    // Delete the fixture's role, whose name collides with the Helm release's.
    namespace.kubectl("delete", "role,rolebinding", "signalbox");
    HelmRelease release = new HelmRelease(namespace, temp);
    for (int i = 0; i < 3; i++) {
      release.addVolume("");
    }
    String address = TestServer.freeAddress();
    String port = address.substring(address.indexOf(':') + 1);
    Guide guide =
        Guide.section("kubernetes.md", "Install")
            .with("registry.example.com/", "")
            .with("--image busybox", "--image " + KubernetesCluster.IMAGE)
            .with("-n signalbox", "-n " + namespace.name())
            .with("127.0.0.1:7070", address)
            .with(
                "7070 7080 &",
                port
                    + ":7070 :7080 >forward &\nuntil grep -q 7070 forward; do kill -0 $!; sleep 1; done");

    List<String> cluster = List.of("env", "KUBECONFIG=" + namespace.cluster().kubeconfig());
    try {
      assertThat(Packages.runInCheckout(temp, cluster, prepare() + guide.script()))
          .contains("\nhello\n", "r1 SUCCEEDED", "r2 SUCCEEDED");
    } catch (RuntimeException | AssertionError e) {
      System.err.println(release.logs());
      throw e;
    } finally {
      release.uninstall();
    }
  }
}
