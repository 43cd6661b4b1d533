package dev.signalbox.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.Sessions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompletionCommandTest {
  @Test
  void fishGetsNestedCommandsAndTheirOptions(@TempDir Path directory) {
    assertThat(new Sessions(directory).run("completion", "fish").out())
        .contains(
            "'__signalbox_at signalbox job' -a apply -d '",
            "'__signalbox_at signalbox logs' -l tail -x -d '");
  }
}
