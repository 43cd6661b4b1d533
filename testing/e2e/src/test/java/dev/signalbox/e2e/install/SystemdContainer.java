package dev.signalbox.e2e.install;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;

/**
 * A minimal Debian without Java, booted by systemd-nspawn. It has no network but loopback and
 * {@link #connect}.
 */
final class SystemdContainer {
  private static final Path SCRIPTS = Launcher.root().resolve("testing/e2e/systemd");

  /**
   * The cached Debian image, which CI creates early. It is outside the checkout, whose owner could
   * neither read nor delete it.
   */
  private static final String CACHE = "/opt/signalbox-debian";

  private static final String PATH = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  private final Path root;
  private final Path log;
  private final Process process;

  private SystemdContainer(Path root) throws IOException {
    this.root = root;
    log = Path.of(root + ".log");
    process =
        new ProcessBuilder(SCRIPTS.resolve("boot").toString(), root.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /** Boots a copy of the cached system. It ends with this JVM at the latest. */
  static SystemdContainer boot(Path root) throws Exception {
    Assumptions.assumeTrue(Shell.run("[ $EUID = 0 ]").exitCode() == 0, "needs root");
    Shell.assumeInstalled("debootstrap");
    Shell.assumeInstalled("systemd-nspawn");
    Shell.run(
            "\"$0\" \"$1\" && cp -a \"$1\" \"$2\"",
            SCRIPTS.resolve("make-root").toString(),
            CACHE,
            root.toString())
        .orThrow();
    SystemdContainer container = new SystemdContainer(root);
    Await.until("systemd has booted", container::isBooted);
    return container;
  }

  private boolean isBooted() throws Exception {
    if (!process.isAlive()) {
      throw new IllegalStateException("the container has ended: " + Files.readString(log));
    }
    return Files.exists(Path.of(root + ".pid"))
        && attempt("systemctl is-active multi-user.target").exitCode() == 0;
  }

  private String pid() throws IOException {
    return Files.readString(Path.of(root + ".pid")).strip();
  }

  /**
   * Attaches this container to a bridge in {@code hub}, which must be connected first. The host has
   * no address on the bridge.
   */
  void connect(SystemdContainer hub, String address) throws Exception {
    String script =
        """
    set -e
    here="nsenter --net --target $0 ip" hub="nsenter --net --target $1 ip"
    if [[ $0 == "$1" ]]; then
      $here link add lan address 02:00:00:00:00:01 type bridge
    else
      $hub link add "port$0" type veth peer name lan netns "$0"
      $hub link set "port$0" master lan up
    fi
    $here addr add "$2/24" dev lan
    $here link set lan up
    """;
    Shell.run(script, pid(), hub.pid(), address).orThrow();
  }

  /** Where the host sees one of the container's files. */
  Path file(String path) {
    return root.resolve(path.substring(1));
  }

  /** Runs bash as root, in {@code /}. The first command that fails ends it. */
  Shell.Result attempt(String script) throws Exception {
    String pid = pid();
    List<String> enter =
        List.of(
            "nsenter", "--target", pid, "--all", "env", "-i", PATH, "HOME=/root", "timeout", "600");
    return Shell.runIn(enter, "set -eo pipefail; cd /; " + script);
  }

  /** Returns the output of a script that must succeed. */
  String run(String script) throws Exception {
    Shell.Result result = attempt(script);
    if (result.exitCode() != 0) {
      String journal = attempt("journalctl --no-pager -n 60 -u 'signalbox-*'").output();
      throw new AssertionError(
          "%s\nexit code %d:\n%s\n%s"
              .formatted(script, result.exitCode(), result.output(), journal));
    }
    return result.output().strip();
  }

  /** Stops the container's processes, and removes its cgroups. */
  void shutDown() throws Exception {
    process.getOutputStream().close();
    if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
      throw new AssertionError("the container was not cleaned up: " + Files.readString(log));
    }
    // Delete the tree here, because JUnit's cleanup would warn about each symbolic link.
    Shell.run("rm -rf --one-file-system \"$0\"", root.toString()).orThrow();
  }
}
