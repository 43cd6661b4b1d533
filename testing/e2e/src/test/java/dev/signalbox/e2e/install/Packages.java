package dev.signalbox.e2e.install;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * The packages of {@code ./dev dist}. That command holds a file lock and skips what is up to date,
 * so each package is built once for all test JVMs. Tests must not change them.
 */
final class Packages {
  private static final Set<String> BUILT = new HashSet<>();

  private Packages() {}

  /** The relocatable prefix, with {@code bin/signalbox}. */
  static Path tree() throws Exception {
    return build("tree", "tree");
  }

  static Path tar() throws Exception {
    return build("tar", "signalbox-*.tar.gz");
  }

  static Path deb() throws Exception {
    return build("deb", "signalbox*.deb");
  }

  /** The archive for {@code docker load}, which has the tag {@link #imageName}. */
  static Path image() throws Exception {
    return build("image", "signalbox-image.tar");
  }

  static String imageName() throws Exception {
    return "signalbox:" + version();
  }

  static String version() throws Exception {
    return Files.readAllLines(Launcher.root().resolve("pom.xml")).stream()
        .filter(line -> line.startsWith("  <version>"))
        .map(line -> line.replaceAll("</?version>", "").strip())
        .findFirst()
        .orElseThrow();
  }

  private static synchronized Path build(String what, String glob) throws Exception {
    if (!BUILT.contains(what)) {
      Shell.run("\"$0\" dist \"$1\"", Launcher.root().resolve("dev").toString(), what).orThrow();
      BUILT.add(what);
    }
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Launcher.root().resolve("target/package"), glob)) {
      return files.iterator().next();
    }
  }
}
