package dev.signalbox.jobfile.tasks;

import dev.signalbox.jobfile.keys.FileVersion;
import java.util.Map;

/**
 * What the tasks of a job share with those of its inline jobs.
 *
 * @param directory the working directory that runs share; empty if each has its own
 * @param assets the sizes of the job's assets, by path
 * @param contents the files that are small enough for the parser to read
 */
public record JobContext(
    FileVersion version,
    String namespace,
    String directory,
    Map<String, Long> assets,
    Map<String, byte[]> contents) {
  JobContext withVersion(FileVersion other) {
    return new JobContext(other, namespace, directory, assets, contents);
  }
}
