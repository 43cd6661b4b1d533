package dev.signalbox.server.ops.backup;

import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.members.v1.StoreBackupRequest;
import dev.signalbox.api.v1.BackupServiceGrpc;
import dev.signalbox.api.v1.BackupSettings;
import dev.signalbox.api.v1.BackupStatus;
import dev.signalbox.api.v1.BackupSummary;
import dev.signalbox.core.backup.BackupPlan;
import dev.signalbox.core.backup.BackupProgress;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.jobfile.schedule.CronRule;
import dev.signalbox.server.platform.config.BucketUrl;
import dev.signalbox.server.platform.config.S3Config;
import dev.signalbox.server.raft.replica.ComponentAlert;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ApiErrors;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.service.common.SettingStore;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the backup settings. On the leader, starts scheduled backups and alerts on failures. */
public final class BackupSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
  private static final int KEEP_DEFAULT = 7;
  private static final int KEEP_MAX = 10_000;

  private final Replica replica;
  private final SettingStore store;
  private final ComponentAlert alert;
  private final S3Config s3;
  private final Function<StoreBackupRequest, BackupSummary> writer;
  private final AtomicBoolean running = new AtomicBoolean();

  BackupSchedule(Replica replica, S3Config s3, Function<StoreBackupRequest, BackupSummary> writer) {
    this.replica = replica;
    this.s3 = s3;
    this.writer = writer;
    alert = new ComponentAlert(replica, "backup");
    store = new SettingStore(replica, replica.commands());
  }

  void register(OperationTable table) {
    table.blocking(
        BackupServiceGrpc.getGetStatusMethod(), (caller, _) -> BackupRole.shown(caller, status()));
    table.blocking(BackupServiceGrpc.getConfigureMethod(), (_, settings) -> configure(settings));
    table.blocking(
        BackupServiceGrpc.getStartMethod(), (caller, _) -> BackupRole.shown(caller, start()));
  }

  public BackupTimes times() {
    return BackupTimes.of(replica.state().settings(), System.currentTimeMillis());
  }

  private BackupStatus status() {
    BackupTimes times = times();
    var status =
        BackupStatus.newBuilder()
            .setSettings(settings(times.plan()))
            .setLastLocation(times.progress().lastLocation())
            .setError(times.problem());
    if (times.progress().lastMs() > 0) {
      status.setLastTime(Timestamps.fromMillis(times.progress().lastMs()));
    }
    if (times.nextMs() != BackupTimes.NEVER) {
      status.setNextTime(Timestamps.fromMillis(times.nextMs()));
    }
    return status.build();
  }

  private static BackupSettings settings(BackupPlan plan) {
    return BackupSettings.newBuilder()
        .setLocation(plan.location())
        .setCron(plan.cron())
        .setTimezone(plan.timezone())
        .setKeep(plan.keep())
        .addAllRecipients(plan.recipients())
        .setOutputs(plan.outputs())
        .setAudit(plan.audit())
        .setPaused(plan.paused())
        .build();
  }

  private BackupStatus configure(BackupSettings given) {
    Optional<BackupPlan> plan =
        given.getSerializedSize() == 0 ? Optional.empty() : Optional.of(plan(given));
    // Keeps the stored plan if the settings are unchanged. A new plan would restart the schedule
    // from now, and skip a backup that is already due.
    store.update(
        BackupPlan.KIND,
        "",
        old ->
            old.map(BackupSchedule::settings).equals(plan.map(BackupSchedule::settings))
                ? old
                : plan);
    if (given.getCron().isEmpty()) {
      store.update(BackupProgress.KIND, "", old -> old.map(each -> each.failed("")));
    }
    return status();
  }

  private BackupPlan plan(BackupSettings given) {
    Age.check(given.getRecipientsList());
    if (given.getLocation().isEmpty()
        && (!given.getCron().isEmpty()
            || given.getOutputs()
            || given.getAudit()
            || given.getRecipientsCount() == 0)) {
      throw ApiErrors.badRequest("these settings need a location (--to)");
    }
    if (given.getKeep() < 0 || given.getKeep() > KEEP_MAX) {
      throw ApiErrors.badRequest(
          "keep is " + given.getKeep() + "; it must be from 1 to " + KEEP_MAX);
    }
    String zone = given.getTimezone().isEmpty() ? "UTC" : given.getTimezone();
    checkSchedule(given.getCron(), zone);
    return new BackupPlan(
        location(given.getLocation()),
        given.getCron(),
        zone,
        given.getKeep() == 0 ? KEEP_DEFAULT : given.getKeep(),
        given.getRecipientsList(),
        given.getOutputs(),
        given.getAudit(),
        given.getPaused(),
        System.currentTimeMillis());
  }

  private static void checkSchedule(String cron, String timezone) {
    try {
      ZoneId zone = ZoneId.of(timezone);
      if (!cron.isEmpty() && CronRule.parse(cron).after(Instant.now(), zone).isEmpty()) {
        throw new IllegalArgumentException("it never matches");
      }
    } catch (DateTimeException e) {
      throw ApiErrors.badRequest(
          Quoting.quote(timezone) + " is not a time zone, such as Europe/Berlin");
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest(
          "the schedule " + Quoting.quote(cron) + " is invalid: " + e.getMessage());
    }
  }

  private String location(String given) {
    if (BackupStore.isBucket(given)) {
      return bucket(given, s3).toString();
    }
    if (!given.isEmpty() && !given.matches("/\\P{Cntrl}{1,1000}")) {
      throw ApiErrors.badRequest("the location must be s3://BUCKET/PATH or an absolute directory");
    }
    return Path.of(given).toString();
  }

  static BucketUrl bucket(String location, S3Config s3) {
    try {
      BucketUrl url = BucketUrl.parse(location);
      if (s3.endpoint().isEmpty()) {
        throw Backups.rejected(url + " needs the setting s3.endpoint on all servers");
      }
      return url;
    } catch (IllegalArgumentException e) {
      throw ApiErrors.badRequest("the location " + e.getMessage());
    }
  }

  /**
   * On the leader, updates the alert and starts a due backup. Called periodically; never blocks.
   */
  public void round(Executor blocking) {
    if (!replica.leads()) {
      return;
    }
    BackupTimes times = times();
    String problem = times.problem();
    alert.report(
        !problem.isEmpty(),
        (problem.isEmpty() && times.plan().cron().isEmpty()) ? "no backup is scheduled" : problem);
    if (times.nextMs() <= times.nowMs() && running.compareAndSet(false, true)) {
      blocking.execute(this::writeScheduled);
    }
  }

  private void writeScheduled() {
    try {
      // Checks again, because the caller may have read the state before the last backup ended.
      BackupTimes times = times();
      if (times.nextMs() <= times.nowMs() && record(old -> old.tried(times.nowMs()))) {
        var _ = write(times, false);
      }
    } catch (RuntimeException e) {
      failed(ApiErrors.from(e).text());
    } finally {
      running.set(false);
    }
  }

  private void failed(String why) {
    LOG.warn("event=backup-failed cause=\"{}\"", why);
    record(old -> old.failed(Bounds.message(why)));
  }

  private BackupSummary start() {
    BackupTimes times = times();
    if (times.plan().location().isEmpty()) {
      throw Backups.rejected("no backup is configured; see: signalbox backup configure --help");
    }
    if (times.plan().paused()) {
      throw Backups.rejected(
          "backups are paused, as after a restore; run: signalbox backup resume");
    }
    try {
      return write(times, true);
    } catch (RuntimeException e) {
      failed(ApiErrors.from(e).text());
      throw e;
    }
  }

  private BackupSummary write(BackupTimes times, boolean manual) {
    BackupSummary summary =
        writer.apply(
            StoreBackupRequest.newBuilder()
                .setSettings(settings(times.plan()))
                .setManual(manual)
                .build());
    LOG.info("event=backup-stored location={} bytes={}", summary.getLocation(), summary.getBytes());
    if (summary.getFailuresCount() == 0) {
      record(old -> old.stored(times.nowMs(), summary.getLocation()));
    } else {
      failed("the last backup lacks " + String.join("; ", summary.getFailuresList()));
    }
    return summary;
  }

  /** Records a complete backup that was taken outside the configured plan. */
  boolean recordTaken(BackupSummary summary) {
    return replica.level().has(Feature.SCHEDULED_BACKUPS)
        && record(old -> old.taken(Timestamps.toMillis(summary.getTime()), summary.getLocation()));
  }

  /** Updates the replicated backup progress. Returns false if the write fails. */
  private boolean record(UnaryOperator<BackupProgress> change) {
    try {
      store.update(
          BackupProgress.KIND,
          "",
          old -> Optional.of(change.apply(old.orElse(BackupProgress.NONE))));
      return true;
    } catch (ServiceException | CompletionException e) {
      LOG.debug("event=backup-not-recorded cause=\"{}\"", e.getMessage());
      return false;
    }
  }
}
