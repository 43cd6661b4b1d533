package dev.signalbox.kubernetes.argo;

import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.client.dsl.NonNamespaceOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.IOException;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A test's Kubernetes namespace with its own Argo controller, real or fake. */
public abstract class ArgoNamespace extends KubernetesNamespace {
  /** Does what {@code argo VERB WORKFLOW} does. */
  public abstract void command(String verb, String workflow);

  abstract void startController();

  abstract void stopController();

  public final void restartController() {
    stopController();
    startController();
  }

  final NonNamespaceOperation<Workflow, KubernetesResourceList<Workflow>, Resource<Workflow>>
      workflows() {
    return client().resources(Workflow.class).inNamespace(name());
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    super.beforeEach(context);
    startController();
  }

  @Override
  protected final void clean() {
    try {
      stopController();
    } finally {
      super.clean();
    }
  }
}
