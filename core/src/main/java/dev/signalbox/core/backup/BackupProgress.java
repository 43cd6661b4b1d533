package dev.signalbox.core.backup;

import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.setting.Setting;
import dev.signalbox.core.setting.Settings;

/**
 * The latest backups. Each time is the wall time at which a backup started, or 0 if none did.
 *
 * @param lastMs the start of the last complete backup, including downloads
 * @param lastLocation empty for a download
 * @param triedMs the start of the last scheduled backup
 * @param storedMs the start of the last complete backup under the {@link BackupPlan}
 * @param error why a backup under the plan has failed since then; may be empty
 */
public record BackupProgress(
    long lastMs, String lastLocation, long triedMs, long storedMs, String error)
    implements Setting {
  public static final Kind<BackupProgress> KIND =
      new Kind<>(
          35,
          BackupProgress.class,
          in ->
              new BackupProgress(in.varint(), in.string(), in.varint(), in.varint(), in.string()));
  public static final BackupProgress NONE = new BackupProgress(0, "", 0, 0, "");

  public static BackupProgress of(Settings state) {
    return state.get(KIND, "").orElse(NONE);
  }

  public BackupProgress tried(long timeMs) {
    return new BackupProgress(lastMs, lastLocation, timeMs, storedMs, error);
  }

  public BackupProgress failed(String why) {
    return new BackupProgress(lastMs, lastLocation, triedMs, storedMs, why);
  }

  /** Records a completed backup under the {@link BackupPlan}. */
  public BackupProgress stored(long timeMs, String location) {
    return new BackupProgress(timeMs, location, triedMs, timeMs, "");
  }

  /** Records a completed backup outside the plan, such as a download. */
  public BackupProgress taken(long timeMs, String location) {
    return new BackupProgress(timeMs, location, triedMs, storedMs, error);
  }

  @Override
  public Kind<?> kind() {
    return KIND;
  }

  @Override
  public void write(ByteWriter out) {
    out.uses(Feature.SCHEDULED_BACKUPS)
        .varint(lastMs)
        .string(lastLocation)
        .varint(triedMs)
        .varint(storedMs)
        .string(error);
  }
}
