package dev.signalbox.core.expression;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskSpec;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** References to secrets, which are allowed in a task's environment and an extension's settings. */
public final class SecretReferences {
  private static final String NAME = "([A-Za-z0-9_][A-Za-z0-9_.-]*)";
  private static final Pattern SECRET = Pattern.compile("\\$\\{secrets\\." + NAME + "}");

  /** Matches a reference to a secret file. It must be an environment variable's entire value. */
  private static final Pattern FILE = Pattern.compile("\\$\\{secret-files\\." + NAME + "}");

  private SecretReferences() {}

  public static String to(String name) {
    return "${secrets." + name + "}";
  }

  public static String toFile(String name) {
    return "${secret-files." + name + "}";
  }

  /** The secrets that the task refers to, without the namespace. */
  public static Set<String> names(TaskSpec task) {
    Set<String> names = new TreeSet<>(files(task).values());
    task.env().values().forEach(value -> namesIn(value).forEach(names::add));
    if (task.action() instanceof Action.Extension own) {
      own.texts().forEach(value -> namesIn(value).forEach(names::add));
    }
    return names;
  }

  /** The secrets that the task gets as files, by environment variable. */
  public static Map<String, String> files(TaskSpec task) {
    Map<String, String> names = new TreeMap<>();
    task.env()
        .forEach(
            (variable, value) -> {
              Matcher file = FILE.matcher(value);
              if (file.matches()) {
                names.put(variable, file.group(1));
              }
            });
    return names;
  }

  /** Whether the task names a secret where other users of the machine could read it. */
  public static boolean areExposed(TaskSpec task) {
    // Other OS users can read a process's command line. The targets of copy tasks and the settings
    // of extension tasks never appear there, so secrets in them are not exposed.
    boolean hidden =
        task.action() instanceof Action.Extension
            || task.action() instanceof Action.Copy
            || task.action() instanceof Action.Loop;
    return namesIn(task.workdir()).findAny().isPresent()
        || (!hidden
            && task.action().texts().stream()
                .flatMap(SecretReferences::namesIn)
                .findAny()
                .isPresent());
  }

  /** The secret's name, if the text is exactly one reference to its value. */
  static Optional<String> nameIn(String reference) {
    return Optional.of(SECRET.matcher(reference))
        .filter(Matcher::matches)
        .map(found -> found.group(1));
  }

  private static Stream<String> namesIn(String text) {
    return text.contains("${secrets.")
        ? SECRET.matcher(text).results().map(found -> found.group(1))
        : Stream.empty();
  }
}
