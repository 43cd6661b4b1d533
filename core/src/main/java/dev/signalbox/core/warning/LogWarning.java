package dev.signalbox.core.warning;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the notes that have a {@link WarningCode#prefix}, which a file's name may precede. */
public final class LogWarning {
  private static final Pattern PREFIX = Pattern.compile("Warning \\[([a-z]+\\.[a-z-]+)]: ");

  private LogWarning() {}

  public static Optional<Warning> in(String note) {
    Matcher prefix = PREFIX.matcher(note);
    return prefix.find()
        ? WarningCode.find(prefix.group(1)).map(code -> code.of(prefix.replaceFirst("")))
        : Optional.empty();
  }

  /** The note as a log shows it. */
  public static String shown(String note) {
    return in(note).isPresent() ? PREFIX.matcher(note).replaceFirst("Warning: ") : note;
  }
}
