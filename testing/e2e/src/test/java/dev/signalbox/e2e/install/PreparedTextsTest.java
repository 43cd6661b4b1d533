package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.command.Cli;
import dev.signalbox.cli.local.LauncherStarter;
import dev.signalbox.cli.session.ProcessContext;
import dev.signalbox.cli.terminal.Terminal;
import dev.signalbox.cli.terminal.WindowSize;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher prints help, the version and completions without a JVM, exactly as the CLI does. */
@Tag("slow")
class PreparedTextsTest {
  private static final String END = "\n-- exit 0 --\n";

  /** Passes each line of a file to the launcher, on a JDK that only prints "JVM". */
  private static final String RUN_LINES =
      """
      [[ ! -t 1 ]] || stty -opost </dev/tty
      unset SIGNALBOX_CLI_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
      while read -r line; do
        eval "SIGNALBOX_JAVA_HOME=\\$PWD/jdk \\"\\$LAUNCHER\\" $line"
        printf '\\n-- exit %s --\\n' $?
      done <lines
      """;

  @TempDir Path directory;

  @BeforeEach
  void createJdk() throws Exception {
    String create =
        """
        mkdir -p "$0/jdk/bin" && cd "$0/jdk" && echo 'JAVA_VERSION="25"' >release &&
          printf '#!/bin/sh\\nprintf JVM\\n' | tee bin/java >bin/javac && chmod +x bin/*
        """;
    Shell.run(create, directory.toString()).orThrow();
  }

  @Test
  void theCommonLinesNeedNoJvm() throws Exception {
    List<String> lines = List.of("-h", "--version", "job apply --help", "server --help");
    assertSameAsCli(lines, "", false, false);
  }

  @Tag("packages")
  @ParameterizedTest
  @CsvSource({
    "TERM=xterm, false, false",
    "TERM=xterm, true, true",
    "TERM=xterm NO_COLOR=1, true, false"
  })
  void everyCommandsPreparedTextMatchesTheCli(String variables, boolean onTerminal, boolean colours)
      throws Exception {
    List<String> lines = new ArrayList<>(List.of("--help", "-h", "help", "help help", "--version"));
    lines.addAll(List.of("completion bash", "completion zsh", "completion fish"));
    String reference = Files.readString(Launcher.root().resolve("docs/reference/commands.md"));
    for (var heading :
        Pattern.compile("(?m)^##+ ([a-z][a-z -]*)$").matcher(reference).results().toList()) {
      String command = heading.group(1);
      lines.addAll(List.of(command + " --help", command + " -h"));
      if (!command.contains(" ")) {
        lines.add("help " + command);
      }
    }
    assertThat(lines).contains("auth ca renew -h", "help job");
    assertSameAsCli(lines, variables, onTerminal, colours);
  }

  @Tag("packages")
  @ParameterizedTest
  @CsvSource({"TERM=dumb", "-u TERM"})
  void aDumbTerminalGetsNoColours(String variables) throws Exception {
    assertSameAsCli(List.of("run --help"), variables, true, false);
  }

  @Test
  void everyOtherLineGoesToTheJvm() throws Exception {
    List<String> lines =
        List.of(
            "",
            "run -- cmd --help",
            "run -- --help",
            "run --help -q",
            "job.apply --help",
            "'' --help",
            "help ''",
            "help job apply",
            "help --version",
            "nonsense --help",
            "completion csh",
            "version");
    assertThat(launch(lines, "", false)).hasSameSizeAs(lines).containsOnly("JVM");
  }

  /** Setting a JVM option makes the launcher run the real CLI, which is the reference here. */
  @Tag("packages")
  @ParameterizedTest
  @CsvSource({">&-, 0", ">/dev/full, 2", ">&3, 141"})
  void anOutputThatCannotBeWrittenEndsAsInTheCli(String redirection, int exitCode)
      throws Exception {
    String line = "exec 3> >(:); wait $!; SIGNALBOX_CLI_OPTS=$1 \"$0\" --version " + redirection;
    Shell.Result prepared = Shell.run(line, Launcher.path().toString(), "");
    assertThat(prepared).isEqualTo(Shell.run(line, Launcher.path().toString(), "-Dunused"));
    assertThat(prepared.exitCode()).isEqualTo(exitCode);
  }

  private void assertSameAsCli(
      List<String> lines, String variables, boolean onTerminal, boolean colours) throws Exception {
    List<String> printed = launch(lines, variables, onTerminal);
    assertThat(printed).hasSameSizeAs(lines);
    for (int i = 0; i < lines.size(); i++) {
      assertThat(printed.get(i)).as(lines.get(i)).isEqualTo(cli(lines.get(i), onTerminal, colours));
    }
  }

  /** Runs the launcher with each command line, and returns the outputs. All must exit with 0. */
  private List<String> launch(List<String> lines, String variables, boolean onTerminal)
      throws Exception {
    Files.write(directory.resolve("lines"), lines);
    Files.writeString(directory.resolve("run"), RUN_LINES);
    if (onTerminal) {
      Shell.assumeInstalled("script");
    }
    String run = "env -u NO_COLOR " + variables + " bash run";
    String output =
        Shell.run(
                "cd \"$0\" && export LAUNCHER=$1 && "
                    + (onTerminal ? "script -qec '" + run + "' /dev/null" : run),
                directory.toString(),
                Launcher.path().toString())
            .orThrow();
    List<String> parts = List.of(output.split(END, -1));
    assertThat(parts.getLast()).isEmpty();
    return parts.subList(0, parts.size() - 1);
  }

  private String cli(String line, boolean onTerminal, boolean colours) {
    var out = new ByteArrayOutputStream();
    var context =
        new ProcessContext(
            System.getenv(),
            directory,
            InputStream.nullInputStream(),
            new Terminal(out, out, onTerminal, onTerminal, WindowSize.fixed(40, 10), colours),
            Clock.system(ZoneOffset.UTC),
            List.of(),
            new LauncherStarter("", System.getenv()));
    // Like the launcher, get the help of "server" and "worker" from the CLI's help command.
    String asked = line.replaceFirst("^(server|worker) .*", "help $1");
    assertThat(Cli.run(context, List.of(asked.split(" ", -1)))).as(line).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }
}
