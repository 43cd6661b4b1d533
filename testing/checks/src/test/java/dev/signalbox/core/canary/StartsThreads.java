package dev.signalbox.core.canary;

/** Deliberately breaks the rule that core has no threads. */
public final class StartsThreads {
  public void go(Runnable work) {
    new Thread(work).start();
  }
}
