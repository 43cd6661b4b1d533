package dev.signalbox.core.queue;

/**
 * A queue: at most {@code concurrency} of its runs are RUNNING, the others wait in order.
 *
 * @param own whether a user has set this queue, which overrides the servers' configuration files
 * @param waiting how many of its runs are QUEUED
 */
public record RunQueue(String name, int concurrency, boolean own, int running, int waiting) {
  public int free() {
    return Math.max(0, concurrency - running);
  }

  RunQueue counted(boolean waits, int change) {
    return new RunQueue(
        name, concurrency, own, running + (waits ? 0 : change), waiting + (waits ? change : 0));
  }
}
