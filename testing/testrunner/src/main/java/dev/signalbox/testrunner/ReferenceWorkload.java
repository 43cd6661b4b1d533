package dev.signalbox.testrunner;

import java.lang.management.ManagementFactory;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A fixed computation whose CPU time is the unit of test budgets. A change rescales them all. */
final class ReferenceWorkload {
  private static final int ROUNDS = 5;
  private static final int KEYS = 200_000;

  private ReferenceWorkload() {}

  /** The CPU time of the fastest round, because other load can only make one slower. */
  static long measureMs() {
    return LongStream.range(0, ROUNDS).map(_ -> roundMs()).min().orElseThrow();
  }

  /** Allocates, compares strings and follows pointers, as most of the tested code does. */
  private static long roundMs() {
    long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    TreeMap<String, Integer> counts = new TreeMap<>();
    for (int i = 0; i < KEYS; i++) {
      counts.merge(Integer.toHexString(i * 0x9e3779b1), 1, Integer::sum);
    }
    if (counts.size() != KEYS) {
      throw new AssertionError("the keys are not distinct");
    }
    return Math.ceilDiv(
        ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs, 1_000_000);
  }
}
