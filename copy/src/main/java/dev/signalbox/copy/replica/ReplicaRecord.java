package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A replica's row in {@code _signalbox_replicas}, which every replica has, with or without a
 * cursor.
 */
public record ReplicaRecord(Map<Fact, String> facts) {
  public static final ReplicaRecord NONE = new ReplicaRecord(Map.of());
  private static final String TABLE = "_signalbox_replicas";

  /** The names are stored. */
  public enum Fact {
    /** The job and the task that have last written it. */
    OWNER,
    /** The source table, as that task names it. */
    TABLE,
    /** A hash of that name and of the data source's name. */
    SOURCE,
    /** A hash of the source's URL and of the table's full name. */
    ADDRESS,
    /** A hash of what identifies the source's table, columns, labels and views. */
    DEFINITION,
    /** A hash of the files that hold the source's table. */
    FILES,
    /** A hash of the transactions that have last altered the source's columns. */
    COLUMN_CHANGES,
    /** For each partition, a hash of its bounds and its id: {@code bounds:id,…}. */
    PARTITIONS,
    VERIFIED,
    /** Set while the {@link Totals} differ although the values are equal. */
    FALSE_ALARM,
    /** The number of the last copy that has tracked its changes. */
    SEQUENCE,
    /** The number after which the {@link #CHANGES} begin. */
    SINCE,
    CHANGES,
    /** The {@link KeyDigests} that were last found to belong together. */
    DIGESTS
  }

  public ReplicaRecord {
    facts = Map.copyOf(facts);
  }

  public String get(Fact fact) {
    return facts.getOrDefault(fact, "");
  }

  public long number(Fact fact) {
    return get(fact).isEmpty() ? 0 : Long.parseLong(get(fact));
  }

  public ReplicaRecord with(Map<Fact, String> changed) {
    Map<Fact, String> all = new HashMap<>(facts);
    all.putAll(changed);
    return new ReplicaRecord(all);
  }

  static void createTable(Session session, TableName replica) throws SQLException {
    RecordTable.of(session, replica, TABLE)
        .create(
            "table_name varchar(255) primary key", "facts text", "changed text", "digests text");
  }

  public static ReplicaRecord read(Session session, TableName replica) throws SQLException {
    return read(
            RecordTable.of(session, replica, TABLE),
            " where table_name = ?",
            List.of(replica.table()))
        .values()
        .stream()
        .findFirst()
        .orElse(NONE);
  }

  /** The records of the replica's schema, by the names of their tables. */
  public static Map<String, ReplicaRecord> readAll(Session session, TableName replica)
      throws SQLException {
    RecordTable table = RecordTable.of(session, replica, TABLE);
    return table.exists() ? read(table, "", List.of()) : Map.of();
  }

  private static Map<String, ReplicaRecord> read(
      RecordTable table, String where, List<String> values) throws SQLException {
    Map<String, ReplicaRecord> all = new TreeMap<>();
    for (List<String> row :
        table
            .session()
            .rows(
                "select table_name, facts, changed, digests from " + table.quoted() + where,
                values)) {
      Map<String, String> stored = JsonArray.fields(row.get(1)).orElse(Map.of());
      Map<Fact, String> facts =
          new HashMap<>(Map.of(Fact.CHANGES, row.get(2), Fact.DIGESTS, row.get(3)));
      for (Fact fact : Fact.values()) {
        Optional.ofNullable(stored.get(fact.name()))
            .ifPresent(json -> facts.put(fact, TypedValue.ofJson(json).text()));
      }
      all.put(row.getFirst(), new ReplicaRecord(facts));
    }
    return all;
  }

  /** Stores a change of the replica's current record, and returns the result. */
  public static ReplicaRecord change(
      Session session, TableName replica, UnaryOperator<ReplicaRecord> change) throws SQLException {
    ReplicaRecord old = read(session, replica);
    ReplicaRecord next = change.apply(old);
    // The long values have columns of their own, because Oracle's text holds only 4,000 bytes.
    String facts =
        Stream.of(Fact.values())
            .filter(
                fact -> fact != Fact.CHANGES && fact != Fact.DIGESTS && !next.get(fact).isEmpty())
            .map(fact -> JsonArray.quoted(fact.name()) + ":" + JsonArray.quoted(next.get(fact)))
            .collect(Collectors.joining(",", "{", "}"));
    String sql =
        old.equals(NONE)
            ? "insert into %s (facts, changed, digests, table_name) values (?, ?, ?, ?)"
            : "update %s set facts = ?, changed = ?, digests = ? where table_name = ?";
    if (Stream.of(Fact.values()).anyMatch(fact -> !old.get(fact).equals(next.get(fact)))) {
      session.update(
          sql.formatted(RecordTable.of(session, replica, TABLE).quoted()),
          List.of(facts, next.get(Fact.CHANGES), next.get(Fact.DIGESTS), replica.table()));
    }
    return next;
  }
}
