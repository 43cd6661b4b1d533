package dev.signalbox.cli.paths;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PathPattern;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.TaskTexts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reports what a job would miss on a server that does not see this machine's files. */
public final class LocalPaths {
  private static final int WARNINGS_MAX = 10;

  private final Path directory;
  private final Optional<Path> home;
  private final Set<String> assets;
  private final boolean hasJobFile;
  private boolean isProject;
  private boolean runsHere;

  private List<PathPattern> artifacts = List.of();

  /** The warnings by path, so that each path is reported once. */
  private final Map<String, String> warnings = new LinkedHashMap<>();

  /**
   * Creates a checker.
   *
   * @param directory the base of the job's relative paths
   * @param assets the files that are sent, by path
   * @param hasJobFile whether warnings suggest job file keys instead of command-line options
   */
  public LocalPaths(Path directory, Optional<Path> home, Set<String> assets, boolean hasJobFile) {
    this.directory = directory;
    this.home = home;
    this.assets = assets;
    this.hasJobFile = hasJobFile;
  }

  /**
   * Marks the job as a project, which sends a whole directory and always runs in a copy of it.
   * Absolute paths stay valid if it runs on this machine.
   */
  public void setProject(boolean onThisMachine) {
    isProject = true;
    runsHere = onThisMachine;
  }

  /** Marks the job as running on this machine, but in directories of its own. */
  public void setRunsHere() {
    runsHere = true;
  }

  /** The existing files below the directory that a SQL program reads. */
  public static List<String> readBy(TaskSpec task, Path directory) {
    List<String> files = new ArrayList<>();
    for (String path : FileUse.of(task).reads()) {
      if (PathPattern.isValid(path)) {
        files.addAll(matches(PathPattern.of(path), directory));
      }
    }
    return files.stream().filter(name -> !name.endsWith(Assets.TEMPLATE)).distinct().toList();
  }

