package dev.signalbox.checks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The text files of a working tree by their path below its root, without what builds leave behind.
 */
record Repository(Map<String, String> files) {
  private static final Set<String> SKIPPED =
      Set.of("target", ".git", ".idea", ".vscode", "node_modules", "__pycache__", ".venv");
  private static final Set<String> TEXT =
      Set.of(
          "java",
          "sh",
          "md",
          "xml",
          "yaml",
          "yml",
          "proto",
          "py",
          "sql",
          "properties",
          "html",
          "js",
          "css");
  private static final Set<String> SCRIPTS = Set.of("dev", "mvnw", "signalbox", "run");

  Repository {
    files = new TreeMap<>(files);
  }

  static Repository here() {
    return read(root());
  }

  /** Finds the repository root: the nearest enclosing directory that has mvnw. */
  static Path root() {
    Path start = Path.of("").toAbsolutePath();
    return Stream.iterate(start, Objects::nonNull, Path::getParent)
        .filter(folder -> Files.exists(folder.resolve("mvnw")))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no mvnw in or above " + start));
  }

  static Repository read(Path root) {
    Map<String, String> files = new TreeMap<>();
    try {
      for (Path file : textFiles(root)) {
        files.put(root.relativize(file).toString(), Files.readString(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Repository(files);
  }

  /** Does not enter build directories: other tests change them at the same time. */
  private static List<Path> textFiles(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(directory)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && !SKIPPED.contains(name)) {
          found.addAll(textFiles(entry));
        } else if (Files.isRegularFile(entry) && isText(name)) {
          found.add(entry);
        }
      }
    }
    return found;
  }

  private static boolean isText(String name) {
    return TEXT.contains(name.substring(name.lastIndexOf('.') + 1)) || SCRIPTS.contains(name);
  }
}
