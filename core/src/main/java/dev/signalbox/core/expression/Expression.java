package dev.signalbox.core.expression;

import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of a reference's braces, such as {@code params.day:-2026-01-01 | add 1d}.
 *
 * @param path a value's name, followed by any fields. Each follows a dot, so {@code each["a.b"]}
 *     has its field as a JSON string in which the dot is escaped
 * @param fallback replaces a missing, null or empty value; null if the value is required
 */
public record Expression(String path, @Nullable String fallback, List<Filter> filters) {
  private static final int CHARS_MAX = 1_000;

  /** Matches a candidate reference. Group 1 is the text between the braces. */
  public static final Pattern BRACES = Pattern.compile("\\$\\{([^{}]{1," + CHARS_MAX + "}+)}");

  /** Matches references to the run's metadata. */
  public static final String OF_RUN =
      "run\\.(?:id|kind|trigger|date|time|latest|updates_omitted|updates|job|url|errors|failed|state|logical_time|logical_start)";

  private static final List<String> OF_REPORT =
      List.of(
          "run.job",
          "run.url",
          "run.errors",
          "run.failed",
          "run.state",
          "run.logical_time",
          "run.logical_start");

  /** Matches a field in quotes, such as {@code ["First Name"]}. */
  static final String QUOTED = "\\[(?:\"[^\"\\\\\\p{Cntrl}]+\"|'[^'\"\\\\\\p{Cntrl}]+')]";

  private static final Pattern QUOTED_PATTERN = Pattern.compile(QUOTED);
  private static final String FIELDS = "(?:\\.[\\w.-]*\\w)?";
  private static final String DOT = "\\" + "u002e";

  private static final Pattern HEAD =
      Pattern.compile(
          "((?:(?:params|vars|self|state)\\.[A-Za-z_]\\w*|tasks\\.[\\w-]+\\.[\\w-]+|each|run\\.updates)"
              + "%s(?:%s%1$s)*|".formatted(FIELDS, QUOTED)
              + OF_RUN
              + ")(?::-(.*?))? *");

  /** The pattern of names that tasks without {@link TaskOption#EXPRESSIONS} can refer to. */
  static final String PLAIN =
      "(?:(?:params|vars)|tasks\\.[A-Za-z0-9_][A-Za-z0-9_.-]*)\\." + ValueNames.WORD;

  private static final Pattern PLAIN_PATTERN = Pattern.compile(PLAIN);

  public Expression {
    filters = List.copyOf(filters);
  }

  public static Optional<Expression> parse(String text) {
    if (text.length() > CHARS_MAX) {
      return Optional.empty();
    }
    String[] parts = text.split("\\|", -1);
    Matcher head = HEAD.matcher(parts[0]);
    List<Filter> filters =
        Stream.of(parts).skip(1).flatMap(part -> Filter.parse(part).stream()).toList();
    return head.matches() && filters.size() == parts.length - 1
        ? Optional.of(new Expression(dotted(head.group(1)), head.group(2), filters))
        : Optional.empty();
  }

  private static String dotted(String written) {
    return QUOTED_PATTERN
        .matcher(written)
        .replaceAll(
            field -> {
              String name = written.substring(field.start() + 2, field.end() - 2);
              return Matcher.quoteReplacement(".\"" + name.replace(".", DOT) + "\"");
            });
  }

  /** The path as a user writes it. */
  public String written() {
    return path.replaceAll("\\.(\"[^\"]*\")", "[$1]").replace(DOT, ".");
  }

  public boolean hasQuotedField() {
    return path.contains("\"");
  }

  /** Parses an expression. Empty if it is not applicable in this task, and so is literal text. */
  public static Optional<Expression> parse(String text, TaskSpec task) {
    return parse(text)
        .filter(found -> !found.hasQuotedField() || task.get(TaskOption.STRICT_REFERENCES))
        .filter(
            found ->
                switch (found.root()) {
                  case "each" -> !task.fanOut().isNone() || !task.get(TaskOption.ITEM).isEmpty();
                  case "state" ->
                      task.get(TaskOption.STATE).containsKey(found.path.split("\\.", -1)[1]);
                  // "self" needs a default, because the first attempt has no earlier outputs to
                  // read.
                  case "self" -> found.fallback != null;
                  default ->
                      !found.needsStrictReferences() || task.get(TaskOption.STRICT_REFERENCES);
                });
  }

  /** Parses a simple reference, which has no field access, default or filter. */
  public static Optional<Expression> plain(String text) {
    return PLAIN_PATTERN.matcher(text).matches()
        ? Optional.of(new Expression(text, null, List.of()))
        : Optional.empty();
  }

  /** The first part of the path, such as {@code params}. */
  public String root() {
    return upToDot(0);
  }

  /** Whether this is literal text in a task without {@link TaskOption#STRICT_REFERENCES}. */
  public boolean needsStrictReferences() {
    return OF_REPORT.contains(path) || hasQuotedField() || filters.contains(new Filter("list", ""));
  }

  public boolean isPlain() {
    return fallback == null
        && filters.isEmpty()
        && (path.equals("each") || plain(path).isPresent());
  }

  /** The task whose output this expression reads. The longest matching task name wins. */
  public Optional<String> source(Predicate<String> isTask) {
    int start = "tasks.".length();
    for (int end = path.lastIndexOf('.');
        end > start && ValueNames.isOutput(path);
        end = path.lastIndexOf('.', end - 1)) {
      if (isTask.test(path.substring(start, end))) {
        return Optional.of(path.substring(start, end));
      }
    }
    return Optional.empty();
  }

  /**
   * The path without any JSON field access. Task names can contain dots, so {@code sources} must
   * list the tasks whose outputs are read.
   */
  public String name(List<String> sources) {
    return switch (root()) {
      case "each" -> "each";
      case "tasks" ->
          source(sources::contains)
              .map(task -> upToDot("tasks.".length() + task.length() + 1))
              .orElse(path);
      default -> upToDot(root().length() + 1);
    };
  }

  /** Whether the expression needs only the length of a whole value. */
  public boolean counts(List<String> sources) {
    return path.equals(name(sources)) && filters.equals(List.of(new Filter("length", "")));
  }

  private String upToDot(int from) {
    int dot = path.indexOf('.', from);
    return dot < 0 ? path : path.substring(0, dot);
  }
}
