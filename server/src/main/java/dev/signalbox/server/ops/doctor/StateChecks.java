package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.openlineage.LineageOutbox;
import dev.signalbox.core.queue.Shortages;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.run.Requeue;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.state.State;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.ops.backup.BackupTimes;
import dev.signalbox.server.security.auth.ExpiringTokens;
import dev.signalbox.wire.doctor.Checks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Checks calendars, tokens, worker certificates, and tasks that no worker can run. */
final class StateChecks {
  private StateChecks() {}

  static List<Check> judge(
      State state,
      ExpiringTokens expiring,
      Duration certificateLifetime,
      Instant now,
      Runnable checkpoint) {
    List<Check> checks = new ArrayList<>();
    checks.add(placement(state, checkpoint));
    secretStores(state).ifPresent(checks::add);
    calendars(state, now.toEpochMilli()).ifPresent(checks::add);

    AuthState auth = state.auth();
    BackupTimes.of(state.settings(), now.toEpochMilli()).check().ifPresent(checks::add);
    if (auth.authority().isPresent()) {
      checks.add(
          tokens(
              auth.all(ApiToken.KIND).toList(),
              expiring.due(now.toEpochMilli()),
              now.toEpochMilli()));
      List<NodeIdentity> workers =
          state.workers().stream()
              .flatMap(worker -> auth.get(NodeIdentity.KIND, worker.id().value()).stream())
              .toList();
      workerCertificates(workers, certificateLifetime, now).ifPresent(checks::add);
    }
    return checks;
  }

  private static Optional<Check> calendars(State state, long nowMs) {
    List<String> jobs =
        state.jobs().all().stream()
            .filter(job -> !job.paused() && !job.schedule().calendar().isNone())
            .filter(job -> new ScheduleTimes(job.schedule()).calendarWarning(nowMs).isPresent())
            .map(RegisteredJob::name)
            .toList();
    return jobs.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Checks.warning(
                "calendars",
                "holiday calendars do not cover the coming runs of " + Checks.some(jobs),
                "Update their .ics files, and apply the jobs again."));
  }

  static Check openLineage(LineageOutbox.View outbox, long nowMs) {
    boolean stuck =
        outbox.oldest().stream()
            .anyMatch(event -> nowMs - event.timeMs() > Duration.ofMinutes(5).toMillis());
    String text =
        "%s pending, %s dropped for lack of room, %s rejected"
            .formatted(
                Checks.count(outbox.pending(), "event"), outbox.overflowed(), outbox.rejected());
    return (stuck || nowMs - outbox.droppedMs() < Duration.ofDays(1).toMillis())
        ? Checks.warning(
            "openlineage",
            text,
            "Check the leader's openlineage.url, and search its log for lineage-not-sent and lineage-dropped.")
        : Checks.ok("openlineage", text);
  }

  private static Optional<Check> secretStores(State state) {
    List<String> reasons =
        state.frozenRuns().started().stream()
            .flatMap(run -> run.tasks().stream())
            .flatMap(task -> task.live().filter(Requeue::waitsForStore).stream())
            .map(attempt -> ErrorCode.SECRET_STORE_UNAVAILABLE.textOf(attempt.message()))
            .toList();
    return reasons.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Checks.warning(
                "secret-stores",
                Checks.some(reasons.stream().distinct().toList())
                    + "; waiting for it: "
                    + Checks.count(reasons.size(), "task"),
                "Unseal or repair the store. The tasks then start by themselves."));
  }

  private static Check placement(State state, Runnable checkpoint) {
    var shortages = new Shortages(state.readyQueues());
    int waiting = 0;
    String example = "";
    for (Run run : state.frozenRuns().all()) {
      checkpoint.run();
      Optional<String> lacking = shortages.overQuota(run).or(() -> shortages.noWorker(run));
      if (lacking.isPresent() && waiting++ == 0) {
        example = run.id() + ": " + lacking.get();
      }
    }
    return waiting == 0
        ? Checks.ok("labels", "no task waits for a label that no worker has")
        : Checks.warning(
            "labels",
            example + (waiting == 1 ? "" : ", and " + Checks.count(waiting - 1, "more run")),
            "Start or undrain a worker with these labels and resources (see signalbox workers), raise the quota that is named, or correct the task.");
  }

  static Check tokens(List<ApiToken> all, List<ApiToken> due, long nowMs) {
    if (!due.isEmpty()) {
      return Checks.warning(
          "tokens",
          Checks.some(due.stream().map(token -> ExpiringTokens.describe(token, nowMs)).toList()),
          "Create new ones (signalbox auth token create --name NAME, or auth join-token), give them to their clients, and revoke the old ones.");
    }
    long active =
        all.stream()
            .filter(token -> token.holder().use() == ApiToken.Use.API)
            .filter(token -> token.revokedMs() == 0 && !token.expiredAt(nowMs))
            .count();
    return Checks.ok("tokens", Checks.count(active, "API token") + ", none about to expire");
  }

  static Optional<Check> workerCertificates(
      List<NodeIdentity> nodes, Duration lifetime, Instant now) {
    return nodes.stream()
        .filter(node -> node.expiresMs() > 0 && !node.revoked())
        .min(Comparator.comparingLong(NodeIdentity::expiresMs))
        .map(
            first ->
                CertificateChecks.validity(
                    "the oldest certificate of a worker, that of " + first.id() + ",",
                    new CertificateChecks.Period(
                        Instant.MIN,
                        Instant.ofEpochMilli(first.expiresMs()),
                        CertificateChecks.notice(lifetime)),
                    now,
                    "A connected worker should have renewed it. Check that worker's clock and log."));
  }
}
