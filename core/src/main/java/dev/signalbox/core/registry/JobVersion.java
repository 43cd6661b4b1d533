package dev.signalbox.core.registry;

import dev.signalbox.core.job.Assets;

/**
 * What a kept job was, or is.
 *
 * @param number from 1
 * @param author who wanted it so, as they say
 * @param timeMs when, wall time of the leader, milliseconds since 1970
 * @param text the document
 * @param directory see {@link JobDefinition}
 * @param worker see {@link JobDefinition}
 * @param assets the files of its runs
 */
public record JobVersion(
    int number,
    String author,
    long timeMs,
    String text,
    String directory,
    String worker,
    Assets assets,
    GitSource source) {
  JobVersion withAssets(Assets others) {
    return new JobVersion(number, author, timeMs, text, directory, worker, others, source);
  }

  /** What is kept of it that the version before it does not have, roughly. */
  long bytes(Assets before) {
    long own = text.length();
    return own + (assets.equals(before) ? 0 : assets.bytes());
  }
}
