package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.Overlap;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A run that fills its namespace's quota of one run must not block its own replacement. */
class ReplacingAtQuotaTest {
  private static final long MINUTE = 60_000;
  private static final RunId FIRST = new RunId(1);
  private static final JobSpec PLAIN = JobSpec.of("a/job", Story.task("t"));
  private static final JobSpec REPLACING = PLAIN.withLimits(new RunLimits("", 1, WhenFull.REPLACE));

  private Story story = atLevel(FeatureLevel.CURRENT);

  private static Story atLevel(FeatureLevel level) {
    Story story = Story.withSlots(2, level);
    var quota = new Quota(0, 1, 100, List.of(), List.of());
    var policy = NamespacePolicy.unrestricted("a").with(quota, "");
    story.accept(new ChangeSettings(List.of(), List.of(policy)));
    return story;
  }

  /** Registers the job for every minute, and creates its first run. */
  private void schedule(JobSpec job, Overlap overlap) {
    var schedule =
        new Schedule(List.of(), MINUTE, "UTC", 0, Long.MAX_VALUE, Schedule.CatchUp.ALL, 0, overlap);
    story.registerJobs(new JobDefinition(job, 0, schedule, "", ""));
    List<Tick> ticks =
        LongStream.rangeClosed(1, 9)
            .mapToObj(n -> new Tick(story.nowMs + n * MINUTE, 0, 0))
            .toList();
    story.accept(
        new ScheduleCommand.PlanTicks("a/job", story.nowMs, ticks, ticks.getLast().timeMs()));
    story.pass(MINUTE);
  }

  private String submit(JobSpec job) {
    return story.apply(new RunCommand.SubmitRun(Submission.of(job))).toString();
  }

  private boolean isStopping(RunId run) {
    return story.run(run).stop().requested();
  }

  @Test
  void overlapCancelStopsTheRunThatFillsTheQuotaAndTakesItsPlace() {
    schedule(PLAIN, Overlap.CANCEL);
    story.assign(FIRST, 0);
    story.pass(MINUTE);
    assertThat(isStopping(FIRST)).isTrue();
    assertThat(story.state.runs()).containsOnlyKeys(1L);
    assertThat(story.state.delay("a/job").waitsFor()).contains("1 of 1 live runs");
    assertThat(story.state.nextDueMs()).as("the leader has nothing to do meanwhile").isEmpty();
    story.ended(FIRST, 0, AttemptState.CANCELLED);
    assertThat(story.state.runs()).containsOnlyKeys(2L);
  }

  @Test
  void overlapCancelReplacesAQueuedRunAtOnce() {
    schedule(PLAIN, Overlap.CANCEL);
    story.pass(MINUTE);
    assertThat(story.state.runs()).containsOnlyKeys(2L);
  }

  @Test
  void aTimeThatTheConcurrencyLimitRejectsCancelsNothing() {
    schedule(PLAIN.withLimits(new RunLimits("", 1, WhenFull.REFUSE)), Overlap.CANCEL);
    story.pass(MINUTE);
    assertThat(isStopping(FIRST)).isFalse();
  }

  @Test
  void aScheduledRunReplacesByItsConcurrencyLimit() {
    schedule(REPLACING, Overlap.ALLOW);
    story.assign(FIRST, 0);
    story.pass(MINUTE);
    assertThat(isStopping(FIRST)).isTrue();
    assertThat(story.state.runs()).containsOnlyKeys(1L, 2L);
  }

  @Test
  void submissionsReplaceEachOtherWithoutPilingUp() {
    submit(REPLACING);
    story.assign(FIRST, 0);
    for (long next = 2; next < 5; next++) {
      submit(REPLACING);
      assertThat(story.state.runs()).containsOnlyKeys(1L, next);
    }
    assertThat(isStopping(FIRST)).isTrue();
    assertThat(submit(JobSpec.of("a/other", Story.task("t")))).contains("SB-QUOTA-429");
  }

  @Test
  void aRunThatReplacesNothingNeedsRoom() {
    story.registerJobs(new JobDefinition(REPLACING, 0, "", ""));
    story.submit(Submission.of(JobSpec.of("a/other", Story.task("t"))));
    assertThat(submit(REPLACING)).contains("SB-QUOTA-429");
    story.cancel(FIRST);
    story.submit("a/job");
    story.accept(new RegistryCommand.PauseJob("a/job", true));
    assertThat(submit(REPLACING)).contains("SB-QUOTA-429");
  }

  @Test
  void nothingIsCancelledWhileStoredOutputWouldBlockTheNewRun() {
    var job = JobSpec.of("a/job", Story.task("t"), Story.task("u")).withLimits(REPLACING.limits());
    schedule(job, Overlap.CANCEL);
    story.assign(FIRST, 0);
    Outcome large = Outcome.exited(0).withOutputBytes(100);
    story.accept(new AttemptCommand.ReportEnded(story.key(FIRST, 0), large, 0, 0));
    story.pass(MINUTE);
    assertThat(submit(job)).contains("SB-QUOTA-429");
    assertThat(isStopping(FIRST)).isFalse();
    assertThat(story.state.nextDueMs()).isEmpty();
  }

  @Test
  void levelFourReplacesNothingUntilTheLevelIsRaised() {
    story = atLevel(FeatureLevel.L4);
    schedule(REPLACING, Overlap.CANCEL);
    story.pass(MINUTE);
    assertThat(submit(REPLACING)).contains("SB-QUOTA-429");
    assertThat(isStopping(FIRST)).isFalse();
    assertThat(story.state.nextDueMs()).isEmpty();
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L5));
    assertThat(story.state.nextDueMs()).isPresent();
    story.pass(0);
    assertThat(story.state.runs()).containsOnlyKeys(2L);
  }
}
