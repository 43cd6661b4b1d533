package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.kubernetes.pod.PodSecurity;
import dev.signalbox.kubernetes.pod.PodSpecs;
import dev.signalbox.worker.engine.container.CannotRunException;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** One workflow step. It applies the attempt's ordinary pod spec as a patch to Argo's pod. */
record StepTemplate(ObjectNode json) {
  private static final String STEP_ANNOTATION = "dev.signalbox/step";

  /** The user of Argo's non-root executor image. */
  private static final long EXECUTOR_USER = 8737;

  /** Builds an attempt's steps from the result of {@link Runs#steps}. */
  static List<StepTemplate> of(PodSpecs specs, List<Integer> statements, UnaryOperator<Pod> adapt)
      throws CannotRunException {
    // Argo rejects names that start with a digit.
    String task = PodSpecs.Owner.task(specs.order().key().task()).replaceFirst("^\\d", "task--$0");
    String attempt = task + specs.name().substring(specs.name().lastIndexOf('-'));
    if (statements.isEmpty()) {
      return List.of(of(attempt, specs.name(), adapt.apply(specs.pod())));
    }
    List<StepTemplate> steps = new ArrayList<>();
    for (int i = 0; i < statements.size(); i++) {
      String from = statements.get(i).toString();
      int to = i + 1 < statements.size() ? statements.get(i + 1) - 1 : Integer.MAX_VALUE;
      Pod pod = specs.pod();
      List<EnvVar> env = pod.getSpec().getContainers().getLast().getEnv();
      env.removeIf(variable -> variable.getName().equals(SqlSteps.FROM_VARIABLE));
      env.add(new EnvVar(SqlSteps.FROM_VARIABLE, from, null));
      env.add(new EnvVar(SqlSteps.TO_VARIABLE, Integer.toString(to), null));

      steps.add(of(attempt + "-statement" + from, specs.name(), adapt.apply(pod)));
    }
    return steps;
  }

  /** Applies the Pod Security Standard {@code restricted}, also to Argo's own containers. */
  static Pod restricted(Pod pod, boolean anyUser) {
    PodSpec spec = PodSecurity.restrict(pod, anyUser).getSpec();
    spec.getInitContainers().addFirst(executor("init"));
    spec.getContainers().addFirst(executor("wait"));
    return pod;
  }

  private static Container executor(String name) {
    return PodSecurity.restrict(
        new ContainerBuilder()
            .withName(name)
            .withNewSecurityContext()
            .withRunAsUser(EXECUTOR_USER)
            .endSecurityContext()
            .build());
  }

  private static StepTemplate of(String name, String workload, Pod pod) throws CannotRunException {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("name", name);
    pod.getMetadata().getLabels().forEach(json.withObject("/metadata/labels")::put);
    ObjectNode annotations = json.withObject("/metadata/annotations");
    pod.getMetadata().getAnnotations().forEach(annotations::put);
    annotations.put(PodSpecs.WORKLOAD_ANNOTATION, workload).put(STEP_ANNOTATION, name);
    Container main = pod.getSpec().getContainers().getLast();
    json.putObject("container").put("image", main.getImage());
    json.put("podSpecPatch", Serialization.asJson(pod.getSpec()));
    if (json.toString().contains("{{")) {
      throw new CannotRunException(
          ErrorCode.ARGO_INVALID_TASK,
          "a path of the task, or its pod template, contains {{,"
              + " which Argo would expand: remove it, or use runs-on: kubernetes");
    }
    return new StepTemplate(json);
  }

  String name() {
    return json.path("name").asText();
  }

  String workload() {
    return json.at("/metadata/annotations").path(PodSpecs.WORKLOAD_ANNOTATION).asText();
  }

  boolean isOfTask(String task) {
    return json.at("/metadata/labels")
        .path(PodSpecs.TASK_LABEL)
        .asText()
        .equals(PodSpecs.Owner.task(task));
  }

  boolean isWithdrawn() {
    return json.has("timeout");
  }

  /** Whether Argo created the pod for this step here, and not in a resubmitted workflow. */
  boolean hasMade(Pod pod, RunWorkflow workflow) {
    return name().equals(pod.getMetadata().getAnnotations().get(STEP_ANNOTATION))
        && pod.hasOwnerReferenceFor(workflow.resource());
  }
}
