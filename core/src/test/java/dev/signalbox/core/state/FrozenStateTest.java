package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Backlog;
import dev.signalbox.core.queue.Pools;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The parts of the state that readers capture, and the indexes that replace scans. */
class FrozenStateTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static void fill(Story story, int from, int to) {
    var filler = new StateFiller(story, "team", "x");
    for (int n = from; n < to; n++) {
      for (StateKind kind : StateKind.values()) {
        if (kind != StateKind.BACKFILLS && kind != StateKind.PENDING_UPDATES) {
          assertThat(filler.add(kind, n)).isInstanceOf(Decision.Accepted.class);
        }
      }
      story.submit("team/item" + n);
    }
  }

  private static byte[] bytes(StateCodec.Copy copy) throws IOException {
    var out = new ByteArrayOutputStream();
    copy.write(out);
    return out.toByteArray();
  }

  @ParameterizedTest
  @EnumSource(names = {"L4", "L7"})
  void aCopyIgnoresLaterChangesOfEveryKind(FeatureLevel level) throws IOException {
    Story story = new Story(level);
    fill(story, 0, 5);
    byte[] before = StateBytes.of(story.state);
    StateCodec.Copy copy = StateCodec.copy(story.state);

    story.cancel(new RunId(2));
    fill(story, 5, 10);

    assertThat(bytes(copy)).isEqualTo(before).isNotEqualTo(StateBytes.of(story.state));
  }

  @Test
  void capturedPartsMatchTheStateAndIgnoreLaterEntries() throws IOException {
    for (long seed = SEED; seed < SEED + 8; seed++) {
      RandomHistory history = new RandomHistory(seed);
      State state = history.state;
      for (int round = 0; round < 10; round++) {
        byte[] before = StateBytes.of(state);
        StateCodec.Copy copy = StateCodec.copy(state);

        history.go(30);

        List<Run> runs = List.copyOf(state.runs().values());
        assertThat(bytes(copy)).as("seed %d", seed).isEqualTo(before);
        assertThat(state.frozenRuns().all()).isEqualTo(runs);
        assertThat(state.frozenRuns().started().stream().toList())
            .isEqualTo(runs.stream().filter(run -> run.state() == RunState.RUNNING).toList());
        assertThat(state.hasRunsIn("etl"))
            .isEqualTo(runs.stream().anyMatch(run -> run.spec().queue().equals("etl")));
        assertThat(
                Backlog.of(state, Supplier::get).values().stream()
                    .mapToLong(Backlog::running)
                    .sum())
            .isEqualTo(state.workers().stream().mapToLong(each -> each.inSlots().size()).sum());
        var byTick =
            state.plans().all().stream()
                .sorted(Comparator.comparingLong(Plan::firstTickMs))
                .toList();
        assertThat(state.plans().frozenByTick().stream().toList()).isEqualTo(byTick);
        assertThat(StateBytes.read(StateBytes.of(state)).plans().frozenByTick().stream().toList())
            .isEqualTo(byTick);
      }
    }
  }

  @Test
  void snapshotsAndChangesOfLimitsCostTheSameInALargeState() {
    Story few = new Story();
    Story many = new Story();
    fill(few, 0, 30);
    fill(many, 0, 600);
    Map<String, Consumer<Story>> actions =
        Map.of(
            "snapshot", story -> StateCodec.copy(story.state),
            "pool",
                story -> {
                  story.accept(new QueueCommand.SetPool("unused", 1));
                  story.accept(new QueueCommand.SetPool("unused", -1));
                },
            "queue",
                story -> {
                  story.accept(new QueueCommand.SetQueue("unused", 1));
                  story.accept(new QueueCommand.SetQueue("unused", 0));
                },
            "token",
                story ->
                    new StateFiller(story, "team", "x").add(StateKind.TOKENS, (int) story.index),
            "secret",
                story ->
                    story.accept(
                        new ValueCommand.ShareValue(
                            SharedValue.Kind.SECRET, "key", "v" + story.index, "ann")));

    actions.forEach(
        (name, action) ->
            assertThat(cost(action, many)).as(name).isLessThan(2 * cost(action, few)));
  }

  /** Counts allocated bytes, which do not depend on the machine's load. */
  private static long cost(Consumer<Story> action, Story story) {
    long least = Long.MAX_VALUE;
    for (int round = 0; round < 3; round++) {
      long before = StateCostTest.allocatedBytes();
      action.accept(story);
      least = Math.min(least, StateCostTest.allocatedBytes() - before);
    }
    return least;
  }

  @Test
  void aPoolCountsTheItemsOfALoopAndIsInUseUntilTheyEnd() {
    Story story = Story.withSlots(5);
    story.accept(new QueueCommand.SetPool("p", 2));
    TaskSpec loop =
        Story.task("load", "first")
            .withFanOut(FanOut.over("params.shops", 0))
            .with(TaskOption.POOL, new PoolUse("p", 2));
    RunId id =
        story.submit(
            Submission.of(JobSpec.of("job", Story.task("first"), loop))
                .withParams(Map.of("shops", "[1,2,3]")));
    story.attempt(id, 0, AttemptState.SUCCEEDED);
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
    Pools.Frozen busy = story.state.readyQueues().pools().frozen();

    assertThat(story.apply(new QueueCommand.SetPool("p", -1)))
        .isInstanceOf(Decision.Rejected.class);
    story.cancel(id);
    story.ended(id, 2, AttemptState.CANCELLED);

    assertThat(busy.usage("p")).isEqualTo(new Pools.Usage("p", 2, 2, 2));
    assertThat(story.state.readyQueues().pools().frozen().usage("p"))
        .isEqualTo(new Pools.Usage("p", 2, 0, 0));
    assertThat(story.state.runsUsing("p")).isEmpty();
    story.accept(new QueueCommand.SetPool("p", -1));
  }

  @Test
  void theBacklogCountsEachTaskOnceAcrossPages() {
    Story story = new Story();
    for (int n = 0; n < 450; n++) {
      story.submit(
          Submission.of(
              JobSpec.of("team" + n + "/job", Story.task("t").withRunsOn("label" + n % 3))));
    }

    assertThat(Backlog.of(story.state, Supplier::get).values())
        .map(Backlog::waiting)
        .containsExactly(0L, 150L, 150L, 150L);
  }

  @ParameterizedTest
  @EnumSource(names = {"L6", "L7"})
  void fromLevel7AQueueThatAJobOrBackfillNamesCannotBeDeleted(FeatureLevel level) {
    for (boolean byBackfill : List.of(false, true)) {
      Story story = new Story(level);
      story.accept(new QueueCommand.SetQueue("etl", 1));
      var spec =
          new JobSpec("job", Map.of(), byBackfill ? "default" : "etl", 0, List.of(Story.task("t")));
      story.registerJobs(new JobDefinition(spec, 0, "", ""));
      story.accept(new RegistryCommand.PauseJob("job", true));
      if (byBackfill) {
        var order =
            new BackfillOrder("", "job", "etl", 1, true, List.of(new Tick(2_000, 1_000, 0)));
        story.accept(new ScheduleCommand.BeginBackfill(order));
      }

      story.apply(new QueueCommand.SetQueue("etl", 0));
      assertThat(story.state.hasQueue("etl")).isEqualTo(level == FeatureLevel.L7);

      story.accept(new RegistryCommand.ChangeJobs(List.of(new JobChange("job", 1, null)), "ann"));
      story.apply(new QueueCommand.SetQueue("etl", 0));
      assertThat(story.state.hasQueue("etl")).isFalse();
    }
  }
}
