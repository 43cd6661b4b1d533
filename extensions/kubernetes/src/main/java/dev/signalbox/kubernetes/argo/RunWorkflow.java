package dev.signalbox.kubernetes.argo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.core.run.RunState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Reads and changes a run's Argo workflow, a DAG to which each attempt adds its steps. A sentinel
 * task keeps the workflow open until the run ends. It waits for a mutex that the DAG holds, because
 * {@code argo resume} would end a suspended task.
 */
record RunWorkflow(Workflow resource) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DAG = "run";
  private static final String END = "end-of-run";
  private static final Duration RETENTION = Duration.ofDays(1);

  /** Ten years. Overrides the Argo controller's default timeout, which a workflow cannot unset. */
  private static final String NO_TIMEOUT = "87600h";

  /** The label with the run's final state. Argo's tools do not change it. */
  static final String END_LABEL = "dev.signalbox/end";

  /** An annotation that Argo's UI displays. */
  private static final String DESCRIPTION = "workflows.argoproj.io/description";

  static RunWorkflow empty(String name, Map<String, String> labels, String title) {
    ObjectNode spec = JsonNodeFactory.instance.objectNode().put("entrypoint", DAG);
    spec.putObject("ttlStrategy").put("secondsAfterCompletion", RETENTION.toSeconds());
    // Set explicitly, because the controller's default may delete a pod before its log is read.
    spec.putObject("podGC").put("strategy", "OnWorkflowSuccess");
    ArrayNode templates = spec.putArray("templates");
    ObjectNode dag = templates.addObject().put("name", DAG);
    dag.putObject("dag")
        .put("failFast", false)
        .putArray("tasks")
        .addObject()
        .put("name", END)
        .put("template", END);
    ObjectNode end = templates.addObject().put("name", END);
    end.putObject("suspend").put("duration", "0");
    for (ObjectNode template : List.of(dag, end)) {
      template.putObject("synchronization").putArray("mutexes").addObject().put("name", name);
    }
    Workflow resource = new Workflow();
    resource.setSpec(spec);
    resource.getMetadata().setName(name);
    resource.getMetadata().getLabels().putAll(labels);
    resource.getMetadata().getAnnotations().put("workflows.argoproj.io/title", title);
    return new RunWorkflow(resource);
  }

  String name() {
    return resource.getMetadata().getName();
  }

  ObjectNode spec() {
    return resource.getSpec();
  }

  JsonNode status() {
    return Objects.requireNonNullElse(resource.getStatus(), MissingNode.getInstance());
  }

  private ArrayNode templates() {
    return spec().withArrayProperty("templates");
  }

  private ObjectNode dag() {
    return named(templates(), DAG).withObjectProperty("dag");
  }

  private static ObjectNode named(JsonNode list, String name) {
    return list.valueStream()
        .filter(each -> each.path("name").asText().equals(name))
        .map(ObjectNode.class::cast)
        .findFirst()
        .orElseGet(JsonNodeFactory.instance::objectNode);
  }

  /** Returns the steps in insertion order. */
  List<StepTemplate> steps() {
    return templates()
        .valueStream()
        .filter(each -> each.has("container"))
        .map(each -> new StepTemplate((ObjectNode) each))
        .toList();
  }

  List<StepTemplate> steps(String workload) {
    return steps().stream().filter(step -> step.workload().equals(workload)).toList();
  }

  /** Adds a step. {@code depends} is an Argo dependency expression, or empty for none. */
  void add(StepTemplate step, String depends) {
    templates().add(step.json());
    ObjectNode task = dag().withArrayProperty("tasks").addObject();
    task.put("name", step.name()).put("template", step.name());
    if (!depends.isEmpty()) {
      task.put("depends", depends);
    }
  }

  /** Makes Argo skip the step if it has not started, or time it out if it is waiting for a pod. */
  void withdraw(StepTemplate step) {
    named(dag().path("tasks"), step.name()).put("when", "false");
    step.json().put("timeout", "1s");
  }

  /** Adds empty steps, to test whether the API server accepts that many. */
  void addPlaceholders(int count) {
    for (int i = 0; i < count; i++) {
      ObjectNode template = JsonNodeFactory.instance.objectNode().put("name", "step-" + i);
      template.putObject("suspend");
      add(new StepTemplate(template), "");
    }
  }

  /**
   * Returns the step's Argo status node, which is missing until the step is reached. Under a
   * default retry strategy the pod belongs to a child node.
   */
  JsonNode node(StepTemplate step) {
    JsonNode nodes = nodes();
    return Stream.of(step.name() + "(0)", step.name())
        .flatMap(
            name ->
                nodes.valueStream().filter(node -> node.path("displayName").asText().equals(name)))
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  /** Argo's status nodes; a missing node if there are none or their format is unsupported. */
  private JsonNode nodes() {
    String compressed = status().path("compressedNodes").asText();
    if (compressed.isEmpty()) {
      return status().path("nodes");
    }
    try (InputStream json =
        new GZIPInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(compressed)))) {
      return JSON.readTree(json);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** Whether Argo has offloaded its nodes to a database, or compressed them other than by gzip. */
  boolean hidesNodes() {
    return status().has("offloadNodeStatusVersion")
        || (status().has("compressedNodes") && nodes().isMissingNode());
  }

  /** Whether the controller has written its defaults. Until then it may overwrite templates. */
  boolean isAccepted() {
    return !List.of("", "Pending").contains(status().path("phase").asText());
  }

  /** Whether Argo's controller has added a default timeout or retries to the workflow. */
  boolean hasHarmfulDefaults() {
    return !spec().at("/templateDefaults/timeout").asText(NO_TIMEOUT).equals(NO_TIMEOUT)
        || retryStrategies().anyMatch(each -> !each.path("limit").asText().equals("0"));
  }

  /** A default timeout would end the sentinel task, and a retry would run a failed step twice. */
  void overrideDefaults() {
    if (spec().path("templateDefaults").has("timeout")) {
      spec().withObjectProperty("templateDefaults").put("timeout", NO_TIMEOUT);
    }
    retryStrategies().forEach(each -> each.put("limit", "0"));
  }

  private Stream<ObjectNode> retryStrategies() {
    return Stream.of(spec().path("retryStrategy"), spec().at("/templateDefaults/retryStrategy"))
        .filter(JsonNode::isObject)
        .map(ObjectNode.class::cast);
  }

  /** Whether the status of a workflow or Argo node is terminal. */
  static boolean isFinished(JsonNode status) {
    return !List.of("", "Pending", "Running").contains(status.path("phase").asText());
  }

  boolean isSuspended() {
    return spec().path("suspend").asBoolean();
  }

  void suspend(boolean suspended) {
    if (suspended) {
      spec().put("suspend", true);
    } else {
      spec().remove("suspend");
    }
  }

  boolean isShutDown() {
    return !spec().path("shutdown").asText().isEmpty();
  }

  boolean isClosed() {
    return resource.getMetadata().getLabels().containsKey(END_LABEL);
  }

  /** Whether {@code argo retry} has undone the shutdown that closed the workflow. */
  boolean isRetried() {
    return isClosed() && !isShutDown() && !dag().has("target");
  }

  /** Ends the workflow with a result that matches the run's. */
  void close(RunState end, String description) {
    resource.getMetadata().getLabels().put(END_LABEL, end.name());
    resource.getMetadata().getAnnotations().put(DESCRIPTION, description);
    suspend(false);
    if (end == RunState.SUCCEEDED) {
      named(templates(), END).remove("synchronization");
      // Target only the final task, so that failed attempts do not fail the workflow.
      dag().put("target", END);
    } else if (!isShutDown()) {
      spec().put("shutdown", "Stop");
    }
  }
}
