package dev.signalbox.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Notice;
import dev.signalbox.api.v1.Response;
import org.junit.jupiter.api.Test;

class LostOutputTest {
  private static Response notice(String task, int attempt, String text) {
    return Response.newBuilder()
        .setTask(task)
        .setAttempt(attempt)
        .setNotice(Notice.newBuilder().setText(text))
        .build();
  }

  @Test
  void aRetryReplacesTheLostResultsOfItsOwnTask() {
    LostOutput lost = new LostOutput();
    lost.observe(notice("a", 1, "SB-OUTPUT-002: lost"));
    lost.observe(notice("b", 1, "SB-OUTPUT-002: lost"));
    lost.observe(notice("a", 2, "another notice"));

    assertThat(lost.inLastAttemptOf("a")).isFalse();
    assertThat(lost.inLastAttemptOf("b")).isTrue();
    assertThat(lost.inLastAttemptOf("c")).isFalse();
  }
}
