package dev.signalbox.cli.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of the file system that job files may read. */
final class SourceTree {
  static final SourceTree ANYWHERE = new SourceTree(null, null);

  private final @Nullable Path checkout;
  private final @Nullable CommitFiles commit;

  /** Confines reads to a directory. A commit selects the files instead of .gitignore. */
  SourceTree(@Nullable Path checkout, @Nullable CommitFiles commit) {
    this.checkout = checkout;
    this.commit = commit;
  }

  boolean isUncommitted(Path path) throws IOException {
    return commit != null && commit.isAdded(path);
  }

  /** Rejects a directory in which a search would miss job files. */
  void checkSearch(Path directory) throws IOException {
    if (commit != null) {
      commit.checkSearch(directory);
    }
  }

  /** Rejects a path that leads out of the checkout, or into .git, which may hold credentials. */
  void check(Path path) throws IOException {
    if (checkout == null) {
      return;
    }
    if (commit != null) {
      commit.check(path);
    }
    // Missing and forbidden paths get the same error, so that a job file cannot probe which files
    // exist outside the checkout.
    Path top = checkout.toRealPath();
    if (!Files.exists(path) || !path.toRealPath().startsWith(top) || isInGit(top, path)) {
      throw new IOException(
          checkout.relativize(path)
              + " does not exist in the repository, or links to a file outside it");
    }
  }

  /** Whether the file's real path, relative to the real path {@code from}, passes through .git. */
  static boolean isInGit(Path from, Path file) throws IOException {
    return ("/" + from.relativize(file.toRealPath()) + "/").contains("/" + GitIgnore.GIT + "/");
  }

  /**
   * Loads the .gitignore rules for {@code root}. Outside a repository, they apply from the common
   * ancestor of {@code root} and the job's directory.
   */
  GitIgnore ignoreRules(Path root, Path jobDirectory, List<String> overrides) throws IOException {
    Path real = root.toRealPath();
    Path job = jobDirectory.toRealPath();
    List<Path> above = new ArrayList<>();
    for (Path each = real; each != null; each = each.getParent()) {
      above.add(each);
    }
    Path top =
        checkout != null
            ? checkout.toRealPath()
            : Stream.concat(
                    above.stream().filter(each -> Files.exists(each.resolve(GitIgnore.GIT))),
                    above.stream().filter(job::startsWith))
                .findFirst()
                .orElse(real);
    return new GitIgnore(real, commit == null ? top : null, overrides);
  }
}
