package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.value.Values;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How an attempt ended.
 *
 * @param state a terminal state
 * @param exitCode 0 to 255, or -1 when it did not exit by itself
 * @param signal the signal that ended it, or 0
 * @param message for people; empty when there is nothing to say
 * @param silent it has written nothing: so nobody needs to look for its output anywhere
 * @param values what it hands on to later tasks
 * @param artifacts the files that it has passed on
 * @param outputBytes the size of its log and results; 0 if unknown
 */
public record Outcome(
    AttemptState state,
    int exitCode,
    int signal,
    String message,
    boolean silent,
    Values values,
    @Nullable Blob artifacts,
    long outputBytes,
    Usage usage) {
  /** All that an attempt hands on, as it has written it. */
  public static final int VALUES_BYTES_MAX = 16 * 1024;

  /** The names and values of all attempts of a run together. */
  public static final int RUN_VALUES_BYTES_MAX = 1024 * 1024;

  public Outcome {
    if (!state.terminal()) {
      throw new IllegalArgumentException("an outcome is terminal, not " + state);
    }
    message = Bounds.message(message);
  }

  /** Of an attempt that may have written something. */
  public Outcome(AttemptState state, int exitCode, int signal, String message) {
    this(state, exitCode, signal, message, false, Values.NONE, null, 0, Usage.NONE);
  }

  /** The same of an attempt that has written nothing. */
  public Outcome silently() {
    return new Outcome(
        state, exitCode, signal, message, true, values, artifacts, outputBytes, usage);
  }

  /** The same with these task outputs. */
  public Outcome with(Values outputs) {
    return new Outcome(
        state, exitCode, signal, message, silent, outputs, artifacts, outputBytes, usage);
  }

  /** The same with outputs in their stored form, such as plain texts. */
  public Outcome with(Map<String, String> outputs) {
    return with(Values.of(outputs));
  }

  public Outcome withOutputBytes(long bytes) {
    return new Outcome(state, exitCode, signal, message, silent, values, artifacts, bytes, usage);
  }

  public Outcome withUsage(Usage other) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, artifacts, outputBytes, other);
  }

  public Outcome withArtifacts(Blob archive) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, archive, outputBytes, usage);
  }

  /** With what the program itself has said of it. An error code of ours says it all. */
  public Outcome because(String error) {
    String why =
        error.isEmpty() ? message : ErrorCode.isCoded(error) ? error : message + ": " + error;
    return new Outcome(state, exitCode, signal, why, silent, values, artifacts, outputBytes, usage);
  }

  public Outcome withNote(String note) {
    String text = message.isEmpty() ? note : message + " (" + note + ")";
    return withMessage(text);
  }

  public Outcome withMessage(String text) {
    return new Outcome(
        state, exitCode, signal, text, silent, values, artifacts, outputBytes, usage);
  }

  /** With the beginning of its message only. */
  public Outcome brief() {
    return new Outcome(
        state,
        exitCode,
        signal,
        Bounds.cut(message, Bounds.BRIEF_CHARS_MAX),
        silent,
        values,
        artifacts,
        outputBytes,
        usage);
  }

  /** The outcome of a process that exited with this code. */
  public static Outcome exited(int code) {
    return code == 0
        ? new Outcome(AttemptState.SUCCEEDED, 0, 0, "")
        : new Outcome(AttemptState.FAILED, code, 0, "exit code " + code);
  }

  public static Outcome failed(String message) {
    return new Outcome(AttemptState.FAILED, -1, 0, message);
  }

  public static Outcome lost(String message) {
    return new Outcome(AttemptState.LOST, -1, 0, message);
  }

  public static Outcome failed(ErrorCode code, String text) {
    return failed(code.message(text));
  }

  public static Outcome lost(ErrorCode code, String text) {
    return lost(code.message(text));
  }
}
