package dev.signalbox.sql.lineage;

import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SplitProgram;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** A program's statements in order, with the dependencies that their tables imply. */
public record DependencyGraph(List<Node> nodes) {
  /** The analysis takes quadratic time, so a longer program is treated as a chain. */
  private static final int STATEMENTS_MAX = 2_000;

  private static final String TOO_LONG =
      "the program has more than " + STATEMENTS_MAX + " statements";
  private static final String NOT_UNDERSTOOD = "it cannot be parsed, or does not use tables";

  /**
   * A statement in the graph.
   *
   * @param number its number in the program, from 1
   * @param access empty if the statement cannot be parsed, or does not operate on tables
   * @param after its direct dependencies, without transitive ones
   */
  public record Node(int number, Optional<Access> access, List<Edge> after) {
    public Node {
      after = List.copyOf(after);
    }

    private Optional<String> dependsOn(Node earlier) {
      if (access.isEmpty()) {
        return Optional.of(NOT_UNDERSTOOD);
      }
      if (earlier.access.isEmpty()) {
        return Optional.of("the earlier statement cannot be parsed, or does not use tables");
      }
      return access.get().shared(earlier.access.get());
    }
  }

  /** A dependency on the earlier statement number {@code on}, with a reason for the user. */
  public record Edge(int on, String why) {}

  public DependencyGraph {
    nodes = List.copyOf(nodes);
  }

  public static DependencyGraph of(SplitProgram program, Dialect dialect) {
    if (program.statements().size() > STATEMENTS_MAX) {
      return chain(program.statements().size());
    }
    try (BoundedParser parser = new BoundedParser()) {
      AccessReader reader = new AccessReader(dialect, parser);
      return of(program.statements().stream().map(reader::read).toList());
    }
  }

  private static DependencyGraph of(List<Optional<Access>> accesses) {
    List<Node> nodes = new ArrayList<>();
    List<BitSet> before = new ArrayList<>();
    for (Optional<Access> access : accesses) {
      Node node = new Node(nodes.size() + 1, access, List.of());
      BitSet all = new BitSet();
      List<Edge> edges = new ArrayList<>();
      for (int earlier = nodes.size() - 1; earlier >= 0; earlier--) {
        Optional<String> why =
            all.get(earlier) ? Optional.empty() : node.dependsOn(nodes.get(earlier));
        if (why.isPresent()) {
          edges.addFirst(new Edge(earlier + 1, why.get()));
          all.set(earlier);
          all.or(before.get(earlier));
        }
      }
      before.add(all);
      nodes.add(new Node(node.number(), access, edges));
    }
    return new DependencyGraph(nodes);
  }

  private static DependencyGraph chain(int length) {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < length; i++) {
      nodes.add(
          new Node(i + 1, Optional.empty(), i == 0 ? List.of() : List.of(new Edge(i, TOO_LONG))));
    }
    return new DependencyGraph(nodes);
  }

  /** Explains why statements whose tables are unknown run in sequence with all others. */
  public String barrierReason() {
    return nodes.size() > STATEMENTS_MAX ? TOO_LONG : NOT_UNDERSTOOD;
  }
}
