package dev.signalbox.worker.session;

import dev.signalbox.core.run.AttemptKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Enforces attempt timeouts locally. The leader normally stops an attempt first, but cannot if its
 * log is unwritable, as when the attempt has filled the disk. Confined to the {@code orders}
 * executor.
 */
final class Deadlines {
  private static final long ROUND_MS = 5_000;

  /** Added to each timeout, so that the leader can act first. */
  private static final long LATE_MS = 10_000;

  private final WorkerContext context;
  private final Consumer<AttemptKey> over;

  /** The timeouts of attempts that have not started yet. */
  private final Map<AttemptKey, Long> timeoutsMs = new HashMap<>();

  private final Map<AttemptKey, Long> leftMs = new HashMap<>();
  private boolean counting;

  Deadlines(WorkerContext context, Consumer<AttemptKey> over) {
    this.context = context;
    this.over = over;
  }

  /** Registers an attempt that is about to start. A timeout of 0 means none. */
  void begin(AttemptKey key, long timeoutMs) {
    if (timeoutMs > 0) {
      timeoutsMs.put(key, timeoutMs);
    }
  }

  void started(AttemptKey key) {
    Long timeoutMs = timeoutsMs.remove(key);
    if (timeoutMs != null) {
      leftMs.put(key, timeoutMs + LATE_MS);
      count();
    }
  }

  void end(AttemptKey key) {
    timeoutsMs.remove(key);
    leftMs.remove(key);
  }

  private void count() {
    if (!counting && !leftMs.isEmpty()) {
      counting = true;
      context.later().run(() -> context.orders().execute(this::round), ROUND_MS);
    }
  }

  private void round() {
    counting = false;
    List<AttemptKey> due = new ArrayList<>();
    leftMs.replaceAll((key, left) -> left - ROUND_MS);
    leftMs.forEach(
        (key, left) -> {
          if (left <= 0) {
            due.add(key);
          }
        });
    due.forEach(leftMs::remove);
    due.forEach(over);
    count();
  }
}
