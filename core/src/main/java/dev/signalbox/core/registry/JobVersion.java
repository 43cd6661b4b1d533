package dev.signalbox.core.registry;

import dev.signalbox.core.job.Assets;

/**
 * One version of a registered job. See {@link JobDefinition} for the fields that both have.
 *
 * @param number starts at 1
 * @param author as given in the request
 * @param timeMs the leader's wall time of the change, in milliseconds since 1970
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

  /** The approximate size of this version, excluding assets shared with the previous one. */
  long bytes(Assets before) {
    long own = text.length();
    return own + (assets.equals(before) ? 0 : assets.bytes());
  }
}
