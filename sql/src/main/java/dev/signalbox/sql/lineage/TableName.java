package dev.signalbox.sql.lineage;

import java.util.List;
import java.util.Locale;

/** A table's or a view's name, as unquoted parts such as schema and table. */
public record TableName(List<String> parts) {
  public TableName {
    parts = List.copyOf(parts);
  }

  /**
   * A conservative comparison key: different keys always mean different tables. It is the last part
   * in lower case, because {@code t}, {@code s.t} and {@code "T"} may be the same table.
   */
  String key() {
    return parts.getLast().toLowerCase(Locale.ROOT);
  }

  @Override
  public String toString() {
    return String.join(".", parts);
  }
}
