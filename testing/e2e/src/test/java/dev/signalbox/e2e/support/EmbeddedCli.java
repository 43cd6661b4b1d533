package dev.signalbox.e2e.support;

import dev.signalbox.cli.command.Cli;
import dev.signalbox.cli.local.LauncherStarter;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** A CLI invocation that runs inside the test's JVM, if it would behave as in its own process. */
record EmbeddedCli(Path directory, Map<String, String> environment, List<String> arguments) {
  /** Commands that are separate programs, or start one that inherits streams or environment. */
  private static final Pattern NEEDS_PROCESS =
      Pattern.compile(
          "(server|worker|restore|cluster recover|auth bootstrap|backup (verify|restore-database)"
              + "|test|ui|import|doctor.* --(config|worker|data-dir))\\b");

  /** Variables that only take effect in a new process, because the launcher or JVM reads them. */
  private static final List<String> JVM_VARIABLES =
      List.of("SIGNALBOX_CLI_OPTS", "JAVA_TOOL_OPTIONS", "LC_ALL", "TZ");

  /**
   * Whether the command can run inside this JVM. It must name a server: otherwise the CLI may start
   * a local server, which would inherit this JVM's environment instead of the command's.
   */
  boolean canRun() {
    boolean namesServer =
        !environment.getOrDefault("SIGNALBOX_SERVER", "").isEmpty()
            || arguments.stream().anyMatch(word -> word.matches("--server(=.*)?"));
    return namesServer
        && !NEEDS_PROCESS.matcher(String.join(" ", arguments)).lookingAt()
        && JVM_VARIABLES.stream()
            .allMatch(name -> Objects.equals(environment.get(name), System.getenv(name)));
  }

  /** Returns the exit code. */
  int run(InputStream in, OutputStream out, OutputStream err) {
    Launcher.announce();
    WindowSize size = WindowSize.fixed(WindowSize.COLUMNS_DEFAULT, WindowSize.LINES_DEFAULT);
    return Cli.run(
        new ProcessContext(
            environment,
            directory,
            in,
            new Terminal(out, err, false, false, size, false),
            Clock.system(ZoneId.systemDefault()),
            List.of(),
            new LauncherStarter(Launcher.path().toString(), environment)),
        arguments);
  }
}
