package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The server and the worker are separate programs, whose help is in the CLI. */
@Tag("slow")
class ProgramHelpTest {
  private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}(--[a-z-]+)");

  @ParameterizedTest
  @ValueSource(strings = {"server", "worker"})
  void askingAProgramForHelpListsItsOptionsAndStartsNothing(String program) throws Exception {
    assertThat(options(program, "--help"))
        .contains("--join", "--data-dir", "--config")
        .isEqualTo(options("help", program))
        .isEqualTo(options(program, "-h"));
  }

  private static List<String> options(String first, String second)
      throws IOException, InterruptedException {
    Path launcher = Path.of(System.getProperty("signalbox.test.root"), "bin", "signalbox");
    Process process =
        new ProcessBuilder(launcher.toString(), first, second).redirectErrorStream(true).start();
    String help = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(help).isZero();
    return OPTION.matcher(help).results().map(option -> option.group(1)).toList();
  }
}
