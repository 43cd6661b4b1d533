package dev.signalbox.server.platform.runtime;

import com.google.common.primitives.Longs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells from the kernel's scheduler statistics whether a thread is short of CPU. */
public final class CpuWait {
  private static final Path STATISTICS = Path.of("/proc/thread-self/schedstat");
  private static final int WAIT_PER_RUN_MAX = 4;

  /** A shorter total wait may come from a single brief stall. */
  private static final long WAIT_NS_MIN = 2_000_000_000L;

  private CpuWait() {}

  /**
   * Whether the calling platform thread has waited too long for a CPU over its lifetime. False if
   * the kernel has no statistics.
   */
  public static boolean isExcessive() {
    try {
      return isExcessive(Files.readString(STATISTICS));
    } catch (IOException e) {
      return false;
    }
  }

  /** Parses schedstat, which starts with the nanoseconds spent running and waiting for a CPU. */
  static boolean isExcessive(String statistics) {
    String[] fields = statistics.strip().split(" ", -1);
    Long runNs = Longs.tryParse(fields[0]);
    Long waitNs = fields.length > 1 ? Longs.tryParse(fields[1]) : null;
    return runNs != null
        && waitNs != null
        && waitNs > Math.max(WAIT_NS_MIN, WAIT_PER_RUN_MAX * runNs);
  }
}
