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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.eclipse.jgit.ignore.FastIgnoreRule;
import org.jspecify.annotations.Nullable;

/** Decides which files below a directory git ignores, without running git. */
final class GitIgnore {
  static final String GIT = ".git";

  private static final int FILE_BYTES_MAX = 1024 * 1024;

  private static final Pattern CLASS =
      Pattern.compile("(?<!\\\\)\\[[!^]?+]?+(?:\\[:\\w+:]|[^]])*+]");
  private static final Pattern RANGE = Pattern.compile("(\\w)-\\w");

  private final Path root;
  private final @Nullable Path top;
  private final List<FastIgnoreRule> overrides;
  private final Map<Path, List<FastIgnoreRule>> byDirectory = new HashMap<>();
  private final Map<Path, Boolean> decided = new HashMap<>();

  /**
   * Creates a matcher.
   *
   * @param root a real path; it is never ignored itself
   * @param top the highest directory whose rules apply; null if none do
   * @param overrides patterns relative to the root, which take precedence over all files
   */
  GitIgnore(Path root, @Nullable Path top, List<String> overrides) {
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
    Optional<FastIgnoreRule> match = lastMatch(overrides, root.relativize(path), isDirectory);
    for (Path above = path.getParent();
        match.isEmpty() && above != null && top != null && above.startsWith(top);
        above = above.getParent()) {
      match = lastMatch(patternsIn(above), above.relativize(path), isDirectory);
    }
    return match.filter(FastIgnoreRule::getResult).isPresent();
  }

  private static Optional<FastIgnoreRule> lastMatch(
      List<FastIgnoreRule> patterns, Path path, boolean isDirectory) {
    String name = asBytes(path.toString());
    return patterns.reversed().stream()
        .filter(each -> each.isMatch(name, isDirectory, true))
        .findFirst();
  }

  private List<FastIgnoreRule> patternsIn(Path directory) throws IOException {
    List<FastIgnoreRule> patterns = byDirectory.get(directory);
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

  private static List<FastIgnoreRule> parse(Stream<String> lines) {
    return lines.map(GitIgnore::asBytes).map(GitIgnore::rule).toList();
  }

  /** Rewrites character classes that JGit mishandles: it splits [^/] and rejects [c-a]. */
  private static FastIgnoreRule rule(String line) {
    String adapted =
        CLASS
            .matcher(line)
            .replaceAll(
                each ->
                    Matcher.quoteReplacement(
                        RANGE
                            .matcher(each.group())
                            .replaceAll(
                                range ->
                                    range.group().charAt(0) > range.group().charAt(2) ? "$1" : "$0")
                            .replace('/', '\0')));
    // In git, a pattern that contains a slash matches only relative to its .gitignore. If a slash
    // was replaced above, add a leading one to keep that meaning.
    return new FastIgnoreRule(
        adapted.indexOf('\0') < 0 || line.startsWith("#")
            ? adapted
            : adapted.replaceFirst("^(!?)/?", "$1/"));
  }

  /**
   * Maps each UTF-8 byte to a character, because git matches bytes. Non-ASCII bytes become
   * private-use characters, which no named character class matches.
   */
  private static String asBytes(String text) {
    StringBuilder bytes = new StringBuilder();
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      bytes.append((char) (each < 0 ? 0xE100 + each : each));
    }
    return bytes.toString();
  }
}
