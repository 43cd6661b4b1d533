package dev.signalbox.copy.db;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.ExtendedException;

/** Creates the errors that a table copy raises itself, as opposed to database errors. */
public final class CopyErrors {
  private CopyErrors() {}

  /** The error for a copy that cannot be done as the job describes it. */
  public static ExtendedException invalid(String problem) {
    return new ExtendedException(ErrorCode.COPY_INVALID, problem);
  }

  public static ExtendedException notAtomic(String reason) {
    return invalid(
        reason
            + ", so a failure could leave the table half written, and a retry could double rows. To accept that, set \"atomic: false\" in \"into\"");
  }

  /** The error for a value that does not fit its column, but might fit another type. */
  public static ExtendedException unfit(String problem) {
    ExtendedException error = failed(problem);
    error.initCause(new IllegalArgumentException());
    return error;
  }

  public static boolean isUnfit(ExtendedException error) {
    return error.getCause() instanceof IllegalArgumentException;
  }

  /** The error for a failure of the copy's target. */
  public static ExtendedException failed(String problem) {
    return new ExtendedException(ErrorCode.COPY_FAILED, problem);
  }

  public static ExtendedException warned() {
    return failed("the job is strict, so the warning has stopped the copy");
  }
}
