package dev.signalbox.kubernetes.argo;

import dev.signalbox.worker.engine.container.HostPrograms;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Uses the real Argo controller, executor and CLI from the PATH. */
public final class RealArgo extends ArgoNamespace {

  public static void assumeInstalled() {
    List<String> missing = HostPrograms.missing("workflow-controller", "argoexec", "argo");
    if (!missing.isEmpty()) {
      Assumptions.abort(
          "the real Argo suite did not run: "
              + missing
              + " not found on the PATH; see docs/development/argo.md");
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    assumeInstalled();
    super.beforeEach(context);
    kubectl("create", "secret", "generic", "executor", "--from-file=" + cluster().kubeconfig());
  }

  /**
   * The controller runs outside the test's namespace, whose pods the tests inspect. Pods have no
   * service accounts in this cluster, so the controller and the executor get a kubeconfig.
   */
  @Override
  void startController() {
    String yaml =
        """
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: %1$s, namespace: default}
      data:
        kubeConfig: "{secretName: executor, secretKey: kubeconfig}"
        metricsConfig: "{enabled: false}"
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: %1$s, namespace: default}
      spec:
        terminationGracePeriodSeconds: 1
        volumes: [{name: config, hostPath: {path: "%2$s"}}]
        containers:
          - name: controller
            image: "%3$s"
            command: [workflow-controller, --kubeconfig=/kubeconfig, --configmap=%1$s]
            args: [--namespaced, --managed-namespace=%1$s, "--executor-image=%4$s"]
            volumeMounts: [{name: config, mountPath: /kubeconfig}]
            env:
              - {name: LEADER_ELECTION_DISABLE, value: "true"}
              - {name: DEFAULT_REQUEUE_TIME, value: 1s}
      """
            .formatted(
                name(),
                cluster().kubeconfig(),
                cluster().imageOf("workflow-controller"),
                cluster().imageOf("argoexec"));
    client().resourceList(yaml).serverSideApply();
    controller().waitUntilReady(3, TimeUnit.MINUTES);
  }

  /** Restarts the controller with one more key in its ConfigMap. */
  void configure(String key, String yaml) {
    client()
        .configMaps()
        .inNamespace("default")
        .withName(name())
        .edit(map -> map.edit().addToData(key, yaml).build());
    restartController();
  }

  @Override
  void stopController() {

    controller().withTimeout(3, TimeUnit.MINUTES).delete();
  }

  private PodResource controller() {
    return client().pods().inNamespace("default").withName(name());
  }

  @Override
  public void command(String verb, String workflow) {
    cli(verb, workflow);
  }

  /** Runs {@code argo} and returns its output. */
  public String cli(String... arguments) {
    return run(List.of("argo"), arguments);
  }
}
