package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests manual runs, nested calls and pauses of a job that is due every second. */
class ManualRunsTest {
  private static final Tick FIRST = tick(1);

  private static Tick tick(long second) {
    return new Tick(Story.START_MS + second * 1_000, Story.START_MS + (second - 1) * 1_000, 0);
  }

  private static Story scheduled(FeatureLevel level, CatchUp catchUp) {
    Story story = Story.withSlots(5, level);
    Schedule schedule =
        new Schedule(
            List.of(), 1_000, "UTC", 0, Long.MAX_VALUE, catchUp, 3_000, Schedule.Overlap.ALLOW);
    story.registerJobs(
        new JobDefinition(JobSpec.of("job", Story.task("a")), 0, schedule, "name: job", ""));
    List<Tick> ticks = LongStream.rangeClosed(1, 20).mapToObj(ManualRunsTest::tick).toList();
    story.accept(new ScheduleCommand.PlanTicks("job", Story.START_MS, ticks, tick(20).timeMs()));
    return story;
  }

  private static Submission manual(Tick tick, boolean implied) {
    return Submission.of(JobSpec.of("job", Story.task("a")))
        .withParams(tick.params())
        .withOrigin(Origin.ofVersion(1).withImpliedWindow(implied));
  }

  private static List<Plan.Undone> undone(Story story) {
    return story.state.plans().get("job").orElseThrow().undone();
  }

  @Test
  void aRepeatedRequestFindsItsRunAfterTheNextScheduledTime() throws IOException {
    Story story = scheduled(FeatureLevel.CURRENT, CatchUp.NONE);
    RunId run = story.submit(manual(FIRST, true).withRequestId("once"));
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(restored.run(run).orElseThrow().submission().origin().impliedWindow()).isTrue();
    assertThat(story.apply(new RunCommand.SubmitRun(manual(tick(2), true).withRequestId("once"))))
        .isEqualTo(new Decision.Existing(run));
    assertThat(story.reject(new RunCommand.SubmitRun(manual(FIRST, false).withRequestId("once"))))
        .isEqualTo(Decision.Reason.REQUEST_CONFLICT);
  }

  @Test
  void onlyARunThatNamesItsTimeReleasesTheJobsThatWaitForIt() {
    Story story = scheduled(FeatureLevel.CURRENT, CatchUp.NONE);
    story.pass(1_000);
    story.attempt(new RunId(1), 0, AttemptState.FAILED);
    story.attempt(story.submit(manual(FIRST, true)), 0, AttemptState.SUCCEEDED);
    assertThat(undone(story)).hasSize(1);
    story.attempt(story.submit(manual(FIRST, false)), 0, AttemptState.SUCCEEDED);
    assertThat(undone(story)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"L2,false", "L3,true"})
  void aScheduledNestedJobGetsTheWindowOfItsCaller(FeatureLevel level, boolean gets) {
    Story story = scheduled(level, CatchUp.NONE);
    JobSpec caller = JobSpec.of("caller", TaskSpec.of("t", new Action.NestedJob("job", Map.of())));
    RunId run = story.submit(Submission.of(caller).withParams(FIRST.params()));
    assertThat(story.run(run).inputs(1).texts()).isEqualTo(gets ? FIRST.params() : Map.of());
  }

  @ParameterizedTest
  @CsvSource({"L3,NONE,0", "L3,LATEST,1", "L3,WITHIN,3", "L3,ALL,10", "L2,NONE,10"})
  void catchupDecidesForTheTimesOfAShortPause(FeatureLevel level, CatchUp catchUp, int runs)
      throws IOException {
    Story story = scheduled(level, catchUp);
    story.accept(new RegistryCommand.PauseJob("job", true));
    story.pass(10_500);
    story.accept(new RegistryCommand.PauseJob("job", false));
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(restored.plans().get("job")).isEqualTo(story.state.plans().get("job"));
    story.pass(0);
    assertThat(story.state.runs()).hasSize(runs);
    story.pass(1_000);
    assertThat(story.state.runs()).hasSize(runs + 1);
  }

  @ParameterizedTest
  @CsvSource({"LATEST,10", "ALL,10", "ALL,30"})
  void skippingRunsOnlyTheTimesAfterThePause(CatchUp catchUp, int seconds) {
    Story story = scheduled(FeatureLevel.CURRENT, catchUp);
    story.accept(new RegistryCommand.PauseJob("job", true));
    story.pass(seconds * 1_000L + 500);
    story.accept(new RegistryCommand.PauseJob("job", false, true));
    story.pass(0);
    assertThat(story.state.runs()).isEmpty();
    // Resuming dropped the missed scheduled times. Supply the next one from the current time on, as
    // the leader does when none are left.
    Tick next = tick(seconds + 1L);
    story.accept(
        new ScheduleCommand.PlanTicks("job", story.state.clockMs(), List.of(next), next.timeMs()));
    story.pass(1_000);
    assertThat(undone(story)).map(Plan.Undone::timeMs).containsExactly(next.timeMs());
  }
}
