package dev.signalbox.kubernetes.argo;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Advances the DAG of one workflow. It reads the spec without {@link RunWorkflow}, so that a
 * mistake there cannot cancel itself out.
 */
final class StandInWorkflow {
  private static final String COMPLETED_LABEL = "workflows.argoproj.io/completed";
  private static final Set<String> UNFINISHED = Set.of("", "Pending", "Running");
  private static final Set<String> FAILED = Set.of("Failed", "Error");

  private final ArgoNamespace namespace;
  private final Workflow workflow;
  private final ObjectNode spec;
  private final ObjectNode status;
  private final ObjectNode nodes;
  private final StandInPods pods;

  StandInWorkflow(ArgoNamespace namespace, Workflow workflow) {
    this.namespace = namespace;
    this.workflow = workflow;
    spec = workflow.getSpec();
    status = Objects.requireNonNullElseGet(workflow.getStatus(), spec::objectNode).deepCopy();
    nodes = status.withObjectProperty("nodes");
    pods = new StandInPods(namespace, workflow);
  }

  void reconcile() {
    if (!UNFINISHED.contains(status.path("phase").asText())) {
      return;
    }
    Optional<String> unsupported = StandInSchema.unsupported(spec);
    if (unsupported.isPresent()) {
      status.put("message", "the stand-in does not support " + unsupported.get());
      save("Error");
      return;
    }
    JsonNode entrypoint = template(spec.required("entrypoint"));
    for (JsonNode task : entrypoint.requiredAt("/dag/tasks")) {
      String name = task.required("name").asText();
      if (!isFinished(name)) {
        observe(name);
      }
      if (!isFinished(name) && !spec.has("suspend")) {
        advance(name, task, entrypoint);
      }
    }
    String phase = dagPhase(entrypoint.required("dag"));
    save(phase);
    if (phase.equals("Succeeded") && spec.has("podGC")) {
      nodes.fieldNames().forEachRemaining(pods::delete);
    }
  }

  /** Resets the tasks that did not succeed, and reopens the workflow. */
  void retry() {
    assertThat(status.path("phase").asText()).as("phase before a retry").isIn(FAILED);
    for (String task : nodes.findValuesAsText("displayName")) {
      if (!phase(task).equals("Succeeded")) {
        pods.delete(task);
        nodes.remove(task);
      }
    }
    spec.remove("shutdown");
    save("Running");
  }

  /** Copies the state of a task's pod to the task's node in the workflow status. */
  private void observe(String task) {
    Optional<Pod> pod = pods.find(task);
    if (pod.isPresent()) {
      ObjectNode node = set(task, pod.get().getStatus().getPhase());
      if (pod.get().getSpec().getNodeName() != null) {
        node.put("hostNodeName", pod.get().getSpec().getNodeName());
      }
    } else if (phase(task).equals("Running")) {
      set(task, "Error").put("message", "the pod was deleted");
    }
  }

  private void advance(String name, JsonNode task, JsonNode parent) {
    JsonNode template = template(task.required("template"));
    List<List<String>> depends = depends(task);
    if (!depends.stream().flatMap(List::stream).allMatch(term -> isFinished(taskOf(term)))) {
      return;
    }
    if (!depends.stream().allMatch(any -> any.stream().anyMatch(this::holds))) {
      set(name, "Omitted");
    } else if (task.has("when") && !nodes.has(name)) {
      set(name, "Skipped");
    } else if (spec.has("shutdown")) {
      pods.terminate(name);
      set(name, "Failed").put("message", "the workflow was shut down");
    } else if (template.has("timeout") && phase(name).equals("Pending")) {
      set(name, "Failed").put("message", "timeout");
    } else if (!Collections.disjoint(mutexes(template), mutexes(parent))) {
      set(name, "Pending").put("message", "waiting for a mutex");
    } else if (template.has("suspend")) {
      set(name, "Succeeded");
    } else if (pods.find(name).isEmpty()) {
      // Like Argo, this recreates a pod that was deleted before it was seen running.
      pods.create(name, template);
      set(name, "Pending");
    }
  }

  /**
   * Parses a task's {@code depends} expression into an AND of ORs: one term of each inner list must
   * hold. A term is TASK or TASK.RESULT.
   */
  private static List<List<String>> depends(JsonNode task) {
    return Stream.of(task.path("depends").asText().replaceAll("[() ]", "").split("&&", -1))
        .filter(clause -> !clause.isEmpty())
        .map(clause -> List.of(clause.split("\\|\\|", -1)))
        .toList();
  }

  private static String taskOf(String term) {
    return term.split("\\.", 2)[0];
  }

  private boolean holds(String term) {
    String phase = phase(taskOf(term));
    return term.contains(".")
        ? term.endsWith(phase.equals("Error") ? ".Errored" : "." + phase)
        : phase.equals("Succeeded") || phase.equals("Skipped");
  }

  private static List<String> mutexes(JsonNode template) {
    return template.at("/synchronization/mutexes").findValuesAsText("name");
  }

  private String dagPhase(JsonNode dag) {
    List<String> tasks = dag.required("tasks").findValuesAsText("name");
    if (!tasks.stream().allMatch(this::isFinished)) {
      return "Running";
    }
    List<String> targets = dag.has("target") ? List.of(dag.get("target").asText()) : tasks;
    return targets.stream().map(this::phase).anyMatch(FAILED::contains) ? "Failed" : "Succeeded";
  }

  private JsonNode template(JsonNode name) {
    List<JsonNode> found =
        spec.required("templates")
            .valueStream()
            .filter(each -> each.path("name").equals(name))
            .toList();
    assertThat(found).as("templates named %s", name).hasSize(1);
    return found.getFirst();
  }

  private String phase(String task) {
    return nodes.path(task).path("phase").asText();
  }

  private boolean isFinished(String task) {
    return !UNFINISHED.contains(phase(task));
  }

  private ObjectNode set(String task, String phase) {
    return nodes.withObjectProperty(task).put("displayName", task).put("phase", phase);
  }

  private void save(String phase) {
    int succeeded = Collections.frequency(nodes.findValuesAsText("phase"), "Succeeded");
    status.put("phase", phase).put("progress", succeeded + "/" + nodes.size());
    if (!status.equals(workflow.getStatus())) {
      workflow.setStatus(status);
      workflow
          .getMetadata()
          .getLabels()
          .put(COMPLETED_LABEL, Boolean.toString(!UNFINISHED.contains(phase)));
      namespace.workflows().resource(workflow).update();
    }
  }
}
