package dev.signalbox.wire;

import dev.signalbox.api.v1.BackupSummary;

/** Describes what a backup includes and omits. Backup, verification and restore share this text. */
public final class BackupText {
  /** Replaces {@link #contents} for a backup from an older release, which stored no summary. */
  public static final String EARLIER_RELEASE =
      "Not included: the databases of namespaces with their own OS user, because an earlier release wrote the backup\n";

  private BackupText() {}

  /** Describes the backup's contents in newline-terminated lines. The result may be empty. */
  public static String contents(BackupSummary summary) {
    StringBuilder text = new StringBuilder();
    if (summary.getDatabasesCount() > 0) {
      text.append("Databases of namespaces: ")
          .append(String.join(", ", summary.getDatabasesList()))
          .append('\n');
    }
    summary
        .getOmittedList()
        .forEach(each -> text.append("Not included: ").append(each).append('\n'));
    summary.getFailuresList().forEach(each -> text.append("MISSING: ").append(each).append('\n'));
    return text.toString();
  }
}
