package dev.signalbox.worker.engine.process;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.OutputPlan;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.worker.engine.Announcements;
import dev.signalbox.worker.engine.AttemptListener;
import dev.signalbox.worker.output.Mask;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Adds task outputs to an attempt's outcome. They are {@code name=value} lines in the file that
 * {@code SIGNALBOX_VALUES} names. Invalid lines fail the attempt, because downstream tasks would
 * get wrong values.
 */
public record ValuesReader(
    AttemptListener listener,
    Function<AttemptKey, Path> files,
    Function<AttemptKey, List<String>> secrets)
    implements AttemptListener {
  /** Each line can add an entry for its type, and all must fit into one log entry. */
  private static final int LARGE_LINES_MAX = 500;

  @Override
  public void started(AttemptKey key, long startedMs) {
    listener.started(key, startedMs);
  }

  @Override
  public void output(AttemptKey key, long bytes) {
    listener.output(key, bytes);
  }

  @Override
  public void ended(AttemptKey key, Outcome outcome, long outputBytes, long endedMs) {
    Outcome result = orFailure(outcome, withValues(outcome, files.apply(key), secrets.apply(key)));
    listener.ended(key, result, outputBytes, endedMs);
  }

  /** Unreadable outputs fail a successful attempt. A failed attempt keeps its original error. */
  public static Outcome orFailure(Outcome ended, Outcome withValues) {
    return ended.state() == AttemptState.SUCCEEDED
            || !withValues.values().isEmpty()
            || !withValues.warnings().isEmpty()
        ? withValues
        : ended;
  }

  private static Outcome withValues(Outcome outcome, Path file, List<String> secrets) {
    // Most tasks have no outputs, and this check is cheaper than an exception.
    if (!Files.exists(file)) {
      return outcome;
    }
    try (InputStream in = Files.newInputStream(file)) {
      return withValues(outcome, in.readNBytes(Outcome.VALUES_BYTES_MAX + 1), secrets);
    } catch (NoSuchFileException e) {
      return outcome;
    } catch (IOException e) {
      return rejected(e.toString());
    }
  }

  /**
   * Adds the task outputs in {@code file}. Callers may truncate it only beyond {@link
   * Outcome#VALUES_BYTES_MAX} bytes, so that an oversized file is still rejected.
   */
  public static Outcome withValues(Outcome outcome, byte[] file, List<String> secrets) {
    try {
      if (file.length > Outcome.VALUES_BYTES_MAX) {
        return rejected(
            "the task wrote more than "
                + Outcome.VALUES_BYTES_MAX
                + " bytes of outputs: write large data to a file, and output the file's name");
      }
      List<String> all =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(file))
              .toString()
              .lines()
              .toList();
      List<String> lines = all.stream().filter(line -> !isWarning(line)).toList();
      if (file.length > Outcome.SMALL_VALUES_BYTES_MAX && lines.size() > LARGE_LINES_MAX) {
        return rejected(
            "outputs of more than %d bytes can have at most %d lines: write a list as one line, such as NAME:=[1, 2]"
                .formatted(Outcome.SMALL_VALUES_BYTES_MAX, LARGE_LINES_MAX));
      }
      if (lines.stream()
              .filter(line -> line.startsWith(OutputPlan.RESERVED))
              .mapToLong(Bounds::bytes)
              .sum()
          > Outcome.SMALL_VALUES_BYTES_MAX) {
        return rejected(
            "its events, dataset updates and variables exceed %d bytes: send fewer in one task"
                .formatted(Outcome.SMALL_VALUES_BYTES_MAX));
      }
      Outcome read = read(outcome, lines, secrets);
      return ErrorCode.TASK_OUTPUTS_INVALID.isCodeOf(read.message())
          ? read
          : withWarnings(read, all, secrets);
    } catch (CharacterCodingException e) {
      return rejected("they are not valid UTF-8");
    } catch (IllegalArgumentException e) {
      return rejected(String.valueOf(e.getMessage()));
    }
  }

  private static boolean isWarning(String line) {
    return line.startsWith(Warning.OUTPUT + "=") || line.startsWith(Warning.OUTPUT + ":=");
  }

  /** A task's own last warning is also an output, because older jobs may use that name for one. */
  private static Outcome withWarnings(Outcome outcome, List<String> lines, List<String> secrets) {
    Outcome warned = outcome;
    for (String line : lines.stream().filter(ValuesReader::isWarning).toList()) {
      String text = line.substring(line.indexOf('=') + 1);
      TypedValue value =
          line.startsWith(Warning.OUTPUT + ":=") && JsonArray.isJson(text)
              ? TypedValue.ofJson(text)
              : TypedValue.untyped(text);
      String masked = Mask.hide(value.text(), secrets).replace('\0', ' ');
      if (secrets.stream().anyMatch(secret -> isIn(TypedValue.untyped(masked), secret))) {
        return rejected("a warning contains the value of a secret");
      }
      Warning warning = Warning.ofOutput(masked);
      if (warning.isCustom()) {
        warned =
            warned.with(warned.values().with(Warning.OUTPUT, new TypedValue(masked, value.type())));
      }
      warned = value.isNullOrEmpty() ? warned : warned.withWarning(warning);
    }
    return warned;
  }

  private static Outcome read(Outcome outcome, List<String> lines, List<String> secrets) {
    Map<String, String> values = new TreeMap<>();
    for (String line : lines) {
      int equals = line.indexOf('=');
      boolean json = line.startsWith(":=", equals - 1);
      String name = line.substring(0, Math.max(0, json ? equals - 1 : equals));
      String text = line.substring(equals + 1);
      if (line.isBlank()) {
        continue;
      }
      String masked = secrets.isEmpty() ? line : Mask.hide(line, secrets);
      if (name.equals("state")) {
        return rejected("\"state\" is reserved for the task's state: use another name");
      }
      if (!Bounds.isVariable(name) || line.indexOf('\0') >= 0) {
        return rejected("\"" + Bounds.cut(masked, 60) + "\" is not NAME=VALUE");
      }
      if (json && !JsonArray.isJson(text)) {
        return rejected("\"" + Bounds.cut(masked, 60) + "\" is not NAME:=JSON");
      }
      TypedValue value = json ? TypedValue.ofJson(text) : TypedValue.untyped(text);
      if (value.text().indexOf('\0') >= 0) {
        return rejected("a string contains a NUL character");
      }
      // Reject secrets: all viewers can read outputs, and masking would corrupt the value.
      if (!masked.equals(line)
          || secrets.stream().anyMatch(secret -> json && isIn(value, secret))) {
        return rejected(
            "the output \"%s\" contains the value of a secret. Give the secret to the later task instead, or use a variable if it is not secret"
                .formatted(Mask.hide(name, secrets)));
      }
      if (Announcements.isOutput(name)) {
        Announcements.put(values, name, value.isNullOrEmpty() ? "" : value.text(), secrets);
      } else if (json || values.containsKey(name)) {
        values = new TreeMap<>(Values.of(values).with(name, value).encoded());
      } else {
        // Set only the text: a SQL task may have written this output's type on an earlier line.
        values.put(name, text);
      }
    }
    return outcome.with(values);
  }

  /** Searches decoded JSON fields too, because escapes can hide a secret in the raw text. */
  private static boolean isIn(TypedValue value, String secret) {
    return !Mask.hide(value.text(), List.of(secret)).equals(value.text())
        || JsonArray.fields(value.text()).stream()
            .flatMap(fields -> fields.values().stream())
            .anyMatch(field -> isIn(TypedValue.ofJson(field), secret));
  }

  public static Outcome rejected(String why) {
    return Outcome.failed(ErrorCode.TASK_OUTPUTS_INVALID, "cannot read the task's outputs: " + why);
  }
}
