package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a registered job that is due every minute. */
class ScheduledRunsTest {
  private static final long MINUTE = 60_000;

  private final Story story = Story.withSlots(5);

  private void registerJobs(Overlap overlap) {
    JobDefinition job = Story.definition("job", Story.task("a"));
    Schedule schedule =
        new Schedule(List.of("* * * * *"), 0, "UTC", 0, Long.MAX_VALUE, CatchUp.LATEST, 0, overlap);
    story.registerJobs(new JobDefinition(job.spec(), 7, schedule, job.text(), ""));
  }

  /** The command with which a leader supplies a job's next scheduled times. */
  private ScheduleCommand.PlanTicks ticks(int count) {
    Plan plan = story.state.plans().needsTicks(1).getFirst();
    long firstMs = (plan.knownMs() / MINUTE + 1) * MINUTE;
    List<Tick> ticks = new java.util.ArrayList<>();
    for (int i = 0; i < count; i++) {
      ticks.add(new Tick(firstMs + i * MINUTE, firstMs + (i - 1) * MINUTE, 3_600));
    }
    return new ScheduleCommand.PlanTicks(
        "job", plan.knownMs(), ticks, firstMs + (count - 1) * MINUTE);
  }

  @Test
  void aTickBeginsOneRunHoweverOftenItsTimeIsProposed() {
    registerJobs(Overlap.ALLOW);
    ScheduleCommand.PlanTicks found = ticks(3);
    story.accept(found);
    assertThat(story.accept(found).events()).as("an answer that comes twice").isEmpty();
    assertThat(story.pass(1_000).events()).isEmpty();
    story.pass(MINUTE);
    assertThat(story.accept(new ClusterCommand.PassTime()).events()).isEmpty();
    assertThat(story.state.runs()).hasSize(1);
    Run run = story.run(new RunId(1));
    assertThat(run.submission().cause()).isEqualTo(Cause.SCHEDULE);
    assertThat(run.submission().priority()).isEqualTo(7);
    assertThat(run.submission().params())
        .containsEntry("tick", "1970-01-01T01:17:00+01:00")
        .containsEntry("window_start", "1970-01-01T01:16:00+01:00");
    story.pass(MINUTE);
    assertThat(story.state.runs()).hasSize(2);
  }

  @Test
  void snapshotPreservesScheduleProgress() throws IOException {
    registerJobs(Overlap.QUEUE);
    story.accept(ticks(3));
    story.pass(MINUTE);
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(StateBytes.of(restored)).isEqualTo(StateBytes.of(story.state));
    restored.apply(story.index + 1, story.nowMs, new ClusterCommand.PassTime());
    assertThat(restored.runs()).hasSize(1);
    restored.apply(story.index + 2, story.nowMs + MINUTE, new ClusterCommand.PassTime());
    assertThat(restored.runs()).as("the next waits for the one before").hasSize(1);
  }

  @Test
  void theNextRunWaitsForTheOneBeforeOrEndsIt() {
    registerJobs(Overlap.QUEUE);
    story.accept(ticks(3));
    story.pass(2 * MINUTE);
    assertThat(story.state.runs()).hasSize(1);
    story.pass(MINUTE);
    assertThat(story.state.runs()).containsOnlyKeys(1L);
    story.cancel(new RunId(1));
    story.pass(0);
    assertThat(story.state.runs()).containsOnlyKeys(2L);

    registerJobs(Overlap.CANCEL);
    story.accept(ticks(3));
    story.pass(MINUTE);
    story.pass(MINUTE);
    assertThat(story.run(new RunId(3)).state()).isEqualTo(RunState.CANCELLED);
    assertThat(story.run(new RunId(4)).state()).isEqualTo(RunState.QUEUED);
  }

  @Test
  void aTickWaitsForItsQueueAndIsNotLost() {
    registerJobs(Overlap.QUEUE);
    story.accept(ticks(3));
    story.accept(new QueueCommand.ConfigureQueue("default", 0));
    story.pass(MINUTE);
    assertThat(story.state.runs()).isEmpty();
    story.accept(new QueueCommand.ConfigureQueue("default", 5));
    story.pass(0);
    assertThat(story.state.runs()).hasSize(1);
  }

  @Test
  void theRuleForDaylightSavingIsInTheLog() {
    Schedule exact =
        new Schedule(List.of("30 2 * * *"), 0, "CET", 0, 9, CatchUp.ALL, 0, Overlap.SKIP)
            .withDst(Schedule.Dst.EXACT);
    var job = new JobDefinition(JobSpec.of("job", Story.task("a")), 0, exact, "", "");
    List<JobChange> changes = List.of(new JobChange("job", 0, job));
    ByteWriter out = new ByteWriter(64);
    JobCodec.writeChanges(changes, out);
    assertThat(JobCodec.readChanges(new ByteReader(out.toByteArray()))).isEqualTo(changes);
  }
}
