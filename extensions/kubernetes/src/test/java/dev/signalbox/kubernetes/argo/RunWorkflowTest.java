package dev.signalbox.kubernetes.argo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.util.Base64;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** The forms in which Argo stores the status of a workflow. */
final class RunWorkflowTest {
  private final StepTemplate step =
      new StepTemplate(JsonNodeFactory.instance.objectNode().put("name", "a-1"));
  private final RunWorkflow workflow = RunWorkflow.empty("w", Map.of(), "");
  private final ObjectNode status = JsonNodeFactory.instance.objectNode();

  RunWorkflowTest() {
    workflow.resource().setStatus(status);
  }

  @Test
  void compressedNodesAreRead() throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream gzip = new GZIPOutputStream(bytes)) {
      gzip.write("{\"x\": {\"displayName\": \"a-1\", \"phase\": \"Error\"}}".getBytes(UTF_8));
    }
    status.put("compressedNodes", Base64.getEncoder().encodeToString(bytes.toByteArray()));
    assertThat(workflow.node(step).path("phase").asText()).isEqualTo("Error");
    assertThat(workflow.hidesNodes()).isFalse();
  }

  @Test
  void distinguishesOffloadedFromMissingNodes() {
    assertThat(workflow.hidesNodes()).isFalse();
    status.put("offloadNodeStatusVersion", "fnv:1");
    assertThat(workflow.hidesNodes()).isTrue();
  }

  @Test
  void usesPodsChildNodeUnderRetryStrategy() {
    status.withObject("/nodes/x").put("displayName", "a-1");
    status.withObject("/nodes/y").put("displayName", "a-1(0)").put("hostNodeName", "n");
    assertThat(workflow.node(step).has("hostNodeName")).isTrue();
  }
}
