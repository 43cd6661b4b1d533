package dev.signalbox.core.error;

/**
 * Message fragments that code matches on, because no structured field carries the same fact. Other
 * releases look for these exact words, so they must not change.
 */
public final class FrozenText {
  /** The prefix of the error of a server without a leader. The error code alone is ambiguous. */
  public static final String NO_LEADER = "this server cannot reach a leader";

  /** Begins the error for a join request to a server that has no cluster itself. */
  public static final String NEW_SERVER = "this server is new, and looks for a cluster: ";

  /** The text after the id in the error for a revoked server or worker. */
  public static final String REVOKED = " was revoked";

  /** Begins the message of a task that is skipped because of another task. */
  public static final String NEEDS = "needs ";

  /** Begins the message of a late run. */
  public static final String LATE = "late: ";

  /** The prefix of the error for an alert whose delivery was abandoned. */
  public static final String DROPPED_ALERT = "dropped the last message: ";

  private FrozenText() {}
}
