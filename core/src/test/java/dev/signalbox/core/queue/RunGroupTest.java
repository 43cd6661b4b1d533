package dev.signalbox.core.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RunGroupTest {
  private static final int KEYS = 100;

  private static final Submission JOB =
      Submission.of(
          JobSpec.of("job", TaskSpec.of("a", new Action.Fake("succeed")))
              .withLimits(new RunLimits("${params.key}", 1, RunLimits.WhenFull.WAIT)));

  private static Submission keyed(int key) {
    return JOB.withParams(Map.of("key", "k" + key));
  }

  private static Run run(int id) {
    return Run.submitted(new RunId(id), keyed(id % KEYS), 1, 1);
  }

  /**
   * For each concurrency key, the number of runs that the scheduler considers starting next. That
   * number bounds the cost of choosing a run or updating a key.
   */
  private static Map<Integer, Integer> choices(ReadyQueues readyQueues) {
    Map<Integer, Integer> choices = new TreeMap<>();
    for (int key = 0; key < KEYS; key++) {
      choices.put(key, readyQueues.group(keyed(key)).orElseThrow().next().size());
    }
    return choices;
  }

  @Test
  void runsBlockedByTheirConcurrencyKeyAreNotScanned() {
    ReadyQueues readyQueues =
        new ReadyQueues(run -> run.spec().limits(), PlacementRules::new, new StateBudget());
    for (int id = 1; id <= 10_000; id++) {
      readyQueues.enlist(run(id));
    }
    assertThat(choices(readyQueues).values()).hasSize(KEYS).containsOnly(1);
    for (int id = 1; id <= KEYS; id++) {
      readyQueues.delist(run(id));
      readyQueues.enlist(run(id).started(2));
    }
    assertThat(choices(readyQueues).values()).containsOnly(0);
    readyQueues.delist(run(7).started(2));
    assertThat(choices(readyQueues)).containsEntry(7, 1).containsEntry(8, 0);
  }
}
