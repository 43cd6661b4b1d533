package dev.signalbox.sim.check;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.state.State;
import dev.signalbox.sim.world.Violation;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitRulesTest {
  private final LimitRules rules = new LimitRules();

  private static Run run(int id, String job, int atMost) {
    JobSpec spec =
        JobSpec.of(job, TaskSpec.of("a", new Action.Fake("succeed")))
            .withLimits(new RunLimits("", atMost, RunLimits.WhenFull.WAIT));
    return Run.submitted(new RunId(id), Submission.of(spec), 1, 1);
  }

  @Test
  void detectsExceededConcurrencyLimit() {
    Run first = run(1, "job", 1).started(2);
    Run second = run(2, "job", 1).started(2);
    assertThatCode(() -> rules.begun(new State(), first, List.of(first, run(2, "job", 1))))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> rules.begun(new State(), second, List.of(first, second)))
        .isInstanceOf(Violation.class)
        .hasMessageContaining("one of 2 at a time, not 1");
  }

  @Test
  void detectsStarvedNamespace() {
    Run waits = run(1, "team/job", 0);
    assertThatThrownBy(
            () -> {
              for (int id = 2; id < 100; id++) {
                Run begun = run(id, "job", 0).started(2);
                rules.begun(new State(), begun, List.of(waits, begun));
              }
            })
        .isInstanceOf(Violation.class)
        .hasMessageContaining("team is passed over");
  }
}
