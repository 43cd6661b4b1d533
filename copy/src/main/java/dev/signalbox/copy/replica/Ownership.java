package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.warning.WarningCode;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Notices when a replica may get other rows than all of its source's. */
public record Ownership(ReplicaOrder order, Replication wanted, Replica replica) {
  /** Whether the record is of a table in the data source that this task reads. */
  public static boolean isFrom(ReplicaOrder order, ReplicaRecord record) {
    return record.get(Fact.SOURCE).equals(sourceOf(order, record.get(Fact.TABLE)));
  }

  private static String sourceOf(ReplicaOrder order, String table) {
    return Positions.hash(List.of(order.source(), table.toLowerCase(Locale.ROOT)));
  }

  public boolean isOwner() {
    return replica.fact(Fact.OWNER).equals(order.owner());
  }

  /** The facts that identify the source. Warns if row-level security may hide rows. */
  public Map<Fact, String> facts(Session source, String url, SourceTable table)
      throws SQLException {
    if (!wanted.options().rowSecurity() && table.hasRowSecurity(source)) {
      source.log(
          WarningCode.REPLICA_ROW_SECURITY.prefix()
              + "row-level security applies to its user, and may hide rows. Give that user BYPASSRLS or, if the visible rows are all that you want, set \"row-security: true\" in \"replicate\".");
    }
    String written = wanted.tables().getFirst();
    Map<Fact, String> facts = new HashMap<>();
    if (!order.owner().isEmpty()) {
      facts.put(Fact.OWNER, order.owner());
      facts.put(Fact.TABLE, written);
      facts.put(Fact.SOURCE, sourceOf(order, written));
      facts.put(Fact.ADDRESS, Positions.hash(List.of(url, source.quote(table.name()))));
    }
    return facts;
  }

  /** A warning if the replica was filled from another source, or through another address. */
  public Optional<String> conflict(Map<Fact, String> facts) {
    if (order.owner().isEmpty()
        || replica.columns().isEmpty()
        || replica.fact(Fact.SOURCE).isEmpty()
        || Stream.of(Fact.SOURCE, Fact.ADDRESS)
            .anyMatch(fact -> replica.fact(fact).equals(facts.get(fact)))) {
      return Optional.empty();
    }
    String owner = replica.fact(Fact.OWNER);
    String problem =
        "%s is the replica of %s in another source or at another address, written by the job %s"
            .formatted(
                String.join(".", replica.table().parts()),
                replica.fact(Fact.TABLE),
                owner.replaceFirst(" ", " and its task "));
    return Optional.of(
        WarningCode.REPLICA_OTHER_SOURCE.prefix()
            + problem
            + (wanted.deletes()
                ? ". This task replaces its rows. Give each source its own \"schema\" in \"into\", or use the same data source in both jobs."
                : ". Rows with the same key replace each other, and that job removes this one's rows unless it has \"deletes: false\" too."));
  }
}
