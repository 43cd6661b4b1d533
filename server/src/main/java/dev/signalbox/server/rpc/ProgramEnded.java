package dev.signalbox.server.rpc;

/** Reports a failed or cancelled run as a gRPC error, for clients that cannot read its state. */
public final class ProgramEnded extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean cancelled;

  public ProgramEnded(boolean cancelled, String text) {
    // No stack trace, because this is an expected outcome.
    super(text, null, false, false);
    this.cancelled = cancelled;
  }

  /** True if the program was cancelled, false if it failed. */
  public boolean cancelled() {
    return cancelled;
  }
}
