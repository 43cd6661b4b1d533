package dev.signalbox.files;

import java.io.IOException;

/** A failure that trying again does not fix. Its message is for users and starts with a code. */
public final class FileProblem extends IOException {
  private static final long serialVersionUID = 1;

  public FileProblem(String message) {
    super(message);
  }

  /** The message for users of any failure to move files. */
  public static String describe(String action, IOException failure) {
    return failure instanceof FileProblem
        ? String.valueOf(failure.getMessage())
        : "SB-FILE-500: cannot " + action + ": " + failure;
  }
}
