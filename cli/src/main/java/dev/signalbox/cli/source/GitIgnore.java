package dev.signalbox.cli.source;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which files below a directory git ignores, without running git. */
final class GitIgnore {
  static final String GIT = ".git";

  private static final int FILE_BYTES_MAX = 1024 * 1024;

  private final Path root;
  private final Path top;
  private final List<IgnorePattern> overrides;
  private final Map<Path, List<IgnorePattern>> byDirectory = new HashMap<>();
  private final Map<Path, Boolean> decided = new HashMap<>();

  /**
   * @param root a real path; it is never ignored itself
   * @param top the highest directory whose rules apply
   * @param overrides patterns relative to the root, which take precedence over all files
   */
  GitIgnore(Path root, Path top, List<String> overrides) {
    this.root = root;
    this.top = top;
    this.overrides = parse(overrides.stream());
  }

  /** Whether the path, relative to the root, or a directory on the way to it is ignored. */
  boolean ignores(String name) throws IOException {
    return ignores(root.resolve(name));
  }

  private boolean ignores(Path path) throws IOException {
    if (path.equals(root)) {
      return false;
    }
    Boolean ignored = decided.get(path);
    if (ignored == null) {
      ignored =
          path.endsWith(GIT) || ignores(Objects.requireNonNull(path.getParent())) || matches(path);
      decided.put(path, ignored);
    }
    return ignored;
  }

  private boolean matches(Path path) throws IOException {
    boolean isDirectory = Files.isDirectory(path);
    Optional<IgnorePattern> match = lastMatch(overrides, root.relativize(path), isDirectory);
    for (Path above = path.getParent();
        match.isEmpty() && above != null && above.startsWith(top);
        above = above.getParent()) {
      match = lastMatch(patternsIn(above), above.relativize(path), isDirectory);
    }
    return match.filter(pattern -> !pattern.isNegated()).isPresent();
  }

  private static Optional<IgnorePattern> lastMatch(
      List<IgnorePattern> patterns, Path path, boolean isDirectory) {
    List<List<Integer>> names = IgnorePattern.split(path.toString());
    return patterns.reversed().stream()
        .filter(each -> each.matches(names, isDirectory))
        .findFirst();
  }

  private List<IgnorePattern> patternsIn(Path directory) throws IOException {
    List<IgnorePattern> patterns = byDirectory.get(directory);
    if (patterns == null) {
      patterns =
          parse(
              Stream.concat(
                  lines(directory, GIT + "/info/exclude"), lines(directory, ".gitignore")));
      byDirectory.put(directory, patterns);
    }
    return patterns;
  }

  /** Like git, this does not follow a .gitignore that is a symbolic link. */
  private static Stream<String> lines(Path directory, String name) throws IOException {
    Path file = directory.resolve(name);
    if (!Files.isRegularFile(file)
        || !file.toRealPath().equals(directory.toRealPath().resolve(name))) {
      return Stream.empty();
    }
    if (!Files.isReadable(file) || Files.size(file) > FILE_BYTES_MAX) {
      throw new IOException(file + " must be readable and at most 1 MiB");
    }
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
        .replaceFirst("^\ufeff", "")
        .lines();
  }

  private static List<IgnorePattern> parse(Stream<String> lines) {
    return lines.map(IgnorePattern::parse).flatMap(Optional::stream).toList();
  }
}
