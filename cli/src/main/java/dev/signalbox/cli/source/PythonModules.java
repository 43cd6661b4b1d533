package dev.signalbox.cli.source;

import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.core.error.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides which Python files a directory search imports to find jobs. */
final class PythonModules {
  private static final int SOURCE_BYTES_MAX = 1 << 20;
  private static final Pattern SETTING =
      Pattern.compile(
          "(?m)^\\[tool\\.signalbox\\].*\\R(?:(?!\\[).*\\R)*? *jobs *=\\s*(\\[[^\\]]*\\])?");
  private static final Pattern QUOTED = Pattern.compile("[\"']([^\"']*)[\"']");

  // The rest is for projects that do not name their modules.
  private static final Pattern DEFINES_JOBS =
      Pattern.compile(
          "(?m)^(from signalbox import (\\([^)]*|.*)(\\b(job|flow)\\b|\\*)|\\s*@signalbox\\.(job|flow)\\b|# signalbox: jobs|import signalbox as \\w)");
  private static final Pattern IN_FUNCTION =
      Pattern.compile("(?m)^ +(@|.*= *|return )(\\w+\\.)?(job|flow)\\b[(\\s]");
  private static final Pattern IMPORT =
      Pattern.compile("(?m)^(?:import ([\\w.]+)|from \\.?([\\w.]*) import \\(?\\s*(\\w+))");

  private PythonModules() {}

  /** Whether the file is imported. One that its project does not name is only checked. */
  static boolean isImported(Path file) throws IOException {
    return !isTest(file)
        && (isNamed(file) || mentionsJobs(file) || importsFactory(file, new HashSet<>()));
  }

  private static boolean isTest(Path file) {
    return String.valueOf(file.getFileName()).matches("test_.*|.*_test\\.py|conftest\\.py");
  }

  private static Optional<Path> projectOf(Path file) {
    return PythonJobs.projectOf(Objects.requireNonNull(file.getParent()));
  }

  private static boolean isNamed(Path file) throws IOException {
    Path project = projectOf(file).orElse(null);
    return project != null && named(project).stream().anyMatch(file::startsWith);
  }

  /** The files and directories of the modules in {@code jobs}; empty without that setting. */
  static List<Path> named(Path project) throws IOException {
    Path settings = project.resolve("pyproject.toml");
    Matcher found =
        SETTING.matcher(Files.isRegularFile(settings) ? text(settings).replaceAll("#.*", "") : "");
    if (!found.find()) {
      return List.of();
    }
    List<Path> named = new ArrayList<>();
    for (MatchResult name : QUOTED.matcher(String.valueOf(found.group(1))).results().toList()) {
      named.add(
          resolve(name.group(1), List.of(project, project.resolve("src")))
              .orElseThrow(
                  () ->
                      invalid(
                          settings,
                          "names the module " + name.group() + ", which does not exist")));
    }
    if (named.isEmpty()) {
      throw invalid(settings, "needs a list of modules, as in jobs = [\"jobs\"]");
    }
    return named;
  }

  private static CliException invalid(Path settings, String problem) {
    return CliException.usage(ErrorCode.JOB_PYTHON, "\"jobs\" in " + settings + " " + problem);
  }

  private static Optional<Path> resolve(String module, List<Path> roots) {
    String path = module.replace('.', '/');
    return roots.stream()
        .filter(_ -> module.matches("[\\w-]+(\\.[\\w-]+)*"))
        .flatMap(root -> Stream.of(root.resolve(path + ".py"), root.resolve(path)))
        .filter(
            each -> each.toString().endsWith(".py") ? Files.exists(each) : Files.isDirectory(each))
        .findFirst();
  }

  private static boolean mentionsJobs(Path file) throws IOException {
    String text = text(file);
    boolean decorates = text.contains(".job") || text.contains(".flow");
    return DEFINES_JOBS
        .matcher(text)
        .results()
        .anyMatch(found -> !found.group().startsWith("import") || decorates);
  }

  /** Whether the file imports a function of its project that creates jobs. */
  private static boolean importsFactory(Path file, Set<Path> seen) throws IOException {
    Path directory = Objects.requireNonNull(file.getParent());
    Path project =
        projectOf(file).orElse(Objects.requireNonNullElse(directory.getParent(), directory));
    List<Path> imported =
        IMPORT
            .matcher(text(file))
            .results()
            .flatMap(
                each ->
                    each.group(1) != null
                        ? Stream.of(each.group(1))
                        : Stream.of(
                            each.group(2),
                            (each.group(2) + "." + each.group(3)).replaceFirst("^\\.", "")))
            .flatMap(
                name -> resolve(name, List.of(directory, project, project.resolve("src"))).stream())
            .map(path -> Files.isDirectory(path) ? path.resolve("__init__.py") : path)
            .filter(path -> Files.isRegularFile(path) && seen.add(path))
            .toList();
    for (Path module : imported) {
      if ((mentionsJobs(module) && IN_FUNCTION.matcher(text(module)).find())
          || importsFactory(module, seen)) {
        return true;
      }
    }
    return false;
  }

  private static String text(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(SOURCE_BYTES_MAX), StandardCharsets.UTF_8)
          .replace("\ufeff", "");
    }
  }
}
