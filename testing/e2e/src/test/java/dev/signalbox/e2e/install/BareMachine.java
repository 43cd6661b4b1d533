package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Simulates a machine without Java or the checkout, using mount and PID namespaces. Commands run as
 * the user "nobody". Closing it kills every process that they started.
 */
final class BareMachine implements AutoCloseable {
  private static final String INIT =
      """
      set -e
      cd /
      mount --bind -o ro "$1" "$1"
      for hidden in "${@:2}"; do
        [[ ! -d $hidden ]] || mount -t tmpfs -o ro none "$hidden"
      done
      echo ready
      read -r
      """;

  private final Path home;
  private final Path prefix;
  private final Process unshare;
  private final long init;

  /** Creates the home directory, and mounts the prefix read-only with its bin on the PATH. */
  BareMachine(Path home, Path prefix) throws Exception {
    HostPrograms.requireAsRoot("unshare", "nsenter", "setpriv", "mount");
    this.home = home;
    this.prefix = prefix;
    Shell.run("install -d -o nobody \"$0\" && chmod 755 \"$0/..\"", home.toString()).orThrow();
    List<String> command =
        new ArrayList<>(List.of("unshare", "--pid", "--mount-proc", "--kill-child"));
    command.addAll(List.of("bash", "-c", INIT, "init", prefix.toString()));
    command.addAll(
        List.of(Launcher.root().toString(), System.getProperty("java.home"), "/usr/lib/jvm"));
    unshare = new ProcessBuilder(command).redirectErrorStream(true).start();
    assertThat(unshare.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");
    init = unshare.children().findFirst().orElseThrow().pid();
  }

  /** Runs bash in the home directory, with arguments from {@code $0} on. */
  Shell.Result run(String script, String... arguments) throws Exception {
    String enter = "timeout --signal KILL 200 nsenter --mount --pid --target " + init;
    String drop = " setpriv --reuid=nobody --regid=65534 --clear-groups env -i";
    List<String> wrapper = new ArrayList<>(List.of((enter + drop).split(" ", -1)));
    wrapper.addAll(
        List.of(
            "--chdir=" + home,
            "HOME=" + home,
            "PATH=" + prefix + "/bin:/usr/bin:/bin",
            "PREFIX=" + prefix,
            "SIGNALBOX_WARM_UP=off",
            "SIGNALBOX_DATA_DIR=" + home + "/data",
            "SIGNALBOX_SERVER_OPTS=" + TestServer.QUICK_COMPILER));
    return Shell.runIn(wrapper, "set -eo pipefail\n" + script, arguments);
  }

  /** Starts a server on the data directory that the commands use, and waits until it is ready. */
  void startServer(String variables, String options) throws Exception {
    String start =
        """
        %s signalbox server --data-dir "$SIGNALBOX_DATA_DIR" --listen 127.0.0.1:0 \
          --http 127.0.0.1:0 %s >server.log 2>&1 &
        until grep -qs '^ready ' server.log; do
          kill -0 $! || { cat server.log; exit 1; }
          sleep 0.1
        done
        """
            .formatted(variables, options);
    run(start).orThrow();
  }

  @Override
  public void close() throws IOException {
    unshare.getOutputStream().close();
    unshare.onExit().join();
  }
}
