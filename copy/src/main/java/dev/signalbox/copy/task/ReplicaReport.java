package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.replica.ChangedRows;
import dev.signalbox.copy.replica.Cursor;
import dev.signalbox.copy.replica.Replica;
import dev.signalbox.copy.replica.ReplicaRecord;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.copy.replica.SourceTable;
import dev.signalbox.copy.replica.Totals;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.report.ChangedTimes;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.rows.output.TypeId;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What one pass finds out about its replica, and stores in the {@link ReplicaRecord}. */
final class ReplicaReport {
  /** Counts the replica's rows that the pass has not read. */
  private record Comparison(SourceTable table, Cursor cursor, BigDecimal start, Totals source) {}

  private final Replica replica;
  private final Map<Fact, String> facts;
  private final boolean counts;
  private final ChangedRows changes;
  private final Map<String, String> outputs = new TreeMap<>();
  private final long recorded;
  private @Nullable Comparison comparison;
  private List<String> differing = List.of();

  /**
   * @param recorded the last sequence number that the replica's dataset has
   * @param counts whether the changed rows are counted even without a date column
   */
  ReplicaReport(
      Replica replica,
      Map<Fact, String> facts,
      ChangedRows changes,
      long recorded,
      boolean counts) {
    this.replica = replica;
    this.facts = new HashMap<>(facts);
    this.counts = counts;
    this.changes = changes;
    long since = replica.record().orElse(ReplicaRecord.NONE).number(Fact.SINCE);
    // A cluster that was restored from a backup has lost changes that the replica has forgotten.
    this.recorded = recorded == ReplicaOrder.AD_HOC ? since : recorded < since ? 0 : recorded;
  }

  /** Call this after the rows were read. */
  void countUnread(Session source, SourceTable table, Cursor cursor, BigDecimal start)
      throws SQLException {
    comparison =
        new Comparison(
            table,
            cursor,
            start,
            Totals.of(source, table.relation(), table.columns(), cursor, start));
  }

  void beforeMerge(Session target, LoadPolicy.Merged rows, List<String> keys)
      throws SQLException, IOException {
    if (changes.findsTimes() || counts) {
      changes.beforeMerge(target, rows, keys);
    }
  }

  void beforeReplace(Session target, TableName table) throws SQLException, IOException {
    changes.beforeReplace(target, table);
  }

  void beforeMove(Session target, TargetColumn column, String rows)
      throws SQLException, IOException {
    ChangedTimes left = ChangedRows.timesIn(target, column, rows);
    if (!left.equals(ChangedTimes.NONE)) {
      outputs.put(ReplicaFacts.MOVED, left.text());
    }
  }

  /** Stores the changes before the rows, because not every database can commit both at once. */
  void beforeCommit(Session target, Optional<String> content, List<Integer> checked)
      throws SQLException, IOException {
    if (!checked.isEmpty()) {
      outputs.put(
          ReplicaFacts.CHECKED,
          checked.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
    if (changes.isDated()) {
      ChangedTimes own = changes.times(target, replica.table(), content);
      ReplicaRecord stored =
          ReplicaRecord.change(target, replica.table(), old -> withChanges(old, own));
      outputs.put(ReplicaFacts.SEQUENCE, stored.get(Fact.SEQUENCE));
      outputs.put(ReplicaFacts.CHANGED, stored.get(Fact.CHANGES));
    }
    if (!changes.rewritten().equals(ChangedTimes.NONE)) {
      outputs.put(ReplicaFacts.REWRITTEN, changes.rewritten().text());
    }
    if (comparison != null) {
      compare(target, comparison);
    }
  }

  /** Changes are reported again until the dataset has recorded them, so that a crash loses none. */
  private ReplicaRecord withChanges(ReplicaRecord old, ChangedTimes own) {
    boolean pending = recorded < old.number(Fact.SEQUENCE);
    // A target that is behind its dataset was restored, and so were the tables of its models.
    ChangedTimes earlier =
        (recorded == 0 || recorded > old.number(Fact.SEQUENCE))
            ? ChangedTimes.ALL
            : pending ? ChangedTimes.parse(old.get(Fact.CHANGES)) : ChangedTimes.NONE;
    return old.with(
        Map.of(
            Fact.CHANGES, earlier.and(own).text(),
            Fact.SINCE,
                Long.toString((pending && recorded > 0) ? old.number(Fact.SINCE) : recorded),
            Fact.SEQUENCE, Long.toString(Math.max(recorded, old.number(Fact.SEQUENCE)) + 1)));
  }

  private void compare(Session target, Comparison with) throws SQLException {
    List<TargetColumn> columns =
        TargetColumn.match(
            TargetColumn.names(with.table().columns()), TargetColumn.of(target, replica.table()));
    TargetColumn cursor = TargetColumn.find(columns, with.cursor().name()).orElseThrow();
    // A cursor that has become text cannot be compared.
    if (target.product() == Product.SQLITE || cursor.type().id() != TypeId.VARCHAR) {
      Totals own =
          Totals.of(target, target.quote(replica.table()), columns, with.cursor(), with.start());
      differing = with.source().differing(own, with.cursor());
      if (differing.isEmpty()) {
        facts.put(Fact.FALSE_ALARM, "");
      }
    }
  }

  void record(Session target) throws SQLException {
    ReplicaRecord stored =
        replica.record().isPresent()
            ? ReplicaRecord.change(target, replica.table(), old -> old.with(facts))
            : new ReplicaRecord(facts);
    if (!stored.get(Fact.VERIFIED).isEmpty()) {
      outputs.put(ReplicaFacts.VERIFIED, stored.get(Fact.VERIFIED));
    }
  }

  /** The columns that seem to differ in rows that were not read, unless that was a false alarm. */
  List<String> suspiciousColumns() {
    return replica.fact(Fact.FALSE_ALARM).isEmpty() ? differing : List.of();
  }

  /**
   * Whether the source has other versions of such rows. An edit of the replica leaves no such
   * trace.
   */
  boolean cursorsDiffer() {
    Comparison with = comparison;
    return with != null
        && suspiciousColumns().stream().anyMatch(with.cursor().name()::equalsIgnoreCase);
  }

  long changedRows() {
    return changes.count();
  }

  Map<String, String> outputs() {
    return outputs;
  }
}
