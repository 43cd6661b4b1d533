package dev.signalbox.worker.engine.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.warning.Warning;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ValuesReaderTest {
  private static Outcome read(String file) {
    return ValuesReader.withValues(
        Outcome.exited(0), file.getBytes(StandardCharsets.UTF_8), List.of("hunter22"));
  }

  @Test
  void warningsAreMaskedAndEmptyOnesIgnored() {
    Outcome read = read("signalbox_warning=\nsignalbox_warning:=\"login: hunter22 is old\"\n");

    assertThat(read.warnings()).map(Warning::code).containsExactly("login");
    assertThat(read.toString()).contains("is old").doesNotContain("hunter22");
  }

  @Test
  void onlyATasksOwnWarningIsAlsoAnOutput() {
    assertThat(read("signalbox_warning=3\nsignalbox_warning=load.footer: x\n").values().texts())
        .isEqualTo(Map.of("signalbox_warning", "3"));
  }

  @Test
  void manyWarningsDoNotFailTheTask() {
    Outcome read =
        read(
            IntStream.range(0, 5_000)
                .mapToObj(row -> "signalbox_warning=odd: row " + row + "\n")
                .collect(Collectors.joining()));

    assertThat(read.state()).isEqualTo(AttemptState.SUCCEEDED);
    assertThat(read.warnings().stream().mapToInt(each -> 1 + each.more()).sum()).isEqualTo(5_000);
  }
}
