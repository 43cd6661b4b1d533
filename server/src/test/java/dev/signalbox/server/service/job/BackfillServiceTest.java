package dev.signalbox.server.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.ControlBackfillRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.ListBackfillsRequest;
import dev.signalbox.api.v1.PreviewScheduleRequest;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackfillServiceTest {
  private static final Caller CALLER = Caller.ANONYMOUS;

  private final Services runs =
      new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
  private final BackfillService backfills = runs.backfills();

  @BeforeEach
  void keep() {
    keep("noon", "schedule: {cron: 0 12 * * *, start: 2023-01-01, end: 2024-01-01}\nscript: x");
    keep("berlin", "schedule: {cron: 0 12 * * *, timezone: Europe/Berlin}\nscript: x");
    keep("byhand", "script: x");
  }

  private void keep(String name, String text) {
    ApplyJobsRequest request =
        ApplyJobsRequest.newBuilder()
            .addDocuments(JobDocument.newBuilder().setName(name).setText(text))
            .build();
    runs.jobs().apply(CALLER, request).toCompletableFuture().join();
  }

  private static BackfillRequest.Builder request(String job, String from, String to) {
    return BackfillRequest.newBuilder().setJob(job).setFrom(from).setTo(to);
  }

  private List<String> times(BackfillRequest.Builder request) {
    return backfills.begin(CALLER, request.setDryRun(true).build()).getWaitingList().stream()
        .map(tick -> Timestamps.toString(tick.getTime()))
        .toList();
  }

  @Test
  void runsTheScheduledTimesInTheRange() {
    assertThat(times(request("noon", "2023-01-02T15:00:00Z", "2023-01-04T15:00:00Z")))
        .containsExactly("2023-01-03T12:00:00Z", "2023-01-04T12:00:00Z");
    assertThat(times(request("noon", "2023-01-02", "2023-01-03").setNewestFirst(true)))
        .containsExactly("2023-01-03T12:00:00Z", "2023-01-02T12:00:00Z");
    assertThat(times(request("berlin", "2023-07-02", "2023-07-02")))
        .containsExactly("2023-07-02T10:00:00Z");
    assertThat(backfills.list(CALLER, ListBackfillsRequest.getDefaultInstance()).getBackfillsList())
        .as("nothing was begun")
        .isEmpty();
  }

  @Test
  void downstreamJobsRunForAllAffectedTimes() {
    keep("orders", "schedule: '@daily'\nscript: x");
    keep("report", "schedule: '@daily'\nwindow: 3d\nafter: orders\nscript: x");
    keep("yearly", "schedule: '@yearly'\nafter: report\nscript: x");
    keep("other", "schedule: '@daily'\nafter: noon\nscript: x");
    Backfill begun =
        backfills.begin(
            CALLER, request("orders", "2024-02-01", "2024-02-03").setDownstream(true).build());
    assertThat(begun.getRuns()).isEqualTo(3);
    assertThat(begun.getDownstreamList())
        .extracting(each -> each.getJob() + " " + each.getRuns())
        .containsExactly("report 5", "yearly 1");
    assertThat(begun.getDownstream(0).getBegun()).as("it waits for orders").isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "noon, 2022-12-31, 2023-01-02, before the schedule's start",
    "noon, 2023-12-31, 2024-01-03, after the schedule's end",
    "berlin, 2023-12-31, 2999-01-03, in the future",
    "noon, 2023-12-31, 2023-12-30, before its start",
    "noon, 2023-12-31T13:00:00Z, 2023-12-31T14:00:00Z, has no scheduled time in that range",
    "noon, 2023-12-41, 2023-12-30, is not a time",
    "byhand, 2023-12-31, 2023-12-31, has no schedule",
  })
  void invalidRangeIsRejected(String job, String from, String to, String why) {
    BackfillRequest request = request(job, from, to).build();
    var rejected =
        catchThrowableOfType(ServiceException.class, () -> backfills.begin(CALLER, request));
    assertThat(rejected.getMessage()).startsWith("SB-BACKFILL-400: ").contains(why);
  }

  @Test
  void backfillCanBeStartedTrackedAndEnded() {
    Backfill begun =
        backfills.begin(CALLER, request("noon", "2023-01-02", "2023-01-04").setAtMost(2).build());
    assertThat(begun.getId()).isEqualTo("b1");
    assertThat(begun.getRuns()).isEqualTo(3);
    assertThat(begun.getRunningList()).hasSize(2);
    assertThat(begun.getWaitingList()).hasSize(1);
    BackfillRequest again = request("noon", "2023-01-04", "2023-01-05").build();
    assertThat(
            catchThrowableOfType(ServiceException.class, () -> backfills.begin(CALLER, again))
                .getMessage())
        .startsWith("SB-BACKFILL-409: the range overlaps the live backfill b1");
    var cancel = ControlBackfillRequest.newBuilder().setBackfill("b1").setAction("CANCEL").build();
    assertThat(backfills.control(CALLER, cancel).getState()).isEqualTo("CANCELLED");
    var lost = ControlBackfillRequest.newBuilder().setBackfill("b9").setAction("PAUSE").build();
    assertThat(
            catchThrowableOfType(ServiceException.class, () -> backfills.control(CALLER, lost))
                .code()
                .id())
        .isEqualTo("SB-BACKFILL-404");
  }

  @Test
  void aTriggeredJobShowsItsTimesInTheZoneOfItsRange() {
    keep("load", "schedule: {cron: 0 3 * * *, timezone: Europe/Berlin}\nscript: x\nproduces: a");
    keep("revenue", "on: {all: a}\nscript: x");
    var request = PreviewScheduleRequest.newBuilder().setJob("revenue").build();
    assertThat(new JobDetailService(runs.jobs()).previewSchedule(CALLER, request).getTimeZone())
        .isEqualTo("Europe/Berlin");
  }
}
