package dev.signalbox.worker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs scripts with the machine's shells. In the tables, {@code ~} is a line break. */
@Tag("slow")
class StrictShellTest {
  @TempDir Path dir;

  private record Ended(int code, String out, String err) {}

  private Ended run(String lines, boolean asArgument, String path) throws Exception {
    String script = StrictShell.script(lines.replace('~', '\n'), asArgument);
    String shell = script.startsWith("#!") ? script.substring(2, script.indexOf('\n')) : "/bin/sh";
    List<String> command = new ArrayList<>(List.of(shell.split(" ", 2)));
    command.addAll(
        asArgument
            ? List.of("-c", script)
            : List.of(Files.writeString(dir.resolve("a script"), script).toString()));
    Path out = dir.resolve("out");
    Path err = dir.resolve("err");
    var builder = new ProcessBuilder(command).directory(dir.toFile());
    builder.redirectInput(Files.writeString(dir.resolve("in"), "input\n").toFile());
    builder.environment().clear();
    builder.environment().put("PATH", path);
    int code = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start().waitFor();
    return new Ended(code, Files.readString(out).strip().replace('\n', '~'), Files.readString(err));
  }

  private Ended run(String lines, boolean asArgument) throws Exception {
    return run(lines, asArgument, "/usr/bin:/bin");
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          echo a; (exit 3); echo b => 3 => a
          echo a~(exit 4) | cat~echo b => 4 => a
          x=$(exit 5)~echo b => 5 => ''
          '# comment~false~echo b' => 1 => ''
          false || echo a; if false; then :; fi; echo b => 0 => a~b
          set +e; false; echo a => 0 => a
          echo "it's" 'a "b"' '$1' %s; echo $# "<$unset>" => 0 => it's a "b" $1 %s~0 <>
          cat <<'EOF'~a\\b '$x'~EOF => 0 => a\\b '$x'
          read -r line; echo "$line" => 0 => input
          trap 'echo cleanup' EXIT; false; echo b => 1 => cleanup
          """)
  void aScriptStopsAtItsFirstUnhandledFailure(String script, int code, String out)
      throws Exception {
    assertThat(run(script, false)).as("as a file").isEqualTo(new Ended(code, out, ""));
    assertThat(run(script, true)).as("with -c").isEqualTo(new Ended(code, out, ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"#!/bin/sh", "#!/bin/bash", "#!/usr/bin/env bash"})
  void aScriptWithAShebangStopsToo(String shebang) throws Exception {
    assertThat(run(shebang + "~echo a~(exit 4) | cat~echo b", false))
        .isEqualTo(new Ended(4, "a", ""));
  }

  @Test
  void theOptionsOfAShebangStillApply() throws Exception {
    assertThat(run("#!/bin/sh -f~true; echo *", false)).isEqualTo(new Ended(0, "*", ""));
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "'#!/bin/sh', false"})
  void anErrorHasTheLineNumberOfTheOriginalScript(String first, boolean asArgument)
      throws Exception {
    assertThat(run(first + "~true~no-such-command", asArgument).err())
        .contains(" 3: no-such-command");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutBashAFailedPipeStopsTheScriptOrCausesAWarning(boolean asArgument) throws Exception {
    String path = dir.toString();
    assertThat(run("false || exit 3; echo b", asArgument, path)).isEqualTo(new Ended(3, "", ""));
    Ended piped = run("(exit 4) | true; (exit 5); echo b", asArgument, path);
    assertThat(piped.code()).isEqualTo(piped.err().contains("no pipefail") ? 5 : 4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPipeWithoutPipefailIsAWarningOfTheRun(boolean asArgument) throws Exception {
    Path values = dir.resolve("the values");
    // Replacing the option makes any shell lack it.
    String script = StrictShell.script("false | true", asArgument).replace("-o pipefail", "-o x");
    var builder = new ProcessBuilder("/bin/sh", "-c", script);
    builder.environment().put("PATH", dir.toString());
    builder.environment().put("SIGNALBOX_VALUES", values.toString());
    assertThat(builder.start().waitFor()).isZero();
    assertThat(values).content().startsWith("signalbox_warning=shell.no-pipefail: this shell");
  }
}
