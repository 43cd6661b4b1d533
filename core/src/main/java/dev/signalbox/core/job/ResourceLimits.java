package dev.signalbox.core.job;

/**
 * Operating system limits for an attempt. A 0 or empty field inherits the worker's setting.
 *
 * @param memoryBytes address space of each process; for SQL, the database engine's memory limit
 * @param cpuSeconds processor time of each process
 * @param openFiles descriptors of each process
 * @param fileBytes the largest file a process may write
 * @param umask octal digits, e.g. {@code 0027}
 */
public record ResourceLimits(
    long memoryBytes, long cpuSeconds, long openFiles, long fileBytes, String umask) {
  public static final ResourceLimits NONE = new ResourceLimits(0, 0, 0, 0, "");

  public ResourceLimits withoutMemory() {
    return new ResourceLimits(0, cpuSeconds, openFiles, fileBytes, umask);
  }
}
