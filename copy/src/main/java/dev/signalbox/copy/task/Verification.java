package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Replacement;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.replica.KeyDigests;
import dev.signalbox.copy.replica.Replica;
import dev.signalbox.copy.replica.ReplicaRecord;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.copy.replica.SourceTable;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.report.ReplicaFacts;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.RejectedException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * After an ordinary pass, compares all values by ranges of keys, and copies the ranges that differ.
 */
record Verification(ReplicaConnections connections, ReplicaPass.Result pass) {
  private static final String ROWS_OUTPUT = "rows";

  static String now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
  }

  static KeyDigests ofSource(Session source, SourceTable table, String key)
      throws SQLException, IOException {
    return KeyDigests.of(
        source, table.relation(), table.columns(), KeyDigests.Ranges.of(source, table, key));
  }

  /** Returns the task's outputs. */
  Map<String, String> runIfDue()
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (pass.digests().isPresent() && pass.outputs().containsKey(ReplicaPass.FULL_OUTPUT)) {
      KeyDigests source = pass.digests().get();
      store(Map.of(Fact.DIGESTS, source.pairs(ofReplica(source))));
    }
    if (!pass.isIncremental()) {
      return pass.outputs();
    }
    boolean asked = pass.verificationIsDue();
    List<String> suspicious = pass.report().suspiciousColumns();
    if (!asked && suspicious.isEmpty()) {
      return pass.outputs();
    }
    if (!asked && periodMs(connections.context()) == 0 && !pass.report().cursorsDiffer()) {
      // Somebody may have erased these values in the replica, and only "verify" allows to undo
      // that.
      log(
          WarningCode.REPLICA_DIFFERS.prefix()
              + "older rows of the replica differ from the source in %s, so one of them was changed without the cursor. To copy the source's values, run with -p %s=true, or set \"verify\"."
                  .formatted(
                      suspicious.stream().map(Quoting::quote).collect(Collectors.joining(", ")),
                      Replication.VERIFY_PARAMETER));
      return pass.outputs();
    }
    log(
        asked
            ? "Verifying all rows."
            : "Verifying all rows, because the totals of the older ones differ.");
    Map<String, String> outputs = run();
    String missed = outputs.getOrDefault(ReplicaFacts.MISSED, "0");
    if (!missed.equals("0") && !asked && periodMs(connections.context()) == 0) {
      log(
          WarningCode.REPLICA_MISSED_ROWS.prefix()
              + "rows had changed without a later cursor, and were copied only now: "
              + missed
              + ". The source may have been restored, have an implausibly high cursor value, or commit later than \"overlap\". If that is usual, set \"verify\".");
    }
    return outputs;
  }

  private static long periodMs(Copy.Context context) {
    return context.order().spec().replication().options().verifyMs();
  }

  /** Whether the run has asked for a verification, or the job's period is over. */
  static boolean isDue(Copy.Context context, Replica replica) {
    String given = context.program().params().getOrDefault(Replication.VERIFY_PARAMETER, "false");
    if (!given.matches("(?i)true|false")) {
      throw CopyErrors.invalid(
          "the parameter " + Replication.VERIFY_PARAMETER + " must be true or false");
    }
    long periodMs = periodMs(context);
    String last = replica.fact(Fact.VERIFIED);
    // A little early, so that a daily job with a period of one day verifies in each run.
    return Boolean.parseBoolean(given)
        || (periodMs > 0
            && (last.isEmpty()
                || Duration.between(Instant.parse(last), Instant.now()).abs().toMillis()
                    >= periodMs - periodMs / 20));
  }

  private Map<String, String> run()
      throws SQLException, IOException, RejectedException, InterruptedException {
    String started = now();
    KeyDigests source =
        connections.onSource(session -> ofSource(session, pass.table(), pass.key().orElseThrow()));
    KeyDigests replica = ofReplica(source);
    List<Long> differing = source.differing(replica, pass.replica().fact(Fact.DIGESTS));
    Map<String, String> outputs = new TreeMap<>(pass.outputs());
    long missed = 0;
    if (!differing.isEmpty()) {
      ReplicaPass.Result copied =
          ReplicaPass.run(
              connections, Optional.of(session -> source.condition(session, differing)));
      if (!copied.isIncremental()) {
        return copied.outputs();
      }
      outputs.putAll(copied.outputs());
      outputs.merge(
          ROWS_OUTPUT,
          pass.outputs().getOrDefault(ROWS_OUTPUT, "0"),
          (one, other) -> Long.toString(Long.parseLong(one) + Long.parseLong(other)));
      missed = copied.report().changedRows();
      replica = missed == 0 ? replica : ofReplica(source);
    }
    Map<Fact, String> facts =
        new HashMap<>(Map.of(Fact.DIGESTS, source.pairs(replica), Fact.VERIFIED, started));
    if (missed == 0 && !pass.report().suspiciousColumns().isEmpty()) {
      facts.put(Fact.FALSE_ALARM, "true");
    }
    store(facts);
    log(
        "Read %d of %d ranges of keys again. Rows that the cursor had missed: %d."
            .formatted(differing.size(), source.digests().size(), missed));
    outputs.putAll(
        Map.of(ReplicaFacts.VERIFIED, started, ReplicaFacts.MISSED, Long.toString(missed)));
    return outputs;
  }

  private KeyDigests ofReplica(KeyDigests source)
      throws SQLException, IOException, RejectedException, InterruptedException {
    TableName table = pass.replica().table();
    List<String> names = TargetColumn.names(pass.table().columns());
    return connections.onTarget(
        target ->
            KeyDigests.of(
                target,
                target.quote(table),
                TargetColumn.match(names, TargetColumn.of(target, table)),
                source.ranges()));
  }

  /** Takes the replica's lock, so that it undoes no other run's change of the record. */
  private void store(Map<Fact, String> facts)
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (pass.replica().record().isPresent()) {
      TableName table = pass.replica().table();
      var _ =
          connections.onTarget(
              target -> {
                boolean locks = target.product() != Session.Product.OTHER;
                if (locks) {
                  Replacement.of(target, table).begin();
                }
                ReplicaRecord stored = ReplicaRecord.change(target, table, old -> old.with(facts));
                if (locks) {
                  target.control("commit");
                }
                return stored;
              });
    }
  }

  private void log(String line) {
    connections.context().log().line(line);
  }
}
