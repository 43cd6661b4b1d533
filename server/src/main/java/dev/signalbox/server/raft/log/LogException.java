package dev.signalbox.server.raft.log;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** An entry was not (or not surely) appended. */
public final class LogException extends Exception {
  private static final long serialVersionUID = 1L;

  /** What the caller may conclude. */
  public enum Kind {
    /** Certainly not appended: another node leads, or none does yet. */
    NOT_LEADER,
    /** Certainly not appended: the disk is nearly full. */
    DISK_FULL,
    /** Certainly not appended: too much is under way. */
    OVERLOADED,
    /** Perhaps appended, now or later: ask the state, or repeat with the same request id. */
    OUTCOME_UNKNOWN,
    /** Certainly not appended: the log is closed or has failed. */
    CLOSED
  }

  private final Kind kind;

  public LogException(Kind kind, String message) {
    this(kind, message, null);
  }

  public LogException(Kind kind, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.kind = kind;
  }

  /** What a stage of the log failed with; anything else leaves open what has become of it. */
  public static LogException of(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof LogException known
        ? known
        : new LogException(Kind.OUTCOME_UNKNOWN, "the log failed: " + cause, cause);
  }

  public Kind kind() {
    return kind;
  }
}
