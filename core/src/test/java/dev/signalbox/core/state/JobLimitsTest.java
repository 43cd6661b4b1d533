package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import dev.signalbox.core.machine.Decision.Reason;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobLimitsTest {
  private final Story story = Story.withSlots(100);

  private static JobSpec job(int atMost, WhenFull whenFull) {
    return JobSpec.of("job", Story.task("a"))
        .withLimits(new RunLimits("${params.who}", atMost, whenFull));
  }

  private static Submission of(JobSpec job, String who) {
    return Submission.of(job).withParams(Map.of("who", who));
  }

  private RunId submit(int atMost, String who) {
    return story.submit(of(job(atMost, WhenFull.WAIT), who));
  }

  private void fill() {
    story.accept(new AttemptCommand.FillSlots(List.of(Story.WORKER)));
  }

  private List<Long> running() {
    return story.state.runs().values().stream()
        .filter(run -> run.state() == RunState.RUNNING)
        .map(run -> run.id().value())
        .toList();
  }

  private void end(long run) {
    story.ended(new RunId(run), 0, AttemptState.SUCCEEDED);
    fill();
  }

  @Test
  void limitsConcurrencyPerKeyWithoutBlockingOtherKeys() {
    for (String who : List.of("x", "x", "x", "x", "y")) {
      submit(2, who);
    }
    story.submit(Story.task("a"));
    fill();
    assertThat(running()).containsExactly(1L, 2L, 5L, 6L);
    assertThat(story.reject(story.assignment(new RunId(3), 0))).isEqualTo(Reason.QUEUE_FULL);
    end(2);
    assertThat(running()).containsExactly(1L, 3L, 5L, 6L);
  }

  @Test
  void aRunSaysForWhichOthersItWaits() {
    submit(1, "x");
    submit(1, "x");
    fill();
    assertThat(story.why(new RunId(2)))
        .containsExactly(
            waits("waits for r1: the concurrency limit is 1 for job job and key \"x\""));
  }

  private static dev.signalbox.core.reason.Reason waits(String text) {
    return new dev.signalbox.core.reason.Reason("", text, 0, false);
  }

  @Test
  void higherPriorityGoesFirst() {
    submit(1, "x");
    fill();
    submit(1, "x");
    story.submit(of(job(1, WhenFull.WAIT), "x").withPriority(9));
    end(1);
    assertThat(running()).containsExactly(3L);
  }

  @Test
  void aRestoredStateKeepsTheLimit() {
    submit(1, "x");
    submit(1, "x");
    fill();
    State restored = StateBytes.read(StateBytes.of(story.state));
    assertThat(restored.placeable(Story.START_MS)).isFalse();
  }

  @Test
  void aSmallerLimitStopsNothingButStartsNothingMore() {
    for (int i = 0; i < 5; i++) {
      submit(3, "x");
    }
    fill();
    submit(1, "x");
    end(1);
    end(2);
    assertThat(running()).containsExactly(3L);
    end(3);
    assertThat(running()).containsExactly(4L);
  }

  /** One run needs a worker that does not exist, and another waits in a full queue. */
  @Test
  void blockedRunDoesNotBlockOthersWithItsKey() {
    story.accept(new QueueCommand.SetQueue("etl", 1));
    JobSpec inQueue = job(1, WhenFull.WAIT).as("job", "etl", 0);
    story.submit(Submission.of(JobSpec.of("other", Story.task("a")).as("other", "etl", 0)));
    fill();
    story.submit(of(inQueue, "x"));
    JobSpec choosy =
        JobSpec.of("job", Story.task("a").withRunsOn("gpu")).withLimits(inQueue.limits());
    story.submit(of(choosy, "x"));
    submit(1, "x");
    fill();
    assertThat(running()).containsExactly(1L, 4L);
  }

  @Test
  void aNewRunReplacesTheOldest() {
    JobSpec job = job(2, WhenFull.REPLACE);
    for (int i = 0; i < 3; i++) {
      story.submit(of(job, "x"));
      fill();
    }
    assertThat(story.run(new RunId(1)).message()).isEqualTo("replaced by r3");
    assertThat(running()).containsExactly(1L, 2L);
    story.ended(new RunId(1), 0, AttemptState.CANCELLED);
    fill();
    assertThat(running()).containsExactly(2L, 3L);
    // At the limit, each submission cancels the oldest run with its key. The third one cancels r4,
    // which is still queued and so ends immediately.
    story.submit(of(job, "x"));
    story.submit(of(job, "x"));
    story.submit(of(job, "x"));
    assertThat(story.run(new RunId(4)).state()).isEqualTo(RunState.CANCELLED);
  }

  @Test
  void rejectsRunsOverTheLimitIfConfigured() {
    JobSpec job = job(1, WhenFull.REFUSE);
    story.submit(of(job, "x"));
    assertThat(story.reject(new RunCommand.SubmitRun(of(job, "x")))).isEqualTo(Reason.JOB_FULL);
    story.submit(of(job, "y"));
    fill();
    end(1);
    story.submit(of(job, "x"));
  }

  @Test
  void rejectedTickIsSkipped() {
    Schedule each =
        new Schedule(
            List.of(),
            1_000,
            "UTC",
            0,
            Long.MAX_VALUE,
            Schedule.CatchUp.ALL,
            0,
            Schedule.Overlap.ALLOW);
    JobSpec job =
        JobSpec.of("job", Story.task("a")).withLimits(new RunLimits("", 1, WhenFull.REFUSE));
    story.registerJobs(new JobDefinition(job, 0, each, "", ""));
    long first = story.state.plans().get("job").orElseThrow().knownMs();
    List<Tick> ticks =
        List.of(new Tick(first + 1_000, first, 0), new Tick(first + 2_000, first + 1_000, 0));
    story.accept(new ScheduleCommand.PlanTicks("job", first, ticks, first + 2_000));
    story.pass(5_000);
    assertThat(story.state.runs()).hasSize(1);
    assertThat(story.state.plans().delay("job", story.state.clockMs()).skippedMs())
        .isEqualTo(first + 2_000);
  }

  @Test
  void backfillRunsAreNotReplacedAndCauseNoRejections() {
    for (WhenFull whenFull : List.of(WhenFull.REFUSE, WhenFull.REPLACE)) {
      JobSpec job = job(1, whenFull);
      RunId past =
          story.submit(
              new Submission(job, Map.of("who", whenFull.name()), 0, 0, Cause.BACKFILL, ""));
      RunId present = story.submit(of(job, whenFull.name()));
      assertThat(story.state.runs()).containsKeys(past.value(), present.value());
    }
  }

  private void register(int atMost) {
    JobSpec job =
        JobSpec.of("job", Story.task("a")).withLimits(new RunLimits("", atMost, WhenFull.WAIT));
    story.registerJobs(new JobDefinition(job, 0, "# " + atMost, ""));
  }

  @Test
  void aChangedLimitAppliesToRunsThatExist() {
    register(0);
    story.submit("job");
    fill();
    register(1);
    for (int i = 0; i < 3; i++) {
      story.submit("job");
    }
    fill();
    assertThat(running()).containsExactly(1L);

    register(3);
    fill();
    assertThat(running()).containsExactly(1L, 2L, 3L);
    assertThat(story.why(new RunId(4)).getFirst().text()).contains("the concurrency limit is 3");

    register(0);
    fill();
    assertThat(running()).containsExactly(1L, 2L, 3L, 4L);
  }
}
