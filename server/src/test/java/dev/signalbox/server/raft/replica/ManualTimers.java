package dev.signalbox.server.raft.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Timers on a clock that the test advances. */
final class ManualTimers implements Timers {
  private final TreeMap<Long, List<Runnable>> due = new TreeMap<>();
  private long nowMs;

  @Override
  public long nanos() {
    return nowMs * 1_000_000;
  }

  @Override
  public void later(Runnable task, long delayMs) {
    due.computeIfAbsent(nowMs + delayMs, _ -> new ArrayList<>()).add(task);
  }

  void advance(long ms) {
    long endMs = nowMs + ms;
    while (!due.isEmpty() && due.firstKey() <= endMs) {
      nowMs = due.firstKey();
      due.pollFirstEntry().getValue().forEach(Runnable::run);
    }
    nowMs = endMs;
  }
}
