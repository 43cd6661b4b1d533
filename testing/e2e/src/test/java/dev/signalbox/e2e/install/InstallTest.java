package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.sql.NativeStatements;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Guide;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code ./dev install}, and the installer that it runs. */
@Tag("slow")
@Tag("packages")
@Timeout(840)
class InstallTest {
  @TempDir Path directory;

  /** This builds the last commit from nothing, so it does not see uncommitted changes. */
  @Test
  void anInstallationFromACloneOutlivesTheClone() throws Exception {
    HostPrograms.requireAsRoot("git");
    String install =
        """
        set -e
        cd "$1"
        git clone -q --depth 1 "file://$0" clone
        clone/dev install --prefix 'my prefix'
        rm -rf clone
        """;
    Shell.run(install, Launcher.root().toString(), directory.toString()).orThrow();
    try (BareMachine machine = new BareMachine(directory.resolve("home"), prefix())) {
      // With AOTMode=on, a JVM fails to start unless its AOT cache is usable.
      String run =
          """
          export SIGNALBOX_CLI_OPTS=-XX:AOTMode=on SIGNALBOX_SERVER_OPTS=-XX:AOTMode=on
          signalbox run "$PREFIX/share/signalbox/examples/weather.sql"
          signalbox sql -e "$0"
          grep -lF -e -XX:AOTCache= /proc/[0-9]*/cmdline | xargs -r cat | tr '\\0' '\\n' || true
          """;
      assertThat(machine.run(run, NativeStatements.PROGRAM).orThrow())
          .contains(
              "2012-07-23",
              NativeStatements.RESULT,
              "r1 SUCCEEDED",
              "/aot/server-",
              "/aot/keeper-");
    }
    Shell.run("\"$0/lib/signalbox/bin/install\" --uninstall", prefix().toString()).orThrow();
    assertThat(prefix()).isEmptyDirectory();
  }

  /**
   * Uses a link to this checkout instead of a clone, since another test covers building a clone.
   */
  @Test
  void theGuidesCommandsRunTheWeatherExample() throws Exception {
    HostPrograms.requireAsRoot("unshare");
    var _ = Packages.tree();
    String script =
        Guide.section("install.md", "From a clone")
            .with("git clone URL", "ln -s \"$0\"")
            .blocks("sh")
            .getFirst();
    List<String> apart =
        List.of(
            "env",
            "--chdir=" + directory,
            "--unset=SIGNALBOX_WARM_UP",
            "HOME=" + directory,
            "SIGNALBOX_DATA_DIR=" + directory.resolve("data"),
            "unshare",
            "--pid",
            "--mount-proc",
            "--kill-child");
    assertThat(
            Shell.runIn(apart, "set -e\n" + script + "exit", Launcher.root().toString()).orThrow())
        .contains("1461", "r1 SUCCEEDED");
  }

  @Test
  void anUpgradeLeavesARunningVersionIntactAndDeletesItLater() throws Exception {
    Path old = directory.resolve("old");
    String older =
        """
        cp -a "$0" "$1" && echo older >"$1/lib/signalbox/stamp" &&
          mkdir "$1/share/signalbox/obsolete" && touch "$1/share/signalbox/obsolete/file"
        """;
    Shell.run(older, Packages.tree().toString(), old.toString()).orThrow();
    install(old).orThrow();
    try (BareMachine machine = new BareMachine(directory.resolve("home"), prefix())) {
      machine.startServer("", "");
      machine
          .run(
              "signalbox submit -- sh -c \"touch '$HOME/started'; until [ -e '$HOME/end' ];"
                  + " do sleep 0.1; done; echo survived\" >token")
          .orThrow();
      Await.until("the task starts", () -> Files.exists(directory.resolve("home/started")));

      assertThat(install(Packages.tree()).orThrow()).contains("previous version is still running");

      assertThat(prefix().resolve("share/signalbox/obsolete")).doesNotExist();
      assertThat(prefix().resolve("lib/signalbox/stamp"))
          .hasSameTextualContentAs(Packages.tree().resolve("lib/signalbox/stamp"));
      String finish =
          """
          touch end
          signalbox fetch --follow "$(cat token)"
          signalbox sql -e 'select 6000 * 7'
          """;
      assertThat(machine.run(finish).orThrow()).contains("survived", "42000");
    }
    assertThat(prefix().resolve("lib/signalbox-older")).exists();
    install(Packages.tree()).orThrow();
    assertThat(prefix().resolve("lib").toFile().list())
        .hasSize(2)
        .doesNotContain("signalbox-older");
  }

  @Test
  void uninstallingLeavesOtherProgramsFiles() throws Exception {
    Files.writeString(
        Files.createDirectories(prefix().resolve("share/man/man1")).resolve("a.1"), "");
    install(Packages.tree()).orThrow();
    dev("--uninstall", "--prefix", prefix().toString()).orThrow();
    assertThat(Shell.run("cd \"$0\" && find . -mindepth 1", prefix().toString()).orThrow().lines())
        .containsExactly("./share", "./share/man", "./share/man/man1", "./share/man/man1/a.1");
  }

  @Test
  void badOptionsAndPrefixesAreRejected() throws Exception {
    String prefix = prefix().toString();
    assertRejected(dev("--prefix"), "--prefix needs a directory");
    assertRejected(dev("--prefix", prefix, "--force"), "unknown option \"--force\"");
    assertRejected(dev("--prefix", prefix + ":b"), "contains a colon");
    assertRejected(dev("--prefix", prefix, "--uninstall"), "is not installed in " + prefix);
    Files.writeString(Files.createDirectories(prefix().resolve("bin")).resolve("signalbox"), "");
    assertRejected(dev("--prefix", prefix), "is another program");
    assertRejected(dev("--prefix", prefix + "/bin/signalbox"), "is not a writable directory");
    Files.createDirectories(prefix().resolve("lib/signalbox"));
    assertRejected(dev("--prefix=" + prefix), "was installed in another way");
  }

  private static void assertRejected(Shell.Result result, String message) {
    assertThat(result.output()).contains("SB-BUILD-013", message);
    assertThat(result.exitCode()).isEqualTo(2);
  }

  private Path prefix() {
    return directory.resolve("my prefix");
  }

  private Shell.Result install(Path tree) throws Exception {
    String line = "\"$0/lib/signalbox/bin/install\" --no-caches --prefix \"$1\"";
    return Shell.run(line, tree.toString(), prefix().toString());
  }

  private static Shell.Result dev(String... options) throws Exception {
    Stream<String> script = Stream.of(Launcher.root().resolve("dev").toString());
    return Shell.run(
        "\"$0\" install \"$@\"", Stream.concat(script, Stream.of(options)).toArray(String[]::new));
  }
}
