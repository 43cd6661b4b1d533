package dev.signalbox.e2e.install;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The packages of {@code ./dev dist}. That command holds a file lock and skips what is up to date,
 * so each package is built once for all test JVMs. Tests must not change them. With {@code
 * -Dsignalbox.packages.prebuilt=true}, tests use target/package as it is.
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

  static Path wheels() throws Exception {
    return build("wheels", "wheels");
  }

  /** The archive for {@code docker load}, which has the tag {@link #imageName}. */
  static Path image() throws Exception {
    return build("image", "signalbox-image.tar");
  }

  /**
   * Runs a guide's script in a directory that looks like a checkout whose packages are built, with
   * {@code signalbox} on the PATH. It gets no other variable of the test, and none of its processes
   * outlives it.
   *
   * @param wrapper a command that runs bash, such as env or nsenter
   */
  static String runInCheckout(Path directory, List<String> wrapper, String script)
      throws Exception {
    var _ = image();
    String prepare =
        """
    set -e
    cd "$HOME"
    cp -R "$0"/{deploy,examples} .
    ln -sfn "$0/target" target
    ln -sf /bin/true dev
    set -x
    """;
    List<String> command = new ArrayList<>(List.of("env", "-i", "HOME=" + directory));
    command.add("PATH=" + tree().resolve("bin") + ":" + System.getenv("PATH"));
    command.addAll(wrapper);
    command.addAll(
        List.of(
            "timeout", "--signal=KILL", "800", "unshare", "--pid", "--mount-proc", "--kill-child"));
    return Shell.runIn(command, prepare + script, Launcher.root().toString()).orThrow();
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
    if (!BUILT.contains(what) && !Boolean.getBoolean("signalbox.packages.prebuilt")) {
      Shell.run("\"$0\" dist \"$1\"", Launcher.root().resolve("dev").toString(), what).orThrow();
      BUILT.add(what);
    }
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Launcher.root().resolve("target/package"), glob)) {
      return files.iterator().next();
    }
  }
}
