package dev.signalbox.e2e.integrations;

import dev.signalbox.e2e.containers.ArgoContract;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.kubernetes.argo.RealArgo;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.worker.engine.tck.Recorder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Repeats the SQLFlow client tests on a server that runs the programs on Argo. */
@EnabledIfSystemProperty(named = Recorder.LONG, matches = "true")
@Tag("slow")
@Tag("argo")
@Timeout(400)
class SqlFlowOnArgoTest extends SqlFlowTest {
  @RegisterExtension final RealArgo argo = new RealArgo();

  @Override
  String source() {
    return "duckdb::memory:";
  }

  @Override
  String host() {
    return KubernetesCluster.HOST;
  }

  @Override
  TestServer server() throws Exception {
    return TestServer.spawn(temp.resolve("data"), ArgoContract.settings(argo));
  }
}
