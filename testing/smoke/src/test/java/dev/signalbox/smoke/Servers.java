package dev.signalbox.smoke;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.command.Cli;
import dev.signalbox.cli.local.LauncherStarter;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** Server processes of the built program, and a command line that runs in the test's JVM. */
final class Servers {
  static final Path ROOT = Path.of(System.getProperty("signalbox.test.root"));
  private static final String LAUNCHER = ROOT.resolve("bin/signalbox").toString();

  private final Path directory;
  private final Map<String, Process> running = new TreeMap<>();

  Servers(Path directory) {
    this.directory = directory;
  }

  /** Starts a server on free ports, and returns before it is ready. */
  void start(String name, String... options) throws IOException {
    Path data = directory.resolve(name);
    Files.deleteIfExists(data.resolve("server.address"));
    List<String> command = new ArrayList<>(List.of(LAUNCHER, "server", "--data-dir", "" + data));
    command.addAll(
        List.of("--listen", "127.0.0.1:0", "--http", "127.0.0.1:0", "--docker.host", "none"));
    command.addAll(List.of(options));
    running.put(name, new ProcessBuilder(command).inheritIO().start());
  }

  void kill(String name) throws InterruptedException {
    Objects.requireNonNull(running.remove(name)).destroyForcibly().waitFor();
  }

  /** The addresses for gRPC and HTTP, once the server is ready. */
  List<String> addresses(String name) throws Exception {
    Path file = directory.resolve(name).resolve("server.address");
    await(
        () -> {
          assertThat(Objects.requireNonNull(running.get(name)).isAlive())
              .as("%s runs", name)
              .isTrue();
          return Files.exists(file);
        });
    return Files.readAllLines(file);
  }

  Set<String> names() {
    return Set.copyOf(running.keySet());
  }

  /** Runs a command against all running servers, checks its exit code, and returns its output. */
  String run(int exitCode, Path workdir, String... arguments) throws Exception {
    StringJoiner all = new StringJoiner(",");
    for (String name : running.keySet()) {
      all.add(addresses(name).getFirst());
    }
    Map<String, String> environment = new TreeMap<>(System.getenv());
    environment.put("SIGNALBOX_SERVER", all.toString());
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var terminal = new Terminal(out, err, false, false, WindowSize.fixed(200, 50), false);
    var starter = new LauncherStarter(LAUNCHER, environment);
    var context =
        new ProcessContext(
            environment,
            workdir,
            InputStream.nullInputStream(),
            terminal,
            Clock.systemUTC(),
            List.of(),
            starter);
    assertThat(Cli.run(context, List.of(arguments)))
        .as("%s%n%s%n%s", List.of(arguments), out, err)
        .isEqualTo(exitCode);
    return out.toString(StandardCharsets.UTF_8).strip();
  }

  /** Only the test's timeout ends the wait, so a slow or paused machine fails nothing. */
  static void await(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(50);
    }
  }

  /** Kills the servers. The test runner ends their helper processes and deletes the directory. */
  void killAll() throws InterruptedException {
    for (String name : names()) {
      kill(name);
    }
  }
}
