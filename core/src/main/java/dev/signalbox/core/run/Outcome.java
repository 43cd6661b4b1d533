package dev.signalbox.core.run;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How an attempt ended.
 *
 * @param exitCode 0 to 255, or -1 when it did not exit by itself
 * @param signal the signal that ended it, or 0
 * @param message a description for users; may be empty
 * @param silent whether it wrote no output, so that readers need not look for any
 * @param values its task outputs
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
    Usage usage,
    List<Warning> warnings) {
  /**
   * The maximum size of one attempt's task outputs, as the attempt wrote them. It fits a log entry.
   */
  public static final int VALUES_BYTES_MAX = 3_000_000;

  /** A longer output is a large one. This also limits task state and the inputs of an approval. */
  public static final int SMALL_VALUES_BYTES_MAX = 16 * 1024;

  public Outcome {
    if (!state.terminal()) {
      throw new IllegalArgumentException("an outcome is terminal, not " + state);
    }
    message = Bounds.message(message);
    warnings = List.copyOf(warnings);
  }

  public Outcome(AttemptState state, int exitCode, int signal, String message) {
    this(state, exitCode, signal, message, false, Values.NONE, null, 0, Usage.NONE, List.of());
  }

  public Outcome silently() {
    return new Outcome(
        state, exitCode, signal, message, true, values, artifacts, outputBytes, usage, warnings);
  }

  public Outcome with(Values outputs) {
    return new Outcome(
        state, exitCode, signal, message, silent, outputs, artifacts, outputBytes, usage, warnings);
  }

  /** Returns a copy with task outputs given in their stored form, such as plain strings. */
  public Outcome with(Map<String, String> outputs) {
    return with(Values.of(outputs));
  }

  public Outcome withOutputBytes(long bytes) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, artifacts, bytes, usage, warnings);
  }

  public Outcome withUsage(Usage other) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, artifacts, outputBytes, other, warnings);
  }

  public Outcome withArtifacts(Blob archive) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, archive, outputBytes, usage, warnings);
  }

  /** Appends the program's error to the message. An error with a Signalbox code replaces it. */
  public Outcome because(String error) {
    return withMessage(
        error.isEmpty() ? message : ErrorCode.isCoded(error) ? error : message + ": " + error);
  }

  public Outcome withNote(String note) {
    return withMessage(message.isEmpty() ? note : message + " (" + note + ")");
  }

  public Outcome withMessage(String text) {
    return new Outcome(
        state, exitCode, signal, text, silent, values, artifacts, outputBytes, usage, warnings);
  }

  public Outcome withWarnings(List<Warning> others) {
    return new Outcome(
        state, exitCode, signal, message, silent, values, artifacts, outputBytes, usage, others);
  }

  public Outcome withWarning(Warning warning) {
    return withWarnings(warning.withText(Bounds.message(warning.text())).addTo(warnings));
  }

  /** Adds a warning that the attempt's message shows too. */
  public Outcome withNote(Warning warning) {
    return withNote("warning: " + warning.text()).withWarning(warning);
  }

  public Outcome brief() {
    return withMessage(Bounds.cut(message, Bounds.BRIEF_CHARS_MAX));
  }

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
