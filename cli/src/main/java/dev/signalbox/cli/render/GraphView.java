package dev.signalbox.cli.render;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.signalbox.cli.text.Cells;
import dev.signalbox.sql.lineage.DependencyGraph;
import dev.signalbox.sql.lineage.DependencyGraph.Edge;
import dev.signalbox.sql.lineage.TableName;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SplitProgram;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Formats the dependency graph of a SQL program's statements as text and as JSON. */
public final class GraphView {
  private final DependencyGraph graph;

  private GraphView(DependencyGraph graph) {
    this.graph = graph;
  }

  public static GraphView of(SplitProgram program, Dialect dialect) {
    return new GraphView(DependencyGraph.of(program, dialect));
  }

  /** The numbers of the statements that this statement depends on. */
  public String after(int number) {
    return node(number).after().stream()
        .map(edge -> Integer.toString(edge.on()))
        .collect(Collectors.joining(", "));
  }

  /** Explains each dependency in a line, up to {@code max} lines. */
  public List<String> reasons(int max) {
    List<String> lines = new ArrayList<>();
    for (DependencyGraph.Node node : graph.nodes()) {
      for (Edge edge : node.after()) {
        if (lines.size() == max) {
          lines.add("…");
          return lines;
        }
        lines.add(node.number() + " after " + edge.on() + ": " + Cells.printable(edge.why()));
      }
    }
    return lines;
  }

  public void addTo(ObjectNode json, int number) {
    DependencyGraph.Node node = node(number);
    ArrayNode dependsOn = json.putArray("dependsOn");
    ArrayNode why = json.putArray("why");
    for (Edge edge : node.after()) {
      dependsOn.add(edge.on());
      why.add(edge.why());
    }
    if (node.access().isPresent()) {
      addNames(json.putArray("reads"), node.access().get().reads());
      addNames(json.putArray("writes"), node.access().get().writes());
    } else {
      json.put("barrier", graph.barrierReason());
    }
  }

  private DependencyGraph.Node node(int number) {
    return graph.nodes().get(number - 1);
  }

  private static void addNames(ArrayNode json, Collection<TableName> names) {
    names.stream().map(TableName::toString).sorted().forEach(json::add);
  }
}