  private static List<String> matches(PathPattern pattern, Path directory) {
    boolean literal = pattern.root().equals(pattern.toString());
    int depth =
        pattern.names().contains("**")
            ? Integer.MAX_VALUE
            : pattern.names().size() - PathPattern.of(pattern.root()).names().size();
    try (Stream<Path> all =
        Files.walk(directory.resolve(pattern.root()), depth, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(Files::isRegularFile)
          .map(file -> directory.relativize(file).toString())
          .filter(name -> literal || pattern.matches(name))
          .limit(Blob.FILES_MAX + 1L)
          .toList();
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      // Ignored: the database reports the unreadable file when the program runs.
      return List.of();
    }
  }

  /** Warns of files that the job may not find, guessed from its text. The list is capped. */
  public List<String> warnings(JobSpec job) {
    List<TaskSpec> tasks = job.allTasks();
    Map<String, TaskSpec> writers = new HashMap<>();
    List<FileUse> uses = tasks.stream().map(FileUse::of).toList();
    artifacts = tasks.stream().flatMap(LocalPaths::artifacts).distinct().toList();
    for (int i = 0; i < uses.size(); i++) {
      TaskSpec task = tasks.get(i);
      uses.get(i).writes().forEach(path -> writers.putIfAbsent(path, task));
    }
    for (int i = 0; i < uses.size(); i++) {
      TaskSpec task = tasks.get(i);
      checkSettings(task, uses.get(i));
      boolean seesImage = !task.container().isNone() && task.files().workspace().isEmpty();
      for (String path : seesImage ? Set.<String>of() : uses.get(i).reads()) {
        if (path.startsWith("/") || !isPassedOn(path)) {
          check(task, path, writer(writers, path));
        }
      }
    }
    job.params().values().stream()
        .flatMap(value -> FileUse.words(value).stream())
        .filter(path -> !isAsset(path))
        .forEach(path -> check(tasks.getFirst(), path, Optional.empty()));
    List<String> first = new ArrayList<>(warnings.values().stream().limit(WARNINGS_MAX).toList());
    if (warnings.size() > WARNINGS_MAX) {
      first.add("and " + (warnings.size() - WARNINGS_MAX) + " more paths");
    }
    return first;
  }

  private boolean isPassedOn(String path) {
    return artifacts.stream().anyMatch(each -> overlap(each, path));
  }

  private static boolean overlap(PathPattern artifact, String path) {
    PathPattern read = PathPattern.of(path);
    return artifact.matches(path)
        || read.matches(artifact.toString())
        || (!read.root().isEmpty()
            && !read.root().equals(path)
            && artifact.mayMatchBelow(read.root()));
  }

  /** Finds the task that writes the path or one of its parent directories. */
  private static Optional<TaskSpec> writer(Map<String, TaskSpec> writers, String path) {
    for (String above = path; ; above = above.substring(0, above.lastIndexOf('/'))) {
      TaskSpec writer = writers.getOrDefault(above, writers.get(above + "/"));
      if (writer != null || above.lastIndexOf('/') <= 0) {
        return Optional.ofNullable(writer);
      }
    }
  }

  private static Stream<PathPattern> artifacts(TaskSpec task) {
    return task.files().artifacts().stream()
        .map(pattern -> PathPattern.of(pattern.replaceAll("\\$\\{[^}]*}", "*")));
  }

  private void checkSettings(TaskSpec task, FileUse use) {
    Stream.concat(
            Stream.of(task.container().isNone() ? task.workdir() : ""),
            task.container().mounts().stream().map(mount -> mount.split(":", 2)[0]))
        .filter(path -> path.startsWith("/"))
        .forEach(path -> checkAbsolute(task, path));
    if (task.action() instanceof Action.Database && task.workdir().isEmpty()) {
      Stream.concat(
              Datasource.all(task)
                  .filter(Datasource::isFile)
                  .map(url -> Datasource.path(url).replaceFirst("\\?.*", "")),
              use.databases().stream())
          .filter(path -> !path.startsWith("/") && !path.contains(":"))
          .filter(path -> !isAsset(path) && !isPassedOn(path))
          .forEach(
              path ->
                  warn(
                      task,
                      path,
                      "is a database in a directory that is deleted after each attempt; use an"
                          + " absolute path on the server, or send a copy as an asset"));
      use.writes().stream()
          .filter(path -> !hasJobFile && PathPattern.isValid(path) && !path.contains(":"))
          .filter(path -> artifacts(task).noneMatch(each -> each.matches(path)))
          .forEach(
              path ->
                  warn(task, path, "is deleted on the server; keep it with --artifact " + path));
    }
  }

  private void check(TaskSpec task, String path, Optional<TaskSpec> writer) {
    if (path.startsWith("~/") && home.isPresent()) {
      checkAbsolute(task, home.get() + path.substring(1));
    } else if (path.startsWith("/")) {
      checkAbsolute(task, path);
    } else if (!task.workdir().isEmpty()) {
      return;
    } else if (writer.isPresent() && !isAsset(path)) {
      // Do not warn if the writing task contains "=PATH". That suggests it sets a task output to
      // the path, which passes the file to later tasks.
      if (TaskTexts.of(writer.get()).noneMatch(text -> text.contains("=" + path))) {
        warn(
            task,
            path,
            "is written by task %s, possibly on another machine; give that task artifacts: [%s]"
                .formatted(writer.get().name(), path));
      }
    } else {
      checkRelative(task, path);
    }
  }

  private void checkRelative(TaskSpec task, String path) {
    Optional<Path> file = existing(directory.resolve(task.files().workspace()), path);
    if (file.isEmpty() || directory.startsWith(file.get())) {
      return;
    }
    String name = directory.relativize(file.get()).toString();
    if (!file.get().startsWith(directory)) {
      warn(
          task,
          path,
          "is on this machine only, and only files below " + directory + " can be assets");
    } else if (!isAsset(name) && isProject) {
      warn(task, path, "is not sent with the job; check \"paths\", \"exclude\" and .gitignore");
    } else if (!isAsset(name)) {
      String advice = hasJobFile ? "assets: [" + name + "]" : "--asset " + name;
      warn(
          task,
          path,
          (runsHere ? "is not in the task's own directory" : "is on this machine only")
              + "; send it with "
              + advice);
    } else if (task.files().workspace().isEmpty()) {
      warn(
          task,
          path,
          "is in $SIGNALBOX_ASSETS; add \"workdir: .\" for a copy in the task's directory");
    }
  }

  private boolean isAsset(String name) {
    PathPattern pattern = PathPattern.of(name);
    return assets.contains(name + Assets.TEMPLATE) || assets.stream().anyMatch(pattern::matches);
  }

  private void checkAbsolute(TaskSpec task, String path) {
    boolean personal =
        existing(directory, path)
            .filter(
                file ->
                    Stream.concat(Stream.of(directory), home.stream())
                        .anyMatch(own -> own.getNameCount() > 0 && file.startsWith(own)))
            .isPresent();
    if (personal && !runsHere && task.runsOn().isEmpty()) {
      warn(
          task,
          path,
          "is a path on this machine; use a relative path and assets, or runs-on for a worker that"
              + " has it");
    }
  }

  /** Resolves the path if it exists. For a glob, resolves the directory that it searches. */
  private static Optional<Path> existing(Path base, String path) {
    try {
      PathPattern pattern = PathPattern.of(path);
      Path from = path.startsWith("/") ? Path.of("/") : base;
      Path root = from.resolve(pattern.root()).normalize();
      if (pattern.root().isEmpty() && !path.startsWith("/") && !path.contains("**")) {
        return matches(pattern, from).stream().findFirst().map(from::resolve);
      }
      return Optional.of(root).filter(Files::exists);
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }

  private void warn(TaskSpec task, String path, String problem) {
    warnings.putIfAbsent(
        path, (hasJobFile ? "task " + task.name() + ": " : "") + path + " " + problem);
  }
}
