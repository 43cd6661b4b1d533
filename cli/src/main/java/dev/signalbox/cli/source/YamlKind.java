package dev.signalbox.cli.source;

import dev.signalbox.core.text.Nearest;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.keys.JobKeys;
import dev.signalbox.jobfile.keys.TaskKind;
import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.TextEncoding;
import dev.signalbox.jobfile.yaml.YamlDocument;
import dev.signalbox.jobfile.yaml.YamlNode;
import dev.signalbox.jobfile.yaml.YamlReader;
import dev.signalbox.spi.task.Setting;
import dev.signalbox.spi.task.TaskType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Whether a YAML file is meant as a job, judged by its keys. It need not be valid. */
enum YamlKind {
  JOB,
  /** Possibly a damaged job, such as an empty file. */
  UNCLEAR,
  OTHER;

  /** A valid job has at least one of these keys. */
  private static final List<String> JOB_KEYS =
      List.of("tasks", "script", "command", "sql", "python", "dbt", "wait-for", "fake", "schedule");

  /** Keys of dbt, Compose, Kubernetes, conda, MkDocs and CI files, which share keys with jobs. */
  private static final Set<String> FOREIGN_KEYS =
      Set.of(
          "config-version",
          "profile",
          "models",
          "sources",
          "seeds",
          "snapshots",
          "packages",
          "macros",
          "metrics",
          "exposures",
          "unit_tests",
          "services",
          "apiVersion",
          "channels",
          "dependencies",
          "site_name",
          "openapi");

  /** The built-in job file keys, plus names that users often write by mistake. */
  private static final List<String> SETTINGS =
      Stream.of(
              JobKeys.TABLE.names(),
              JobKeys.SINGLE_TASK.names(),
              List.of("run", "cmd", "shell", "bash", "query", "steps", "cron", "job"))
          .flatMap(List::stream)
          .filter(key -> !TaskKind.EXTENSION.actions().contains(key))
          .toList();

  private static final List<TaskType.Declaration> TASK_TYPES = TaskType.installed();

  /** A fast check that avoids parsing thousands of ordinary job files. */
  private static final Pattern OBVIOUS_JOB = Pattern.compile("(?m)^(tasks|script|command|sql):");

  private static final Pattern TOP_LEVEL_KEY = Pattern.compile("(?m)^[\"']?([\\w-]+)");

  static YamlKind of(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return of(
          new String(
              TextEncoding.toUtf8(in.readNBytes(JobFile.BYTES_MAX)), StandardCharsets.UTF_8));
    }
  }

  static YamlKind of(String text) {
    return OBVIOUS_JOB.matcher(text).find()
        ? JOB
        : closestToJob(YamlDocument.split(text).stream().map(each -> ofDocument(each.text())));
  }

  private static YamlKind closestToJob(Stream<YamlKind> kinds) {
    return kinds.min(Comparator.naturalOrder()).orElse(UNCLEAR);
  }

  private static YamlKind ofDocument(String text) {
    Optional<YamlNode> root =
        new YamlReader(new Problems()).read(text.getBytes(StandardCharsets.UTF_8));
    if (root.isEmpty()) {
      return ofKeys(TOP_LEVEL_KEY.matcher(text).results().map(key -> key.group(1)).toList())
          .orElse(UNCLEAR);
    }
    return root.get() instanceof YamlNode.Scalar
        ? UNCLEAR
        : closestToJob(root.get().items().stream().map(YamlKind::ofNode));
  }

  private static YamlKind ofNode(YamlNode node) {
    if (!(node instanceof YamlNode.Mapping map)) {
      return OTHER;
    }
    List<String> keys =
        map.entries().stream()
            .filter(entry -> !isDbtProfile(entry.value()))
            .map(entry -> entry.key().text())
            .toList();
    boolean resemblesJob =
        map.entries().isEmpty()
            || keys.stream().anyMatch(key -> resembles(key, SETTINGS))
            || TASK_TYPES.stream().anyMatch(type -> hasSettingOf(map, type))
            || hasTask(map, 3);
    // Detect tasks whose "tasks" line is missing. Their names, such as "models", may look like keys
    // of other tools.
    boolean hasLooseTask =
        entries(map)
            .flatMap(
                entry ->
                    entry.value() instanceof YamlNode.Mapping task
                        ? task.entries().stream()
                        : Stream.empty())
            .anyMatch(
                key ->
                    key.key().text().equals("needs")
                        || (JOB_KEYS.contains(key.key().text()) && !key.value().text().isEmpty()));
    return ofKeys(keys)
        .filter(kind -> kind == JOB || !hasLooseTask)
        .orElse((resemblesJob || hasLooseTask) ? UNCLEAR : OTHER);
  }

  private static Optional<YamlKind> ofKeys(List<String> keys) {
    if (keys.stream().anyMatch(key -> resembles(key, JOB_KEYS))) {
      return Optional.of(JOB);
    }
    boolean foreign =
        keys.stream().anyMatch(FOREIGN_KEYS::contains) || keys.containsAll(List.of("on", "jobs"));
    return foreign ? Optional.of(OTHER) : Optional.empty();
  }

  /** Goes by structure, because a profile can have any name, such as "dbt" or "default". */
  private static boolean isDbtProfile(YamlNode node) {
    return child(node, "outputs")
        .flatMap(YamlKind::entries)
        .anyMatch(target -> child(target.value(), "type").findAny().isPresent());
  }

  /** Finds tasks under a wrong key, such as "steps". */
  private static boolean hasTask(YamlNode node, int depth) {
    return depth > 0
        && entries(node)
            .filter(entry -> !isDbtProfile(entry.value()))
            .anyMatch(
                entry ->
                    JOB_KEYS.contains(entry.key().text()) || hasTask(entry.value(), depth - 1));
  }

  /**
   * Whether the YAML has a key named after the task type, with one of that type's settings under
   * it. The key alone does not indicate a job, because many tools use keys such as "http".
   */
  private static boolean hasSettingOf(YamlNode node, TaskType.Declaration type) {
    List<String> settings = type.settings().stream().map(Setting::name).toList();
    return child(node, type.name())
        .flatMap(YamlKind::entries)
        .anyMatch(entry -> resembles(entry.key().text(), settings));
  }

  private static Stream<YamlNode> child(YamlNode node, String key) {
    return entries(node).filter(entry -> entry.key().text().equals(key)).map(YamlNode.Entry::value);
  }

  private static Stream<YamlNode.Entry> entries(YamlNode node) {
    return node.items().stream()
        .flatMap(
            item -> item instanceof YamlNode.Mapping map ? map.entries().stream() : Stream.empty());
  }

  /**
   * Whether the key is at most one typo away from a known key. For a short known key, all its
   * letters must be present, so that "db" and "ssl" do not match "dbt" and "sql".
   */
  private static boolean resembles(String key, List<String> known) {
    String lower = key.toLowerCase(Locale.ROOT);
    return known.stream()
        .anyMatch(
            each ->
                Math.abs(lower.length() - each.length()) <= 1
                    && Nearest.distance(lower, each) <= 1
                    && (each.length() > 4
                        || each.chars().allMatch(letter -> lower.indexOf(letter) >= 0)));
  }
}
