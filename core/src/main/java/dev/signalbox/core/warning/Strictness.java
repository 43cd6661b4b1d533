package dev.signalbox.core.warning;

import dev.signalbox.core.error.ErrorCode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which warnings fail a task.
 *
 * @param words empty if none does; otherwise {@code true}, followed by the accepted codes
 */
public record Strictness(List<String> words) {
  public static final Strictness NONE = new Strictness(List.of());

  /** Passes the words to a task, separated by commas. */
  public static final String VARIABLE = "SIGNALBOX_STRICT";

  /** These follow from a person's request, or come when the work has succeeded. */
  private static final List<String> NEVER_FAIL =
      Stream.of(
              WarningCode.COPY_CLEANUP,
              WarningCode.DATASET_NOT_READY,
              WarningCode.REPLICA_STALE_MODELS,
              WarningCode.RETRY_OTHER_PLAN,
              WarningCode.RETRY_REPEATED_WORK,
              WarningCode.RETRY_STALE_RESULT,
              WarningCode.RETRY_TASK_STATE,
              WarningCode.RETRY_UNRELEASED,
              WarningCode.RUN_LATE_INPUT,
              WarningCode.RUN_REQUESTS)
          .map(WarningCode::id)
          .toList();

  public Strictness {
    words = List.copyOf(words);
  }

  public static Strictness accepting(List<String> codes) {
    return new Strictness(Stream.concat(Stream.of("true"), codes.stream()).distinct().toList());
  }

  public static Strictness in(Map<String, String> variables) {
    String text = variables.getOrDefault(VARIABLE, "");
    return text.isEmpty() ? NONE : new Strictness(List.of(text.split(",", -1)));
  }

  public boolean isNone() {
    return words.isEmpty();
  }

  public List<String> accepted() {
    return words.stream().skip(1).toList();
  }

  /** Strict if either is, and accepting what either accepts. */
  public Strictness with(Strictness other) {
    return new Strictness(Stream.concat(words.stream(), other.words.stream()).distinct().toList());
  }

  /** The first warning that fails the task. */
  public Optional<Warning> violation(Collection<Warning> warnings) {
    return warnings.stream()
        .filter(
            each ->
                !isNone() && !accepted().contains(each.code()) && !NEVER_FAIL.contains(each.code()))
        .findFirst();
  }

  public static String error(Warning warning) {
    return ErrorCode.TASK_WARNING.message(
        "the job is strict, and its \"accept\" does not list the warning %s: %s"
            .formatted(warning.code(), warning.text().replaceFirst("\\.$", "")));
  }

  @Override
  public String toString() {
    return String.join(",", words);
  }
}
