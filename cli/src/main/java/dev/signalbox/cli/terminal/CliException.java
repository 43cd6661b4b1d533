package dev.signalbox.cli.terminal;

import dev.signalbox.core.error.ErrorCode;
import java.nio.file.AccessDeniedException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Ends a command with an exit code and a message for the user. */
public final class CliException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private final int exitCode;

  public CliException(int exitCode, String message) {
    this(exitCode, message, null);
  }

  public CliException(int exitCode, ErrorCode code, String text) {
    this(exitCode, code.message(text), null);
  }

  public CliException(int exitCode, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  public static CliException usage(ErrorCode code, String text) {
    return usage(code.message(text));
  }

  /** A usage error whose message already contains its error code. */
  public static CliException usage(String message) {
    return new CliException(ExitCode.USAGE, message);
  }

  public static CliException usage(String message, Throwable cause) {
    return new CliException(ExitCode.USAGE, message, cause);
  }

  /** An option has an invalid value. {@code expected} completes "expected …". */
  public static CliException invalid(String option, Object value, String expected) {
    return usage(
        ErrorCode.CLI_INVALID_VALUE,
        "invalid value \"%s\" for %s; expected %s".formatted(value, option, expected));
  }

  public static CliException cannotRead(String file, Exception cause) {
    String reason =
        cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage();
    return usage(
        ErrorCode.CLI_FILE_NOT_FOUND.message("cannot read " + file + ": " + reason), cause);
  }

  public static CliException cannotWrite(Object path, Exception cause) {
    return usage(
        ErrorCode.CLI_WRITE_FAILED.message("cannot write to " + path + ": " + cause.getMessage()),
        cause);
  }

  /** The error code; empty for a list of problems, or for a code from a newer release. */
  public Optional<ErrorCode> code() {
    return ErrorCode.parse(getMessage());
  }

  public boolean is(ErrorCode code) {
    return code().equals(Optional.of(code));
  }

  /** The message for the user. */
  public String line() {
    return String.valueOf(getMessage());
  }

  public int exitCode() {
    return exitCode;
  }
}
