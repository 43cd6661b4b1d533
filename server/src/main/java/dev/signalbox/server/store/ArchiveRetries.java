package dev.signalbox.server.store;

import dev.signalbox.core.backoff.Backoff;
import dev.signalbox.server.store.archive.OwnDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps one failing step of the archiver, such as the upload of one file, from holding up the
 * others. Each step has its own backoff. Safe from any thread.
 */
final class ArchiveRetries {
  static final long DELAY_MS_MAX = 3_600_000;

  @FunctionalInterface
  interface Step {
    void run() throws IOException;
  }

  private record Failure(String text, boolean unproven, int retries, long retryNs) {}

  private final long firstDelayMs;
  private final LongSupplier monotonicNs;
  private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();
  private final Set<String> stillDue = ConcurrentHashMap.newKeySet();

  ArchiveRetries(long firstDelayMs, LongSupplier monotonicNs) {
    this.firstDelayMs = firstDelayMs;
    this.monotonicNs = monotonicNs;
  }

  /**
   * Runs the step, unless it has failed recently.
   *
   * @param name identifies the step across rounds, and starts the text of its failure
   * @throws IOException only in an outage of the bucket, which is no fault of this step
   */
  void attempt(String name, long delayMsMax, OwnDirectory directory, Step step) throws IOException {
    Failure last = failures.get(name);
    if (last != null && last.retryNs() - monotonicNs.getAsLong() > 0) {
      stillDue.add(name);
      return;
    }
    try {
      step.run();
      failures.remove(name);
    } catch (IOException | RuntimeException e) {
      directory.requireExists();
      int retries = last == null ? 0 : last.retries() + 1;
      long delayMs = Backoff.delayMs(firstDelayMs, delayMsMax, retries, Math.random());
      long retryNs = monotonicNs.getAsLong() + TimeUnit.MILLISECONDS.toNanos(delayMs);
      boolean unproven = e instanceof References.UnprovenException;
      String text =
          name
              + (unproven ? " is postponed: " : " has failed: ")
              + (e instanceof IOException ? e.getMessage() : e.toString());
      failures.put(name, new Failure(text, unproven, retries, retryNs));
      stillDue.add(name);
    }
  }

  /** Forgets failed steps that were not due in this round, such as uploads of expired files. */
  void endRound() {
    failures.keySet().retainAll(stillDue);
    stillDue.clear();
  }

  /** The first failure, and the number of the others. Empty if there is none. */
  String problem() {
    List<String> all = texts(false);
    return all.size() < 2
        ? String.join("", all)
        : "%s (and %d more)".formatted(all.getFirst(), all.size() - 1);
  }

  /** Why deletions are postponed; empty if none waits for a server to confirm its references. */
  String postponement() {
    return texts(true).stream().findFirst().orElse("");
  }

  private List<String> texts(boolean unproven) {
    return failures.values().stream()
        .filter(each -> each.unproven() == unproven)
        .map(Failure::text)
        .toList();
  }
}
