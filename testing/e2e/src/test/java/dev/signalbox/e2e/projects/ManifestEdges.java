package dev.signalbox.e2e.projects;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.RunDetailsGrpc;
import dev.signalbox.api.v1.TaskGraph;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares the graph of a run with the {@code parent_map} of dbt's manifest. */
final class ManifestEdges {
  private ManifestEdges() {}

  static void assertEqual(Project project, String run, String task, Path file) throws IOException {
    JsonNode manifest = new ObjectMapper().readTree(file.toFile());
    Set<String> expected = new TreeSet<>();
    manifest
        .path("parent_map")
        .propertyStream()
        .map(Map.Entry::getKey)
        .filter(id -> !isEphemeral(manifest, id))
        .forEach(
            id ->
                parents(manifest, id)
                    .forEach(parent -> expected.add(name(task, parent) + " > " + name(task, id))));
    TaskGraph graph =
        project
            .server()
            .stub(RunDetailsGrpc::newBlockingStub)
            .getGraph(GetRequest.newBuilder().setRun(run).build());
    Stream<String> found =
        graph.getNodesList().stream()
            .filter(node -> node.getChildOf().equals(task))
            .flatMap(
                node ->
                    node.getNeedsList().stream()
                        .map(graph::getNodes)
                        .filter(need -> need.getChildOf().equals(task))
                        .map(need -> need.getName() + " > " + node.getName()));
    assertThat(found).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
  }

  private static Stream<String> parents(JsonNode manifest, String id) {
    return manifest
        .path("parent_map")
        .path(id)
        .valueStream()
        .map(JsonNode::asText)
        .flatMap(
            parent ->
                isEphemeral(manifest, parent) ? parents(manifest, parent) : Stream.of(parent));
  }

  private static boolean isEphemeral(JsonNode manifest, String id) {
    return manifest.path("nodes").path(id).at("/config/materialized").asText().equals("ephemeral");
  }

  private static String name(String task, String id) {
    String[] parts = id.split("\\.", -1);
    return task
        + "."
        + (parts[0].equals("source") ? "source:" + parts[2] + "." + parts[3] : parts[2]);
  }
}
