package dev.signalbox.server.raft.log;

import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A log entry was not appended, or its outcome is unknown. */
public final class LogException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The cause of the failure, which tells whether the entry may have been appended. */
  public enum Kind {
    /** Certainly not appended: this server is not the leader. */
    NOT_LEADER,
    /** Certainly not appended: the disk is nearly full. */
    DISK_FULL,
    /** Certainly not appended: too many appends are in flight. */
    OVERLOADED,
    /** May be appended, now or later. Check the state, or retry with the same request id. */
    OUTCOME_UNKNOWN,
    /** Certainly not appended: the log is closed or has failed. */
    CLOSED
  }

  private final Kind kind;

  public LogException(Kind kind, String message) {
    this(kind, message, null);
  }

  public LogException(Kind kind, String message, @Nullable Throwable cause) {
    // No stack trace, because an overloaded server creates thousands of these.
    super(message, cause, false, false);
    this.kind = kind;
  }

  /** Unwraps the failure of a log operation. Any other failure means an unknown outcome. */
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
