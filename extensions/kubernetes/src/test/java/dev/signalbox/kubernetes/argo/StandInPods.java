package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;

/** The pods of one workflow's tasks, as they were when this object was created. */
final class StandInPods {
  private static final String WORKFLOW_LABEL = "workflows.argoproj.io/workflow";

  private final ArgoNamespace namespace;
  private final Workflow workflow;
  private final List<Pod> pods;

  StandInPods(ArgoNamespace namespace, Workflow workflow) {
    this.namespace = namespace;
    this.workflow = workflow;
    pods =
        namespace
            .pods()
            .withLabel(WORKFLOW_LABEL, workflow.getMetadata().getName())
            .list()
            .getItems();
  }

  /** The pod's name. As with real Argo, it differs from the attempt's name. */
  private String name(String task) {
    return String.join(
        "-", workflow.getMetadata().getName(), task, workflow.getMetadata().getUid());
  }

  Optional<Pod> find(String task) {
    return pods.stream().filter(pod -> pod.getMetadata().getName().equals(name(task))).findAny();
  }

  /** Does nothing while a Secret of the pod is missing. */
  void create(String task, JsonNode template) {
    Pod pod = new Pod();
    pod.setMetadata(
        Serialization.unmarshal(template.required("metadata").toString(), ObjectMeta.class));
    pod.getMetadata().setName(name(task));
    pod.getMetadata().setNamespace(namespace.name());
    pod.getMetadata().getLabels().put(WORKFLOW_LABEL, workflow.getMetadata().getName());
    pod.addOwnerReference(workflow).setBlockOwnerDeletion(true);
    pod.setSpec(Serialization.unmarshal(template.required("podSpecPatch").asText(), PodSpec.class));
    // Share the process namespace, so that the program is not PID 1, which would ignore SIGTERM.
    // Under real Argo, the executor is PID 1.
    pod.getSpec().setShareProcessNamespace(true);
    if (secretsExist(pod)) {
      namespace.pods().resource(pod).create();
    }
  }

  /**
   * Whether the Secrets that the pod references exist. The engine creates a step's Secret just
   * after the step. Real Argo's init container delays the start long enough, but this fake has
   * none, so the kubelet could miss the Secret and back off for ten seconds.
   */
  private boolean secretsExist(Pod pod) {
    var secrets = namespace.client().secrets().inNamespace(namespace.name());
    return pod.getSpec().getContainers().getLast().getEnv().stream()
        .map(EnvVar::getValueFrom)
        .filter(source -> source != null && source.getSecretKeyRef() != null)
        .map(source -> source.getSecretKeyRef().getName())
        .distinct()
        .allMatch(name -> secrets.withName(name).get() != null);
  }

  /** Has the kubelet stop the containers. The pod and its log remain. */
  void terminate(String task) {
    if (find(task).isPresent()) {
      namespace
          .pods()
          .withName(name(task))
          .patch(
              PatchContext.of(PatchType.JSON_MERGE), "{\"spec\": {\"activeDeadlineSeconds\": 1}}");
    }
  }

  void delete(String task) {
    namespace.pods().withName(name(task)).delete();
  }
}
