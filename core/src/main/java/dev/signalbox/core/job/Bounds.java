package dev.signalbox.core.job;

import dev.signalbox.core.text.Spans;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Limits on user input. Each one is checked where the input enters the system. */
public final class Bounds {
  public static final int NAME_CHARS_MAX = 128;
  public static final int TASKS_MAX = 10_000;
  public static final int NEEDS_MAX = 10_000;

  /** The most tasks of a run, including those of its loops and nested jobs. */
  public static final int RUN_TASKS_MAX = 60_000;

  public static final int PARAMS_MAX = 200;
  public static final int ENV_MAX = 500;
  public static final int PATH_BYTES_MAX = 4_096;

  /** The maximum size of an argument, variable or parameter. Linux allows 128 KiB for each. */
  public static final int VALUE_BYTES_MAX = 64 * 1024;

  /** Shorter secrets are not masked in task output, because they would match ordinary text. */
  public static final int MASKED_BYTES_MIN = 8;

  public static final int ARGV_MAX = 1_000;

  /** The maximum number of labels that a worker has or a task requires. */
  public static final int LABELS_MAX = 32;

  public static final int PROGRAM_BYTES_MAX = 2 * 1024 * 1024;

  /**
   * The maximum size of a submission: all its texts, plus {@link #TEXT_BYTES} per text and {@link
   * #TASK_BYTES} per task. A log entry has room for the rest of the numeric fields, 65 bytes for a
   * task that sets them all.
   */
  public static final int SPEC_BYTES_MAX = 2 * 1024 * 1024 + 256 * 1024;

  /** The bytes counted for a text's length prefix. */
  public static final int TEXT_BYTES = 4;

  /** The bytes counted for a task's numeric fields. */
  public static final int TASK_BYTES = 40;

  public static final int REQUEST_ID_BYTES_MAX = 128;
  public static final int RETRIES_MAX = 100;
  public static final int MULTIPLIER_MAX = 1_000;
  public static final int MESSAGE_CHARS_MAX = 1_024;

  /**
   * The number of attempts per run that keep their full message. Later ones keep {@link
   * #BRIEF_CHARS_MAX} characters, so a run with 100,000 attempts stays within tens of megabytes. A
   * task's own message is always kept in full.
   */
  public static final int WHOLE_MESSAGES_MAX = 500;

  public static final int BRIEF_CHARS_MAX = 100;
  public static final int PRIORITY_MAX = 100;

  /** The highest limit on concurrent runs that a queue or job may set. */
  public static final int CONCURRENCY_MAX = 1_000_000;

  /** 365 days: the longest timeout, delay or grace period. */
  public static final long DURATION_MS_MAX = Spans.MS_MAX;

  /** The JSON Schema pattern for the names that {@link #isName} accepts. */
  public static final String NAME_PATTERN =
      "^[A-Za-z0-9_][A-Za-z0-9_.-]{0," + (NAME_CHARS_MAX - 1) + "}$";

  /** A name with an optional namespace before it. */
  public static final String FULL_NAME_PATTERN =
      "^(" + NAME_PATTERN.substring(1).replace("$", "/)?") + NAME_PATTERN.substring(1);

  /** The pattern for the names that {@link #isVariable} accepts. */
  public static final String VARIABLE_PATTERN =
      "^[A-Za-z_][A-Za-z0-9_]{0," + (NAME_CHARS_MAX - 1) + "}$";

  /** The pattern for the labels that {@link #isLabel} accepts. */
  public static final String LABEL_PATTERN =
      NAME_PATTERN.replace("$", "")
          + "(=[A-Za-z0-9_][A-Za-z0-9_.-]{0,"
          + (NAME_CHARS_MAX - 1)
          + "})?$";

  public static final String UMASK_PATTERN = "^0?[0-7]{1,3}$";

  private Bounds() {}

  /** Whether the text may name a task, or a job or queue within its namespace. */
  public static boolean isName(String text) {
    if (text.isEmpty() || text.length() > NAME_CHARS_MAX || !isWord(text.charAt(0))) {
      return false;
    }
    for (int i = 1; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!isWord(c) && c != '.' && c != '-') {
        return false;
      }
    }
    return true;
  }

  /** Whether the text may be a label of workers: a name, or two with {@code =} between them. */
  public static boolean isLabel(String text) {
    int equals = text.indexOf('=');
    return equals < 0
        ? isName(text)
        : isName(text.substring(0, equals)) && isName(text.substring(equals + 1));
  }

  /** Whether the text may name a parameter or an environment variable. */
  public static boolean isVariable(String text) {
    if (text.isEmpty() || text.length() > NAME_CHARS_MAX || Character.isDigit(text.charAt(0))) {
      return false;
    }
    return text.chars().allMatch(c -> isWord((char) c));
  }

  /** The text's length in UTF-8, the encoding used for storage and transfer. */
  public static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  /** Truncates a message to the length that the replicated state stores. */
  public static String message(String text) {
    return cut(text, MESSAGE_CHARS_MAX);
  }

  public static String cut(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    // Do not split a surrogate pair.
    int end = charsMax - 1;
    return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end) + "…";
  }

  public static String requireName(String what, String value) {
    if (!isName(value)) {
      throw new IllegalArgumentException(what + " is not a name");
    }
    return value;
  }

  public static String requireLength(String what, String value, int charsMax) {
    if (value.isEmpty() || value.length() > charsMax) {
      throw new IllegalArgumentException(what + " has " + value.length() + " characters");
    }
    return value;
  }

  /** Returns an unmodifiable sorted copy, or the shared empty map. */
  public static Map<String, String> copy(Map<String, String> map) {
    return map.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(map));
  }

  public static List<String> copy(List<String> list) {
    return List.copyOf(list);
  }

  private static boolean isWord(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  }
}
