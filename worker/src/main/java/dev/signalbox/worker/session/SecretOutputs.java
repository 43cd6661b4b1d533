package dev.signalbox.worker.session;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.ResultFiles;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.worker.engine.process.ValuesReader;
import dev.signalbox.worker.output.HeldLog;
import dev.signalbox.worker.output.Mask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the values of an attempt's {@code secret-outputs} out of its log, message and other
 * outputs.
 */
record SecretOutputs(WorkerPort.Held attempt, WorkerContext.OutputFiles files) {
  private static final Logger LOG = LoggerFactory.getLogger(SecretOutputs.class);

  /** A shorter field of a secret object, such as a user's name, would match ordinary text. */
  private static final int FIELD_CHARS_MIN = 8;

  static Optional<SecretOutputs> of(WorkerPort.Held attempt, WorkerContext.OutputFiles files) {
    return Optional.of(new SecretOutputs(attempt, files)).filter(_ -> !names(attempt).isEmpty());
  }

  static List<String> names(WorkerPort.Held attempt) {
    return attempt.run().taskSpec(attempt.task()).get(TaskOption.SECRET_OUTPUTS);
  }

  /** The value's text, and the texts in its fields. */
  static Stream<String> formsOf(TypedValue value) {
    Stream<String> fields =
        JsonArray.fields(value.text()).stream()
            .flatMap(all -> all.values().stream())
            .map(TypedValue::ofJson)
            .filter(field -> field.isStructure() || field.type() == ValueType.TEXT)
            .flatMap(SecretOutputs::formsOf)
            .filter(text -> text.length() >= FIELD_CHARS_MIN);
    return Stream.concat(Stream.of(value.text()), fields);
  }

  private List<String> valuesIn(Outcome outcome) {
    return names(attempt).stream()
        .flatMap(name -> outcome.values().find(name).stream())
        .flatMap(SecretOutputs::formsOf)
        .toList();
  }

  /** Makes the attempt's log readable, and returns its length. */
  long releaseLog(Outcome outcome) {
    try {
      return HeldLog.release(output(), valuesIn(outcome));
    } catch (IOException | RuntimeException e) {
      LOG.warn("event=output-not-released attempt={} reason=\"{}\"", attempt.key(), e.toString());
      return 0;
    }
  }

  void forget() {
    try {
      Files.deleteIfExists(HeldLog.of(output()));
    } catch (IOException e) {
      LOG.warn("event=output-not-deleted attempt={} reason=\"{}\"", attempt.key(), e.toString());
    }
  }

  private Path output() throws IOException {
    return files.file(attempt.key(), attempt.task());
  }

  /** Marks the outputs for the server to encrypt. */
  Outcome protect(Outcome outcome) {
    List<String> secrets = valuesIn(outcome);
    Outcome masked =
        outcome
            .withMessage(Mask.hideInMessage(withoutLine(outcome.message()), secrets))
            .withWarnings(
                outcome.warnings().stream()
                    .map(each -> each.withText(Mask.hide(each.text(), secrets)))
                    .toList());
    Optional<String> problem = problem(outcome, secrets);
    if (problem.isPresent()) {
      return outcome.state() == AttemptState.SUCCEEDED
          ? ValuesReader.rejected(problem.get())
          : masked.with(Values.NONE);
    }
    String namespace = attempt.secrets().namespace();
    Values.Builder outputs = outcome.values().edit();
    for (String name : names(attempt)) {
      outcome
          .values()
          .find(name)
          .ifPresent(
              value ->
                  outputs.put(
                      name,
                      new TypedValue(
                          SecretOutput.Pending.of(namespace, value).text(), ValueType.TEXT)));
    }
    for (String name : names(attempt)) {
      int bytes = Bounds.bytes(outcome.values().text(name).orElse(""));
      if (bytes > 0 && bytes < Bounds.MASKED_BYTES_MIN) {
        masked =
            masked.withWarning(
                WarningCode.SECRET_SHORT.of(
                    "the output \"" + name + "\" is too short to be masked"));
      }
    }
    return masked.with(outputs.build());
  }

  /** The message about an invalid line of outputs quotes it, and it may be part of a secret. */
  private static String withoutLine(String message) {
    return ErrorCode.TASK_OUTPUTS_INVALID.isCodeOf(message)
        ? message.replaceFirst(
            "(?s)\".*\" (is not NAME:?=\\w+)$", "a line $1; write several lines as NAME:=JSON")
        : message;
  }

  /** A missing output may be a misspelled name, so the others are not stored either. */
  private Optional<String> problem(Outcome outcome, List<String> secrets) {
    for (String name : names(attempt)) {
      String text = outcome.values().text(name).orElse(null);
      if (text == null) {
        return Optional.of(
            "\"secret-outputs\" names \"%s\", but the task has not written it".formatted(name));
      }
      if (isWrapped(text, outcome.values())) {
        return Optional.of(
            "the secret output \"%s\" continues on another line; encode it with base64 -w0"
                .formatted(name));
      }
      if (Bounds.bytes(text) > SecretOutput.BYTES_MAX || !ResultFiles.in(text).isEmpty()) {
        return Optional.of(
            "the secret output \"%s\" is a table, or has more than %d bytes"
                .formatted(name, SecretOutput.BYTES_MAX));
      }
    }
    return outcome.values().texts().entrySet().stream()
        .filter(each -> !names(attempt).contains(each.getKey()))
        .filter(each -> !Mask.hide(each.getValue(), secrets).equals(each.getValue()))
        .findFirst()
        .map(
            each ->
                "the output \"%s\" contains a secret output; add it to \"secret-outputs\""
                    .formatted(each.getKey()));
  }

  /** The padding of wrapped Base64 makes its last line look like an output. */
  private static boolean isWrapped(String text, Values all) {
    return text.matches("[A-Za-z0-9+/]{64}|[A-Za-z0-9+/]{76}")
        && all.texts().entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .anyMatch(line -> line.length() % 4 == 0 && line.matches("[A-Za-z0-9]+==?"));
  }
}
