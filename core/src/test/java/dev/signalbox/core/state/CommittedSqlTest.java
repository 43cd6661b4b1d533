package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommittedSqlTest {
  private static final Action INSERT = new Action.Sql("insert into t values (1)", "default");

  private static RunId end(Story story, Action action, Outcome outcome) {
    RunId id = story.submit(TaskSpec.of("t", action).withRetry(new RetryPolicy(2, 0, 1, 0, 0)));
    story.assign(id, 0);
    story.started(id, 0);
    story.accept(new AttemptCommand.ReportEnded(story.key(id, 0), outcome, 0, 0));
    return id;
  }

  @ParameterizedTest
  @CsvSource({
    "L3, FAILED, SB-EXEC-030, t=FAILED",
    "L3, FAILED, SB-SQL-413, t=FAILED",
    "L3, FAILED, SB-TASK-411, t=FAILED",
    "L3, LOST, SB-CONTAINER-206, t=FAILED",
    "L3, FAILED, SB-SQL-422, t=READY",
    "L3, LOST, SB-CONTAINER-410, t=READY",
    "L2, FAILED, SB-EXEC-030, t=READY",
    "L2, LOST, SB-CONTAINER-206, t=READY"
  })
  void sqlThatLostItsRowsIsNotRetried(
      FeatureLevel level, AttemptState state, String code, String expected) {
    Story story = Story.withSlots(1, level);
    RunId id = end(story, INSERT, new Outcome(state, -1, 0, code + ": why"));
    assertThat(story.tasks(id)).isEqualTo(expected);
  }

  @Test
  void taskSaysWhyItIsNotRetried() {
    Story story = Story.withSlots(1);
    RunId id = end(story, INSERT, Outcome.lost("SB-CONTAINER-206: its log is gone"));
    assertThat(story.run(id).task(0).message())
        .isEqualTo(
            "SB-CONTAINER-206: its log is gone. It is not retried, because that could repeat its"
                + " writes");
  }

  @Test
  void otherTasksAreStillRetried() {
    Story story = Story.withSlots(1);
    RunId id = end(story, new Action.Fake("succeed"), Outcome.failed("SB-TASK-411: why"));
    assertThat(story.tasks(id)).isEqualTo("t=READY");
  }
}
