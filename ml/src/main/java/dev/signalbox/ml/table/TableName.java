package dev.signalbox.ml.table;

import java.util.List;
import java.util.stream.Stream;

/**
 * A table's full name in the database.
 *
 * @param parts catalog, schema and table on DuckDB; otherwise schema and table
 */
public record TableName(List<String> parts) {
  public TableName {
    parts = List.copyOf(parts);
  }

  String table() {
    return parts.getLast();
  }

  String schema() {
    return parts.get(parts.size() - 2);
  }

  List<String> qualifier() {
    return parts.subList(0, parts.size() - 1);
  }

  /** Another table in the same schema. */
  TableName sibling(String table) {
    return new TableName(Stream.concat(qualifier().stream(), Stream.of(table)).toList());
  }
}
