package dev.signalbox.cli.command.run;

import java.time.Duration;

/**
 * Decides what Ctrl-C does while a run is followed.
 *
 * <p>On a local server, the first press cancels the run and the second exits at once. On a shared
 * server, the first detaches after a short delay, a second within that delay cancels the run, and a
 * third exits at once.
 */
final class InterruptPolicy {
  static final Duration DETACH_AFTER = Duration.ofSeconds(2);

  interface Actions {
    void say(String text);

    /** Asks the server to cancel the run, without waiting for it to end. */
    void cancel();

    /** Returns the command line that resumes following the run from the current position. */
    String resumeCommand();

    /** Shows the link to the run's web page, which may need a server call. */
    void showLink();

    /** Exits the program after the delay. A later call replaces the delay. */
    void exitAfter(Duration time);
  }

  private final boolean local;
  private final Duration cancelTime;
  private final Actions actions;
  private int interrupts;

  /**
   * Creates a policy.
   *
   * @param local whether the first Ctrl-C cancels the run instead of detaching
   * @param cancelTime how long a cancelled run may take to end
   */
  InterruptPolicy(boolean local, Duration cancelTime, Actions actions) {
    this.local = local;
    this.cancelTime = cancelTime;
    this.actions = actions;
  }

  synchronized boolean interrupted() {
    return interrupts > 0;
  }

  void interrupt() {
    int count = next();
    int cancelling = local ? 1 : 2;
    if (count < cancelling) {
      actions.say(
          "detaching in "
              + DETACH_AFTER.toSeconds()
              + " s; the run continues. Press Ctrl-C again to cancel it. To reattach: "
              + actions.resumeCommand());
      actions.exitAfter(DETACH_AFTER);
      actions.showLink();
    } else if (count == cancelling) {
      actions.say("cancelling the run; press Ctrl-C again to exit immediately");
      actions.exitAfter(cancelTime);
      actions.cancel();
    } else {
      actions.exitAfter(Duration.ZERO);
    }
  }

  private synchronized int next() {
    return ++interrupts;
  }
}
