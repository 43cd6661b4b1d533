package dev.signalbox.copy.db;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table's full name: catalog (on DuckDB, Trino and Spark), schema and table. */
public record TableName(List<String> parts) {
  private static final Pattern PART = Pattern.compile("\"([^\"]+)\"|([^.\"]+)");

  public TableName {
    parts = List.copyOf(parts);
  }

  /** Splits a qualified name, folding the case of unquoted parts. Empty if it is malformed. */
  public static List<String> split(String name, UnaryOperator<String> fold) {
    List<MatchResult> found = PART.matcher(name).results().toList();
    return found.stream().map(MatchResult::group).collect(Collectors.joining(".")).equals(name)
        ? found.stream()
            .map(part -> part.group(1) == null ? fold.apply(part.group()) : part.group(1))
            .toList()
        : List.of();
  }

  public String table() {
    return parts.getLast();
  }

  public String schema() {
    return parts.get(parts.size() - 2);
  }

  public List<String> qualifier() {
    return parts.subList(0, parts.size() - 1);
  }

  /** Another table in the same schema. */
  public TableName sibling(String table) {
    return new TableName(Stream.concat(qualifier().stream(), Stream.of(table)).toList());
  }
}
