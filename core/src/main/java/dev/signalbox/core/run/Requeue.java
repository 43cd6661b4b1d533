package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;

/**
 * Attempts that only wait, and hold no slot. When such an attempt must start its program or leave
 * its worker, it ends, and its task is placed again without using a retry.
 */
public final class Requeue {
  private Requeue() {}

  /** Whether the attempt has given up its slot, pool and resources to wait for a secret store. */
  public static boolean waitsForStore(Attempt attempt) {
    return attempt.state() == AttemptState.ASSIGNED && isStoreWait(attempt.message());
  }

  /** Servers give the reason of a wait this code from feature level 6. */
  public static boolean isStoreWait(String reason) {
    return ErrorCode.SECRET_STORE_UNAVAILABLE.isCodeOf(reason);
  }

  /** The outcome of an attempt that has written no output. */
  public static Outcome outcome(String why) {
    return new Outcome(AttemptState.CANCELLED, -1, 0, ErrorCode.EXEC_REQUEUED.message(why))
        .silently();
  }

  public static boolean isRequeued(String message) {
    return ErrorCode.EXEC_REQUEUED.isCodeOf(message);
  }

  /** The number of the task's last attempt, as its program sees it. */
  public static long programNumber(Task task) {
    return task.attempts().stream().filter(each -> !isRequeued(each.message())).count();
  }
}
