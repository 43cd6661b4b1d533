package dev.signalbox.sql.lineage;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables and views that a statement reads, and those that it creates, changes or drops.
 * Excludes those used through views, triggers or functions.
 */
public record Access(Set<TableName> reads, Set<TableName> writes) {
  public Access {
    reads = Set.copyOf(reads);
    writes = Set.copyOf(writes);
  }

  /** Names the conflict, if both statements use a table and one of them writes it. */
  Optional<String> shared(Access other) {
    Set<String> written = keys(writes);
    Set<String> writtenThere = keys(other.writes);
    return Stream.concat(
            Stream.concat(writtenThere.stream(), keys(other.reads).stream())
                .filter(written::contains),
            keys(reads).stream().filter(writtenThere::contains))
        .min(String::compareTo)
        .map(key -> "both use " + key + ", and at least one writes to it");
  }

  private static Set<String> keys(Set<TableName> names) {
    return names.stream().map(TableName::key).collect(Collectors.toSet());
  }
}
