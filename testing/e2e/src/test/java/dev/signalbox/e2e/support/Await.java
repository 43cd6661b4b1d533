package dev.signalbox.e2e.support;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Polls for a condition, because other processes cannot notify the test. */
public final class Await {
  static final Duration MAX = Duration.ofSeconds(60);

  private Await() {}

  public static void until(String what, Callable<Boolean> condition) throws Exception {
    until(what, MAX, condition);
  }

  public static void until(String what, Duration max, Callable<Boolean> condition)
      throws Exception {
    long end = System.nanoTime() + max.toNanos();
    while (!condition.call()) {
      if (System.nanoTime() - end > 0) {
        throw new AssertionError("not within " + max.toSeconds() + " s: " + what);
      }
      Thread.sleep(20);
    }
  }
}
