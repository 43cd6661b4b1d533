package dev.signalbox.e2e.age;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/**
 * The work of one operation, counted in allocated bytes, which do not depend on the machine's load.
 *
 * @param size of the answer in bytes, or of the change in events
 */
record Work(long bytes, long size) {
  static final Work UNKNOWN = new Work(Long.MAX_VALUE, 0);
  private static final ThreadMXBean THREADS =
      ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
  private static final long QUIET_NS = 1_000_000;
  private static final int PAUSES_MAX = 200;

  /** Logarithmic indexes make a constant amount of work a little dearer. */
  private static final double MARGIN = 1.5;

  /** Counts the work that a client's call causes, including what follows the answer. */
  static Work ofOtherThreads(Callable<Long> operation) throws Exception {
    Map<Long, Long> before = bytesWhenQuiet();
    long size = operation.call();
    Map<Long, Long> after = new HashMap<>(bytesWhenQuiet());
    after.replaceAll((thread, bytes) -> bytes - before.getOrDefault(thread, 0L));
    return new Work(after.values().stream().mapToLong(Long::longValue).sum(), size);
  }

  static Work ofThisThread(Callable<Long> operation) throws Exception {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    long size = operation.call();
    return new Work(THREADS.getCurrentThreadAllocatedBytes() - before, size);
  }

  private static Map<Long, Long> bytesWhenQuiet() {
    Map<Long, Long> bytes = bytesByThread();
    Map<Long, Long> before = Map.of();
    for (int i = 0; i < PAUSES_MAX && !bytes.equals(before); i++) {
      LockSupport.parkNanos(QUIET_NS);
      before = bytes;
      bytes = bytesByThread();
    }
    return bytes;
  }

  /** The JVM's own total would not do: it keeps a misreading that is too high. */
  private static Map<Long, Long> bytesByThread() {
    long[] threads = THREADS.getAllThreadIds();
    long[] bytes = THREADS.getThreadAllocatedBytes(threads);
    Map<Long, Long> byThread = new HashMap<>();
    for (int i = 0; i < threads.length; i++) {
      if (bytes[i] >= 0 && threads[i] != Thread.currentThread().threadId()) {
        byThread.put(threads[i], bytes[i]);
      }
    }
    return byThread;
  }

  /** Class loading and background threads only add bytes, so the least count is the true one. */
  Work min(Work other) {
    return other.bytes < bytes ? other : this;
  }

  /** For the baseline, where a count that missed a late thread must not decide. */
  static Work median(List<Work> rounds) {
    return rounds.stream()
        .sorted(Comparator.comparingLong(Work::bytes))
        .toList()
        .get((rounds.size() - 1) / 2);
  }

  void assertWithin(double growth, Work other, String name) {
    assertThat(isWithin(growth, other)).as("%s: %s against %s", name, this, other).isTrue();
  }

  /** Whether this is at most {@code growth} times the other work, or what its size justifies. */
  boolean isWithin(double growth, Work other) {
    return bytes
        <= MARGIN * other.bytes * Math.max(growth, size / Math.max(1.0, (double) other.size));
  }
}
