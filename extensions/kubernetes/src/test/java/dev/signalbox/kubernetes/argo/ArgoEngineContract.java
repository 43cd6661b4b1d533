package dev.signalbox.kubernetes.argo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesEngine;
import dev.signalbox.kubernetes.pod.Pods;
import dev.signalbox.kubernetes.pod.SharesCluster;
import dev.signalbox.rows.output.StreamKind;
import dev.signalbox.server.platform.config.ArgoConfig;
import dev.signalbox.server.platform.config.KubernetesConfig;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.engine.AttemptOrder;
import dev.signalbox.worker.engine.Engine;
import dev.signalbox.worker.engine.container.SqlContainers;
import dev.signalbox.worker.engine.tck.ProgramContract;
import dev.signalbox.worker.engine.tck.Recorder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the tests that every engine must pass, with attempts as Argo workflow steps. */
@SharesCluster
abstract class ArgoEngineContract extends ProgramContract implements Runs {
  @RegisterExtension final ArgoNamespace argo;

  private final String owner = "t" + System.nanoTime();
  private volatile boolean runHasEnded;

  ArgoEngineContract(ArgoNamespace argo) {
    this.argo = argo;
  }

  @Override
  protected Engine open(AttemptListener listener) {
    var place =
        new KubernetesConfig(
            Optional.of(argo.cluster().kubeconfig()), argo.name(), Optional.empty());
    Pods pods = new Pods(place, owner);
    return new KubernetesEngine(
        new KubernetesEngine.Config(
            place, "w1", directory, 4 << 20, SqlContainers.NONE, run -> runHasEnded),
        pods,
        new Workflows(new ArgoConfig(KubernetesCluster.IMAGE, Optional.empty()), pods, this),
        listener);
  }

  @Override
  protected AttemptOrder order(AttemptKey key, Action action) {
    AttemptOrder order = super.order(key, action);
    return order.withTask(order.task().withRunsOn(Engines.ARGO));
  }

  @Override
  protected Action writes(String out, String err, int exitCode) {
    return new Action.Script("printf '%s'; printf '%s' >&2; exit %d".formatted(out, err, exitCode));
  }

  @Override
  protected Action hangs() {
    return new Action.Script("echo alive; exec sleep 1000");
  }

  @Override
  protected boolean separatesStreams() {
    return false;
  }

  /** Ends the run first: until then, an orphaned step is left for another server to take over. */
  @Override
  protected boolean isGone(AttemptKey key) {
    runHasEnded = true;
    return argo.pollPods(
        pods -> pods.stream().noneMatch(pod -> pod.getStatus().getPhase().equals("Running")));
  }

  final String stdout(AttemptKey key) throws IOException {
    return Recorder.text(output(key), StreamKind.STDOUT);
  }

  @Override
  public List<String> before(AttemptKey key) {
    return List.of();
  }

  @Override
  public List<Integer> steps(AttemptKey key) {
    return List.of();
  }

  @Override
  public Optional<RunState> end(RunId run) {
    return runHasEnded ? Optional.of(RunState.CANCELLED) : Optional.empty();
  }

  @Override
  public void cancel(RunId run, String why) {
    throw new AssertionError("nobody has stopped it in Argo");
  }

  @Override
  public String retry(RunId run, boolean whole, String workflow) {
    throw new AssertionError("nobody has retried it in Argo");
  }

  @Override
  public int plannedSteps(RunId run) {
    return 1;
  }

  @Override
  public boolean isStopping(RunId run) {
    return false;
  }

  @Override
  public boolean hasWorkflow(RunId run) {
    return false;
  }

  @Test
  void renewsIdentityToken() throws Exception {
    assertThatItsTokenIsRenewed();
    // Check for the annotation that makes the kubelet refresh the token file at once. Without this
    // check, a periodic refresh could make the test pass by chance.
    assertThat(argo.pods().list().getItems())
        .singleElement()
        .satisfies(
            pod ->
                assertThat(pod.getMetadata().getAnnotations())
                    .containsKey("dev.signalbox/secret-updated"));
  }
}
