package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.jobfile.JobFile.Result;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlertKeysTest {
  private static Result parse(String alerts) {
    String text = "name: a\nscript: exit 0\nalerts: " + alerts;
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("a", "/jobs"));
  }

  private static JobAlerts good(String alerts) {
    return ((Result.Good) parse(alerts)).alerts();
  }

  @Test
  void acceptsAChannelNameAlone() {
    assertThat(good("ops")).isEqualTo(new JobAlerts(AlertEvent.USUAL, List.of("ops")));
    assertThat(good("[ops, team]").to()).containsExactly("ops", "team");
    assertThat(good("{to: ops}")).isEqualTo(good("ops"));
    assertThat(good("{on: [success], to: [ops]}").on()).containsExactly(AlertEvent.SUCCESS);
    assertThat(good("{on: [], to: [ops]}").on()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[] | must name 1 to 50 alert channels",
        "{on: [failure]} | is missing the required key \"to\"",
        "{on: [failed], to: ops} | it must be one of failure, recovery, success, late",
        "{to: [a b]} | must name 1 to 50 alert channels",
      })
  void reportsInvalidAlerts(String alerts, String message) {
    Result.Bad bad = (Result.Bad) parse(alerts);
    assertThat(bad.problems()).singleElement().asString().contains(message);
  }
}
