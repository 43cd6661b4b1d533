package dev.signalbox.cli.source;

import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.warning.WarningCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a fresh git checkout, recorded before compiling Python jobs adds caches. */
public final class CommitFiles {
  private static final int HEAD_BYTES = 64;

  private final Path top;
  private final Set<Path> paths;
  private final Set<Path> submodules;

  private final JobRules rules;
  private final Consumer<String> log;

  private CommitFiles(Path top, Set<Path> paths, JobRules rules, Consumer<String> log) {
    this.rules = rules;
    this.log = log;
    this.top = top;
    this.paths = paths;
    // Git tracks no empty directory, but creates one for each submodule that was not fetched.
    submodules =
        paths.stream()
            .filter(
                path ->
                    Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                        && !path.endsWith(GitIgnore.GIT))
            .collect(Collectors.toCollection(HashSet::new));
    paths.forEach(path -> submodules.remove(path.getParent()));
  }

  /**
   * Lists a checkout's files. If {@code rules} selects Signalbox 0.4 compatibility, later checks
   * log problems such as unfetched submodules instead of failing.
   */
  public static CommitFiles in(Path checkout, JobRules rules, Consumer<String> log)
      throws IOException {
    Path top = checkout.toRealPath();
    try (Stream<Path> all = Files.walk(top)) {
      return new CommitFiles(top, all.collect(Collectors.toCollection(HashSet::new)), rules, log);
    }
  }

  /** Treats a directory of generated files as part of the commit. */
  public void addGenerated(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory.toRealPath())) {
      all.forEach(paths::add);
    }
  }

  /** Whether the file was created in the checkout, and is not a part of the commit. */
  boolean isAdded(Path path) throws IOException {
    return Files.exists(path)
        && path.toRealPath().startsWith(top)
        && !paths.contains(path.toRealPath());
  }

  /** Rejects a job directory in which a submodule or a symbolic link would hide jobs. */
  void checkSearch(Path directory) throws IOException {
    for (Path submodule : submodules) {
      if (isSearched(directory, submodule)) {
        report(
            rules.mayBeOld(),
            top.relativize(submodule)
                + " is a submodule, which a sync does not fetch, and may have jobs; set --path to a directory without it");
      }
    }
    for (Path path : paths) {
      if (isSearched(directory, path) && Files.isSymbolicLink(path) && Files.isDirectory(path)) {
        checkLink(directory, path);
      }
    }
  }

  private static boolean isSearched(Path directory, Path path) {
    return path.startsWith(directory) && !("/" + directory.relativize(path)).contains("/.");
  }

  /** The search does not follow links to directories, so they must hide no job files. */
  private void checkLink(Path directory, Path link) throws IOException {
    Path target = link.toRealPath();
    for (Path file : paths) {
      if (isSearched(target, file)
          && !isSearched(directory, file)
          && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        String name = String.valueOf(file.getFileName());
        if (name.endsWith(".py")
            ? PythonModules.isImported(file)
            : (JobDirectory.mayBeJob(name) && YamlKind.of(file) == YamlKind.JOB)) {
          report(
              rules.mayBeOld(),
              top.relativize(link)
                  + " links to a directory with jobs, which a sync does not follow; move them below --path");
        }
      }
    }
  }

  /** Rejects a path whose content the checkout lacks: in a submodule, Git LFS or git-crypt. */
  void check(Path path) throws IOException {
    Path real = Files.exists(path) ? path.toRealPath() : path.normalize();
    String head = "";
    if (paths.contains(real) && Files.isRegularFile(real)) {
      try (InputStream in = Files.newInputStream(real)) {
        head = new String(in.readNBytes(HEAD_BYTES), StandardCharsets.ISO_8859_1);
      }
    }
    if (submodules.stream().anyMatch(real::startsWith)) {
      reportMissing(real, "in a submodule, which a sync does not fetch");
    } else if (head.startsWith("version https://git-lfs.github.com/spec/")) {
      reportMissing(real, "in Git LFS, which a sync does not fetch");
    } else if (head.startsWith("\0GITCRYPT")) {
      reportMissing(real, "encrypted by git-crypt");
    }
  }

  private void report(boolean tolerated, String problem) throws IOException {
    if (!tolerated) {
      throw new IOException(problem);
    }
    log.accept(WarningCode.SYNC_MISSING_FILES.prefix() + problem);
  }

  private void reportMissing(Path path, String why) throws IOException {
    report(
        rules == JobRules.V0_4,
        top.relativize(path)
            + " is "
            + why
            + "; commit its content, or exclude it from the assets");
  }
}
