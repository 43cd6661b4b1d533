package dev.signalbox.bench;

import java.time.Duration;
import java.util.List;

/** The CPU time of processes, without their children. Linux counts it in steps of 10 ms. */
final class Cpu {
  private Cpu() {}

  static double usedMs(List<ProcessHandle> processes) {
    return processes.stream()
        .flatMap(process -> process.info().totalCpuDuration().stream())
        .mapToLong(Duration::toMillis)
        .sum();
  }

  /** Waits for the period, and returns what the processes used in it, in percent of one core. */
  static double percentDuring(Duration period, List<ProcessHandle> processes)
      throws InterruptedException {
    double beforeMs = usedMs(processes);
    Thread.sleep(period);
    return 100 * (usedMs(processes) - beforeMs) / period.toMillis();
  }
}
