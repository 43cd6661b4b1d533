package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.replica.ChangedRows;
import dev.signalbox.copy.replica.KeyDigests;
import dev.signalbox.copy.replica.Ownership;
import dev.signalbox.copy.replica.Replica;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.copy.replica.SourceTable;
import dev.signalbox.copy.replica.SourceTables;
import dev.signalbox.copy.table.QueryRows;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.task.ReplicaUpdate.Thoroughness;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.RejectedException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One copy of a table's rows into its replica. It starts again if another run has come between. */
final class ReplicaPass implements AutoCloseable {
  static final String FULL_OUTPUT = ReplicaFacts.FULL;

  /** A pass is repeated only because another run has succeeded, or once for each other reason. */
  private static final int TRIES_MAX = 20;

  /**
   * A pass that has committed, unless its outputs lack {@link #FULL_OUTPUT}.
   *
   * @param key the first column of the key, if the table is copied by its cursor
   * @param digests the source's from before a full copy, if the job verifies its replicas
   */
  record Result(
      Map<String, String> outputs,
      Replica replica,
      SourceTable table,
      Optional<String> key,
      ReplicaReport report,
      Optional<KeyDigests> digests,
      boolean verificationIsDue) {
    boolean isIncremental() {
      return key.isPresent() && "false".equals(outputs.get(FULL_OUTPUT));
    }
  }

  /** The source has no such table. */
  static final class TableGone extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final ReplicaConnections connections;
  private final Copy.Context context;
  private final Replication wanted;
  private final ReplicaOrder order;
  private final Replica replica;
  private final TypedRows keys;

  /** Whether all rows wait in a temporary file, in case a late one changes a column's type. */
  private final boolean storesRows;

  private @Nullable CopyTask copy;
  private Optional<String> warning = Optional.empty();

  private ReplicaPass(ReplicaConnections connections, boolean storesRows)
      throws SQLException, IOException, RejectedException, InterruptedException {
    this.connections = connections;
    this.storesRows = storesRows;
    context = connections.context();
    wanted = context.order().spec().replication();
    order = ReplicaOrder.in(context.order().target());
    boolean fromMySql = Datasource.kind(context.source().url()).matches("mysql|mariadb");
    replica =
        connections.onTarget(target -> Replica.inspect(target, context.order().spec(), fromMySql));
    keys = new TypedRows(context.spoolDirectory());
  }

  /**
   * {@code ranges} gives the source's condition for the keys to verify; empty for an ordinary pass.
   */
  static Result run(ReplicaConnections connections, Optional<Function<Session, String>> ranges)
      throws SQLException, IOException, RejectedException, InterruptedException {
    Thoroughness level = Thoroughness.CHANGES;
    boolean storesRows = false;
    for (int tries = 0; tries < TRIES_MAX; tries++) {
      try (ReplicaPass pass = new ReplicaPass(connections, storesRows)) {
        return pass.run(level, ranges);
      } catch (QueryRows.NotStored e) {
        connections.context().log().line("Reading again, because a row needs other column types.");
        storesRows = true;
      } catch (ReplicaUpdate.Outdated e) {
        if (e.next == Thoroughness.CHANGES) {
          connections
              .context()
              .log()
              .line("Another run has updated the replica meanwhile, so this one reads again.");
        }
        level = e.next.compareTo(level) > 0 ? e.next : level;
      }
    }
    throw CopyErrors.failed("other runs keep changing the replica; give the job a \"concurrency\"");
  }

  private Result run(Thoroughness level, Optional<Function<Session, String>> ranges)
      throws SQLException, IOException, RejectedException, InterruptedException {
    Result read =
        connections.onSource(
            source -> read(source, level, ranges.map(each -> each.apply(source)).orElse("")));
    Map<String, String> outputs =
        new TreeMap<>(Objects.requireNonNull(copy).finish(read.outputs()));
    if (outputs.containsKey(FULL_OUTPUT)) {
      outputs.putAll(read.report().outputs());
      // After the commit, so that a strict job fails only once.
      warning.ifPresent(context.log()::line);
    }
    return new Result(
        outputs,
        replica,
        read.table(),
        read.key(),
        read.report(),
        read.digests(),
        read.verificationIsDue());
  }

  private Result read(Session source, Thoroughness level, String ranges)
      throws SQLException, IOException, RejectedException, InterruptedException {
    TableName name =
        new SourceTables(source).find(wanted.tables().getFirst()).orElseThrow(TableGone::new);
    ReplicaPlan plan = new ReplicaPlan(context, source, name, replica, level);
    if (order.listed().isEmpty() && ranges.isEmpty()) {
      new SourceTables(source).warnOfUnusedNames(wanted.tables(), wanted);
    }
    if (ranges.isEmpty()) {
      new SourceTables(source).warnOfMissingDateColumn(name, wanted.options());
    }
    plan.select(ranges);
    boolean verificationIsDue = Verification.isDue(context, replica);
    SourceTable table = plan.table();
    ReplicaReport report = report(source, plan, !ranges.isEmpty());
    Optional<KeyDigests> digests =
        (plan.isFull() && plan.incrementalKey().isPresent() && wanted.options().verifyMs() > 0)
            ? Optional.of(Verification.ofSource(source, table, plan.incrementalKey().get()))
            : Optional.empty();
    CopyTask task =
        new CopyTask(
            context.with(plan.spec(), connections::open),
            plan.update(keys, report, !ranges.isEmpty()));
    copy = task;

    task.check(source.database());
    task.read(source.database(), plan.query(), plan::adjusted, !storesRows);
    if (ranges.isEmpty() && !task.hasFailed()) {
      plan.countUnread(report);
    }
    return new Result(
        Map.of(FULL_OUTPUT, Boolean.toString(plan.isFull())),
        replica,
        table,
        plan.incrementalKey(),
        report,
        digests,
        verificationIsDue);
  }

  private ReplicaReport report(Session source, ReplicaPlan plan, boolean verifies)
      throws SQLException {
    var ownership = new Ownership(order, wanted, replica);
    Map<Fact, String> facts =
        new HashMap<>(ownership.facts(source, context.source().url(), plan.table()));
    facts.putAll(plan.sourceVersion());
    warning = ownership.conflict(facts);
    if (warning.isPresent() && !ownership.isOwner()) {
      if (wanted.deletes()) {
        // Before the commit, so that a strict job leaves the other one's rows.
        source.log(warning.get());
        warning = Optional.empty();
      } else {
        // Merged rows do not make the replica this task's.
        facts.clear();
      }
    }
    if (plan.isFull()) {
      facts.putAll(Map.of(Fact.VERIFIED, Verification.now(), Fact.FALSE_ALARM, ""));
    }
    List<String> dateColumns = plan.table().dateColumns(source, wanted.options().dateColumns());
    if (!dateColumns.isEmpty() && replica.record().isEmpty()) {
      throw CopyErrors.invalid("\"date-column\" needs a target that can merge rows");
    }
    List<String> lasting =
        TargetColumn.names(plan.table().columns()).stream()
            .filter(name -> !replica.lacks(name))
            .toList();
    String cursor = dateColumns.isEmpty() ? plan.cursorOfDetails() : "";
    return new ReplicaReport(
        replica, facts, new ChangedRows(dateColumns, lasting, cursor), order.recorded(), verifies);
  }

  @Override
  public void close() throws SQLException, IOException {
    try (keys) {
      if (copy != null) {
        copy.close();
      }
    }
  }
}
