package dev.signalbox.core.backup;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.Settings;
import java.util.List;

/**
 * Where and when the cluster writes backups, and which keys encrypt them.
 *
 * @param location a bucket's URL or a directory; may be empty
 * @param cron empty without a schedule
 * @param recipients age public keys
 * @param sinceMs the wall time from which the schedule counts
 */
public record BackupPlan(
    String location,
    String cron,
    String timezone,
    int keep,
    List<String> recipients,
    boolean outputs,
    boolean audit,
    boolean paused,
    long sinceMs)
    implements Setting {
  public static final Kind<BackupPlan> KIND = new Kind<>(36, BackupPlan.class, BackupPlan::read);
  public static final BackupPlan NONE =
      new BackupPlan("", "", "", 0, List.of(), false, false, false, 0);

  public BackupPlan {
    recipients = List.copyOf(recipients);
  }

  public static BackupPlan of(Settings state) {
    return state.get(KIND, "").orElse(NONE);
  }

  public BackupPlan asPaused() {
    return new BackupPlan(
        location, cron, timezone, keep, recipients, outputs, audit, true, sinceMs);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.SCHEDULED_BACKUPS).string(location).string(cron).string(timezone).varint(keep);
    out.strings(recipients, recipients.size())
        .bool(outputs)
        .bool(audit)
        .bool(paused)
        .varint(sinceMs);
  }

  private static BackupPlan read(ByteReader in) {
    return new BackupPlan(
        in.string(),
        in.string(),
        in.string(),
        in.count(Integer.MAX_VALUE),
        in.strings(),
        in.bool(),
        in.bool(),
        in.bool(),
        in.varint());
  }
}
