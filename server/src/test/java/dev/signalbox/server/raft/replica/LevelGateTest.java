package dev.signalbox.server.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LevelGateTest {
  @Test
  void aRejectedItemStaysOutOfTheLogAndKeepsItsPlaceInTheBatch() {
    Command old = new ClusterCommand.PassTime();
    Action sql = new Action.Sql("select 1", "default", "", false, true);
    Command recent =
        new RunCommand.SubmitRun(Submission.of(JobSpec.of("j", TaskSpec.of("t", sql))));
    Decision logged = new Decision.Existing(new RunId(1));

    var outcomes =
        LevelGate.propose(
            FeatureLevel.L2,
            List.of(recent, old),
            commands -> {
              assertThat(commands).containsExactly(old);
              return List.of(CompletableFuture.completedFuture(logged));
            });

    assertThat(outcomes.getFirst().join()).isInstanceOf(Decision.Rejected.class);
    assertThat(outcomes.getLast().join()).isEqualTo(logged);
  }
}
