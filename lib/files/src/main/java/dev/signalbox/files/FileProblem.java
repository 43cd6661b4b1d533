package dev.signalbox.files;

import dev.signalbox.core.error.CodedIOException;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;

/** A failure of a file transfer that a retry does not fix. */
public final class FileProblem extends CodedIOException {
  private static final long serialVersionUID = 1;

  public FileProblem(ErrorCode code, String text) {
    super(code, text);
  }

  /** The user-facing message for a failed file transfer. */
  public static String describe(String action, IOException failure) {
    return failure instanceof FileProblem
        ? String.valueOf(failure.getMessage())
        : ErrorCode.FILE_IO_FAILED.message("cannot " + action + ": " + failure);
  }
}
