package dev.signalbox.core.run;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * What an attempt's processes have used. A figure of 0 was not measured.
 *
 * @param cpuMs user and system time
 */
public record Usage(long peakMemoryBytes, long cpuMs, boolean outOfMemory) {
  public static final Usage NONE = new Usage(0, 0, false);

  /** The usage of all attempts of a run: the highest memory peak, and the total CPU time. */
  public static Usage of(Run run) {
    Usage all = NONE;
    for (Task task : run.tasks()) {
      for (Attempt attempt : task.attempts()) {
        all = all.and(attempt.usage());
      }
    }
    return all;
  }

  public Usage and(Usage other) {
    return new Usage(
        Math.max(peakMemoryBytes, other.peakMemoryBytes),
        cpuMs + other.cpuMs,
        outOfMemory || other.outOfMemory);
  }

  public void write(ByteWriter out) {
    out.varint(peakMemoryBytes).varint(cpuMs).bool(outOfMemory);
  }

  public static Usage read(ByteReader in) {
    return new Usage(in.varint(), in.varint(), in.bool());
  }
}
