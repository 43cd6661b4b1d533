package dev.signalbox.server.store.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.service.FakeReplica;
import org.junit.jupiter.api.Test;

class RecentRunsTest {
  @Test
  void aLargeRunIsRememberedFromItsEndUntilRunsAreDeleted() {
    FakeReplica node = new FakeReplica();
    RunId id =
        node.submitted(Submission.of(JobSpec.of("j", TaskSpec.of("t", new Action.Script("x")))));
    for (int i = 0; i < 50; i++) {
      node.assign(id, 0);
      node.end(id, 0, Outcome.exited(1), true);
    }
    RecentRuns runs = new RecentRuns(node::find);
    assertThat(runs.find(id).orElseThrow().state()).isEqualTo(RunState.RUNNING);
    node.finish(id, RunState.FAILED, "");
    assertThat(runs.find(id).orElseThrow().state()).isEqualTo(RunState.FAILED);
    node.forget(id);
    assertThat(runs.find(id)).isPresent();
    runs.clear();
    assertThat(runs.find(id)).isEmpty();
  }
}
