package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The job files that {@code ./dev up --demo} loads. */
class DemoFilesTest {
  @Test
  void demoFilesAreValidWithoutHints() {
    var ended =
        new Sessions(Path.of("..").toAbsolutePath().normalize()).run("validate", "examples/demo");
    assertThat(ended.err()).isEmpty();
    assertThat(ended.out().lines()).hasSize(15).allMatch(line -> line.contains(" is valid, with "));
    assertThat(ended.out()).contains("weather/nightly is valid, with 14 tasks");
  }
}
