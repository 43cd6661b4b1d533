package dev.signalbox.worker.engine.fake;

import dev.signalbox.core.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * A script for a fake attempt, with one step per line. Empty lines and lines that start with {@code
 * #} are ignored. A script without a terminal step exits with 0.
 *
 * <ul>
 *   <li>{@code log TEXT} writes a line to stdout
 *   <li>{@code err TEXT} writes a line to stderr
 *   <li>{@code bytes N} writes N bytes to stdout, ending with a line feed
 *   <li>{@code wait 5s} waits; units are ms, s, m, h
 *   <li>{@code stubborn} ignores graceful stops from now on
 *   <li>{@code exit N} ends with an exit code from 0 to 255
 *   <li>{@code signal N} ends by a signal from 1 to 64
 *   <li>{@code fail TEXT} ends as FAILED with a message and no exit code
 *   <li>{@code lost} ends as LOST
 *   <li>{@code hang} runs until it is stopped
 * </ul>
 */
public record FakeScript(List<Step> steps) {
  public sealed interface Step {
    record Write(boolean stderr, String text) implements Step {}

    record Bytes(int count) implements Step {}

    record Wait(long ms) implements Step {}

    record Stubborn() implements Step {}

    record Exit(int code) implements Step {}

    record Signal(int number) implements Step {}

    record Fail(String message) implements Step {}

    record Lost() implements Step {}

    record Hang() implements Step {}
  }

  /** Thrown for a script line that is not a valid step. */
  public static final class FakeScriptException extends Exception {
    private static final long serialVersionUID = 1;

    FakeScriptException(int line, String problem) {
      super(
          ErrorCode.FAKE_SCRIPT_INVALID.message(
              "line " + line + " of the fake script: " + problem));
    }
  }

  private static final int BYTES_MAX = 1 << 20;

  public FakeScript {
    steps = List.copyOf(steps);
  }

  public static FakeScript parse(String text) throws FakeScriptException {
    List<Step> steps = new ArrayList<>();
    List<String> lines = text.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i).strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        int blank = line.indexOf(' ');
        String word = blank < 0 ? line : line.substring(0, blank);
        String rest = blank < 0 ? "" : line.substring(blank + 1).strip();
        steps.add(step(i + 1, word, rest));
      }
    }
    return new FakeScript(steps);
  }

  private static Step step(int line, String word, String rest) throws FakeScriptException {
    return switch (word) {
      case "log" -> new Step.Write(false, rest);
      case "err" -> new Step.Write(true, rest);
      case "bytes" -> new Step.Bytes(number(line, rest, 1, BYTES_MAX));
      case "wait" -> new Step.Wait(duration(line, rest));
      case "stubborn" -> new Step.Stubborn();
      case "exit" -> new Step.Exit(number(line, rest, 0, 255));
      case "signal" -> new Step.Signal(number(line, rest, 1, 64));
      case "fail" -> new Step.Fail(rest);
      case "lost" -> new Step.Lost();
      case "hang" -> new Step.Hang();
      default ->
          throw new FakeScriptException(
              line,
              "unknown step '"
                  + word
                  + "'; use log, err, bytes, wait, stubborn, exit, signal, fail, lost or hang");
    };
  }

  private static int number(int line, String text, int min, int max) throws FakeScriptException {
    if (text.matches("\\d{1,9}")) {
      int value = Integer.parseInt(text);
      if (value >= min && value <= max) {
        return value;
      }
    }
    throw new FakeScriptException(
        line, "'" + text + "' is not a number from " + min + " to " + max);
  }

  private static long duration(int line, String text) throws FakeScriptException {
    String digits = text.replaceFirst("(ms|s|m|h)$", "");
    if (!digits.matches("\\d{1,9}") || digits.length() == text.length()) {
      throw new FakeScriptException(line, "'" + text + "' is not a duration like 500ms, 5s or 2m");
    }
    long value = Long.parseLong(digits);
    return switch (text.substring(digits.length())) {
      case "ms" -> value;
      case "s" -> value * 1_000;
      case "m" -> value * 60_000;
      default -> value * 3_600_000;
    };
  }
}
