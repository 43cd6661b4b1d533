package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.alert.AlertChannel;
import dev.signalbox.core.alert.AlertCodec;
import dev.signalbox.core.alert.Incident;
import dev.signalbox.core.alert.Outbox;
import dev.signalbox.core.alert.Unresolved;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.BusinessCalendar;
import dev.signalbox.core.registry.Holidays;
import dev.signalbox.core.registry.JobAlerts;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.JobCodec;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.JobMetadata;
import dev.signalbox.core.registry.JobRetention;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Run;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How metadata, calendars and approval alerts are stored. */
class JobSettingsTest {
  private static final JobMetadata METADATA = new JobMetadata("Orders", "ann", List.of("finance"));
  private static final Schedule SCHEDULE =
      new Schedule(
              List.of("@daily"),
              0,
              "UTC",
              0,
              Long.MAX_VALUE,
              Schedule.CatchUp.LATEST,
              0,
              Schedule.Overlap.QUEUE)
          .withCalendar(
              new BusinessCalendar(
                  List.of(DayOfWeek.SUNDAY),
                  Holidays.NONE.plus(LocalDate.of(2026, 12, 25)),
                  List.of(3, -1),
                  1));

  private final Story story = Story.withSlots(1);

  private static JobDefinition job(Schedule schedule, JobMetadata metadata) {
    return new JobDefinition(
        JobSpec.of("a", Story.task("a")), 0, schedule, JobAlerts.NONE, "", "", "", metadata);
  }

  private static AlertChannel channel(AlertEvent event) {
    return new AlertChannel(event.word(), List.of(event), List.of(AlertChannel.ALL), false, 1);
  }

  private static ByteWriter written(Consumer<ByteWriter> write) {
    ByteWriter out = new ByteWriter(16);
    write.accept(out);
    return out;
  }

  private static Optional<Feature> feature(JobDefinition job) {
    return written(out -> JobCodec.writeChanges(List.of(new JobChange("a", 0, job)), out))
        .newestFeature();
  }

  @Test
  void aRegisteredJobIsReadBack() {
    story.registerJobs(job(SCHEDULE, METADATA));
    RegisteredJob job = story.state.jobs().get("a").orElseThrow().paused(true);
    RegisteredJob read =
        JobCodec.read(new ByteReader(written(out -> JobCodec.write(job, out)).toByteArray()));
    assertThat(read.schedule()).isEqualTo(SCHEDULE);
    assertThat(read.metadata()).isEqualTo(METADATA);
  }

  @Test
  void onlyTheFirstVersionDecidesWhetherAJobIsPaused() {
    JobDefinition paused =
        job(
            Schedule.NONE,
            new JobMetadata("", "", List.of(), JobRetention.NONE, true, "", List.of()));
    assertThat(feature(paused)).contains(Feature.INITIALLY_PAUSED);
    story.registerJobs(paused);
    story.registerJobs(job(Schedule.NONE, METADATA));
    assertThat(story.state.jobs().isPaused("a")).isTrue();
    story.accept(new RegistryCommand.PauseJob("a", false));
    story.registerJobs(paused);
    assertThat(story.state.jobs().isPaused("a")).isFalse();
  }

  @Test
  void onlyTheNewSettingsNeedTheirFeatures() {
    assertThat(feature(job(Schedule.NONE, JobMetadata.NONE))).isEmpty();
    assertThat(feature(job(SCHEDULE, JobMetadata.NONE))).contains(Feature.CALENDARS);
    assertThat(feature(job(Schedule.NONE, METADATA))).contains(Feature.JOB_METADATA);
    AlertChannel channel = channel(AlertEvent.APPROVAL);
    assertThat(written(out -> AlertCodec.write(List.of(channel), out)).newestFeature())
        .contains(Feature.APPROVALS);
    assertThat(channel.at(FeatureLevel.L3).on()).isEmpty();
  }

  @Test
  void anApprovalReachesTheChannelsForApprovalsOrFailures() {
    story.accept(
        AlertsTest.channels(
            channel(AlertEvent.APPROVAL), channel(AlertEvent.FAILURE), channel(AlertEvent.LATE)));
    story.registerJobs(job(Schedule.NONE, METADATA));
    Run run = story.run(story.submit("a"));
    List<Outbox> boxes =
        story.state.alerts().approval(run, "Publish?", story.state.jobs(), 1, 2).outboxes();
    assertThat(boxes)
        .map(box -> box.gathering().count(AlertEvent.APPROVAL))
        .containsExactly(1, 1, 0);
    assertThat(boxes.getFirst().gathering().incidents())
        .containsExactly(
            new Incident(
                AlertEvent.APPROVAL, "a", 1, 2, "Publish?", "", METADATA, "", Unresolved.NONE));
    assertThat(boxes.getLast().gathering().counts()).hasSize(4);
    List<byte[]> stored =
        boxes.stream()
            .map(box -> written(out -> AlertCodec.write(box, out)).toByteArray())
            .toList();
    assertThat(AlertCodec.read(stored, List.of()).outboxes()).isEqualTo(boxes);
  }
}
