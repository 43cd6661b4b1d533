package dev.signalbox.server.compat.sqlflow;

/**
 * Signals that a program failed or was cancelled. SQLFlow clients have no run status, so they get
 * an RPC error whose text is shown to the user.
 */
public final class ProgramEnded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean cancelled;

  ProgramEnded(boolean cancelled, String text) {
    // No stack trace, because this is an expected outcome.
    super(text, null, false, false);
    this.cancelled = cancelled;
  }

  /** True if the program was cancelled, false if it failed. */
  public boolean cancelled() {
    return cancelled;
  }
}
