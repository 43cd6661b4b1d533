package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.submission.RunCommand;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ManyWorkersTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);
  private static final Command FILL_ALL = new AttemptCommand.FillSlotsExcept(List.of());

  private static WorkerId id(int number) {
    return new WorkerId("w" + number);
  }

  @Test
  void excludingWorkersDecidesAsListingTheOthersDoes() {
    int assignments = 0;
    for (long seed = SEED; seed < SEED + 20; seed++) {
      Random random = new Random(seed);
      Story listing = new Story();
      Story excluding = new Story();
      for (int step = 0; step < 300; step++) {
        Command command = anyCommand(listing.state, random);
        listing.apply(command);
        excluding.apply(command);
        List<WorkerId> excluded = List.of(id(random.nextInt(12)), id(random.nextInt(12)));
        List<WorkerId> others =
            listing.state.workers().stream()
                .map(WorkerSlots::id)
                .filter(worker -> !excluded.contains(worker))
                .toList();
        Decision.Accepted expected = listing.accept(new AttemptCommand.FillSlots(others));
        assertThat(excluding.accept(new AttemptCommand.FillSlotsExcept(excluded)).events())
            .as("seed %d, step %d", seed, step)
            .isEqualTo(expected.events());
        assignments += expected.effects().size();
      }
    }
    assertThat(assignments).isGreaterThan(1_000);
  }

  private static Command anyCommand(State state, Random random) {
    WorkerId worker = id(random.nextInt(12));
    List<String> labels = random.nextInt(3) == 0 ? List.of("gpu") : List.of();
    List<Effect> live = Story.due(state);
    int kind = random.nextInt(20);
    if (kind < 3) {
      return new QueueCommand.RegisterWorker(worker, random.nextInt(5), labels);
    } else if (kind == 3) {
      return new AttemptCommand.LoseWorker(worker, 0.5, true);
    } else if (kind == 4) {
      return new QueueCommand.DrainWorker(worker, random.nextInt(3) == 0);
    } else if (kind < 12 && !live.isEmpty()) {
      AttemptKey key = live.get(random.nextInt(live.size())).key();
      return new AttemptCommand.ReportEnded(key, Outcome.exited(0), 1, 0.5);
    }
    TaskSpec task =
        kind == 12 ? TaskSpec.of("a", new Action.Probe("/data", "", "", 30_000)) : command();
    return new RunCommand.SubmitRun(
        Submission.of(JobSpec.of("job", task.withRunsOn(labels.toArray(String[]::new)))));
  }

  private static TaskSpec command() {
    return TaskSpec.of("a", new Action.Command(List.of("true")));
  }

  private static Story withWorkers(int count) {
    Story story = new Story();
    for (int i = 0; i < count; i++) {
      story.accept(new QueueCommand.RegisterWorker(id(i), 4, List.of()));
    }
    return story;
  }

  @Test
  void aRestoredStatePlacesAsTheOriginalDoes() throws IOException {
    Story story = withWorkers(5);
    for (int i = 0; i < 25; i++) {
      story.submit(command());
      if (i == 6) {
        story.accept(FILL_ALL);
      }
    }
    State restored = StateBytes.read(StateBytes.of(story.state));

    Decision.Accepted expected = story.accept(FILL_ALL);

    assertThat(expected.effects()).hasSize(13);
    assertThat(restored.apply(story.index, story.nowMs, FILL_ALL)).isEqualTo(expected);
  }

  private static long bytesForRuns(int workers) {
    Story story = withWorkers(workers);
    long before = StateCostTest.allocatedBytes();
    for (int i = 0; i < 200; i++) {
      RunId run = story.submit(command());
      story.accept(FILL_ALL);
      story.ended(run, 0, AttemptState.SUCCEEDED);
    }
    return StateCostTest.allocatedBytes() - before;
  }

  @Test
  void aRunCostsTheSameWithManyWorkersAsWithFew() {
    long few = bytesForRuns(10);

    assertThat(bytesForRuns(2_000)).isLessThan(2 * few);
  }

  @Test
  void theDueEffectsOfAWorkerAreOnlyItsOwn() {
    Story story = withWorkers(2);
    story.submit(command());
    RunId second = story.submit(command());
    story.accept(FILL_ALL);

    assertThat(story.state.dueEffects(id(1)))
        .containsExactly(new Effect.StartAttempt(story.key(second, 0), 0, id(1)));
    assertThat(story.state.dueEffects(id(9))).isEmpty();
  }

  @Test
  void earlierLevelsRejectTheCommand() {
    assertThat(Entry.rejectionAt(FeatureLevel.L2, FILL_ALL)).isPresent();
    assertThat(Entry.rejectionAt(FeatureLevel.L3, FILL_ALL)).isEmpty();
  }
}
