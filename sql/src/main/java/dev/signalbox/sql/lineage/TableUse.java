package dev.signalbox.sql.lineage;

import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.Statement;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * The tables that a whole program reads and writes, as it names them, in lower case. Statements
 * that are not understood add none.
 */
public record TableUse(Set<String> reads, Set<String> writes) {
  public static TableUse of(String program, Dialect dialect) {
    Set<String> reads = new TreeSet<>();
    Set<String> writes = new TreeSet<>();
    try (BoundedParser parser = new BoundedParser()) {
      AccessReader reader = new AccessReader(dialect, parser);
      for (Statement statement : Splitter.split(program, dialect).statements()) {
        reader
            .read(statement)
            .ifPresent(
                access -> {
                  access.reads().forEach(table -> reads.add(lowerCase(table)));
                  access.writes().forEach(table -> writes.add(lowerCase(table)));
                });
      }
    }
    return new TableUse(reads, writes);
  }

  private static String lowerCase(TableName table) {
    return table.toString().toLowerCase(Locale.ROOT);
  }
}
