package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.sql.NativeStatements;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Python wheels as the user "nobody" without Java, and the macOS client. */
@Tag("slow")
@Tag("packages")
@Timeout(840)
class WheelsTest {
  private static final long INSTALLED_MIB_MAX = 295;
  private static final String PIP =
      "'my env/bin/python' -m pip install -q --no-index --find-links \"$PREFIX\" ";

  /** Installs the wheel, and symlinks its launcher as uv and pipx do. */
  private static final String INSTALL =
      "/usr/bin/python3 -m venv 'my env'; ln -s 'my env/bin/signalbox' .; " + PIP + "signalbox-cli";

  /** The launcher recognizes macOS by bash's OSTYPE, and the CLI by its os.name. */
  private static final String ON_A_MAC =
      """
      cd "$0"
      export HOME=$PWD OSTYPE=darwin24 SIGNALBOX_JAVA_HOME=$1 SIGNALBOX_CLI_OPTS=-Dos.name=Darwin
      unset SIGNALBOX_DATA_DIR
      PATH=$PWD/client/bin:$PATH
      """;

  @TempDir Path directory;

  @Test
  void theProgramRunsWithoutModelsUntilTheExtraIsInstalled() throws Exception {
    try (BareMachine machine = machine()) {
      machine.run(INSTALL).orThrow();
      String size = machine.run("du -sm 'my env/libexec' | cut -f 1").orThrow();
      assertThat(Long.parseLong(size.strip())).isLessThan(INSTALLED_MIB_MAX);

      String run = "SIGNALBOX_NO_CACHES=1 ./signalbox ";
      assertThat(machine.run(run + "run 'my env/share/signalbox/examples/weather.sql'").orThrow())
          .contains("2012-07-23", "r1 SUCCEEDED");
      Shell.Result rejected = machine.run(run + "sql -e \"$0\"", NativeStatements.PROGRAM);
      assertThat(rejected.exitCode()).isOne();
      assertThat(rejected.output()).contains("SB-SQL-501", "signalbox-cli[models]");

      machine.run(PIP + "'signalbox-cli[models]'").orThrow();
      assertThat(
              machine.run(run + "sql --data-dir new -e \"$0\"", NativeStatements.PROGRAM).orThrow())
          .contains(NativeStatements.RESULT);
      assertThat(directory.resolve("home/.cache/signalbox")).doesNotExist();
    }
  }

  @Test
  void theFirstCommandCreatesCachesThatLastUntilTheNextInstallation() throws Exception {
    try (BareMachine machine = machine()) {
      machine.run(INSTALL).orThrow();
      Path all = directory.resolve("home/.cache/signalbox/aot");
      Path caches =
          Path.of(all + directory.toRealPath().toString(), "home/my env/libexec/signalbox");
      Path orphan = all.resolve("gone/libexec/signalbox");
      // Raise the priority of the background process that records the JVM's AOT cache. At its usual
      // lowest priority, it would get no CPU while other tests run.
      String first =
          """
          sed -i '/autogroup/d; s/nice -n 19/nice -n 1/' 'my env/libexec/signalbox/aot.sh'
          mkdir -p "$0" && touch "$0/lock"
          ./signalbox --version
          """;
      machine.run(first, orphan.toString()).orThrow();
      while (!Files.exists(caches.resolve("location"))) {
        Thread.sleep(500);
      }
      machine.run("flock \"$0/lock\" true", caches.toString()).orThrow();
      assertThat(orphan).doesNotExist();

      // With AOTMode=on, a JVM fails to start unless its AOT cache is usable.
      String run =
          """
          export SIGNALBOX_CLI_OPTS=-XX:AOTMode=on SIGNALBOX_SERVER_OPTS=-XX:AOTMode=on
          ./signalbox sql -e 'select 6000 * 7'
          cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' || true
          """;
      assertThat(machine.run(run).orThrow())
          .contains("42000", caches + "/server-", caches + "/keeper-", caches + "/sql-program-");

      String flags =
          "SIGNALBOX_NO_CACHES=1 SIGNALBOX_CLI_OPTS=-XX:+PrintCommandLineFlags ./signalbox --version";
      assertThat(machine.run(flags).orThrow()).contains(caches + "/cli-");
      machine.run(PIP + "'signalbox-cli[models]'").orThrow();
      assertThat(machine.run(flags).orThrow()).doesNotContain("AOTCache");
    }
  }

  @Test
  void theClientForMacosUsesARemoteServerAndStartsNone() throws Exception {
    String install =
        "/usr/bin/python3 -m venv \"$0/pip\" && \"$0/pip/bin/pip\" install -q --no-index"
            + " --find-links \"$1/macos\" --platform macosx_14_0_arm64 --only-binary :all:"
            + " --target \"$0/client\" signalbox-cli";
    Shell.run(install, directory.toString(), Packages.wheels().toString()).orThrow();

    try (TestServer server = TestServer.spawn(directory.resolve("server"))) {
      assertThat(
              onAMac("signalbox sql -e 'select 6000 * 7' --server " + server.address()).orThrow())
          .contains("42000");
    }
    for (String command : List.of("list", "server", "worker", "restore nightly.backup")) {
      Shell.Result rejected = onAMac("signalbox " + command);
      assertThat(rejected.output()).startsWith("SB-NODE-506").contains("only on Linux");
      assertThat(rejected.exitCode()).isEqualTo(command.equals("list") ? 3 : 2);
    }
    assertThat(directory.resolve(".signalbox")).doesNotExist();
  }

  private Shell.Result onAMac(String line) throws Exception {
    return Shell.run(ON_A_MAC + line, directory.toString(), System.getProperty("java.home"));
  }

  private BareMachine machine() throws Exception {
    HostPrograms.requireAsRoot("flock");
    Path wheels = directory.resolve("wheels");
    Shell.run("cp -R \"$0\" \"$1\"", Packages.wheels().toString(), wheels.toString()).orThrow();
    return new BareMachine(directory.resolve("home"), wheels);
  }
}
