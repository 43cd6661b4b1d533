package dev.signalbox.server.service.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.jobfile.JobFile;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RunWindowsTest {
  private static final Schedule NIGHTLY =
      new Schedule(
          List.of("0 3 * * *"),
          0,
          "Europe/Berlin",
          0,
          Long.MAX_VALUE,
          Schedule.CatchUp.LATEST,
          0,
          Schedule.Overlap.QUEUE);

  private static Submission add(FeatureLevel level, Map<String, String> params) {
    InstantSource noon = InstantSource.fixed(Instant.parse("2026-01-31T12:00:00Z"));
    JobSpec job = JobSpec.of("job", TaskSpec.of("t", new Action.Script("x")));
    return new RunWindows(noon, () -> level).addTo(Submission.of(job).withParams(params), NIGHTLY);
  }

  @Test
  void aManualRunGetsTheWindowOfTheLatestScheduledTime() {
    Submission run = add(FeatureLevel.CURRENT, Map.of("shop", "north"));
    assertThat(run.params())
        .isEqualTo(
            Map.of(
                "shop", "north",
                "tick", "2026-01-31T03:00:00+01:00",
                "window_start", "2026-01-30T03:00:00+01:00",
                "window_end", "2026-01-31T03:00:00+01:00",
                "window_date", "2026-01-30"));
    assertThat(run.origin().impliedWindow()).isTrue();
    assertThat(add(FeatureLevel.L2, Map.of()).params()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-01-10", "2026-01-10 03:00", "2026-01-10T02:00:00Z"})
  void aNamedTimeSelectsItsWindow(String tick) {
    Submission run = add(FeatureLevel.CURRENT, Map.of("tick", tick));
    assertThat(run.params())
        .containsEntry("tick", tick.endsWith("Z") ? tick : "2026-01-10T03:00:00+01:00")
        .containsEntry("window_date", "2026-01-09");
    assertThat(run.origin().impliedWindow()).isFalse();
  }

  @Test
  void theRunTimeIsInTheZoneOfTheScheduleHoweverTheTickIsWritten() throws ExpressionException {
    JobSpec job =
        ((JobFile.Result.Good)
                JobFile.parse(
                    "command: [x, '${run.time}']".getBytes(StandardCharsets.UTF_8),
                    new JobFile.Defaults("job", "/")))
            .spec();
    Submission asked = Submission.of(job).withParams(Map.of("tick", "2026-01-09T21:00:00-05:00"));
    Submission first =
        new RunWindows(InstantSource.system(), () -> FeatureLevel.CURRENT).addTo(asked, NIGHTLY);
    Run run = Run.submitted(new RunId(1), first, 1, 0);
    Run retry =
        Run.submitted(
            new RunId(2),
            RunMetadata.repeating(run, asked, LevelRules.at(FeatureLevel.CURRENT).common()),
            2,
            0);
    for (Run each : List.of(run, retry)) {
      assertThat(each.resolver(0).text("${run.date} ${run.time}"))
          .isEqualTo("2026-01-10 2026-01-10T03:00:00+01:00");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-1-31", "20260131", "2026-02-30", "yesterday", ""})
  void aMistypedTimeIsRejected(String tick) {
    assertThatThrownBy(() -> add(FeatureLevel.CURRENT, Map.of("tick", tick)))
        .isInstanceOf(ServiceException.class)
        .hasMessageContaining("2026-01-31T03:00:00Z");
  }

  @Test
  void aGivenWindowIsNotMixedWithTheLatestOne() {
    Map<String, String> given = Map.of("window_date", "2025-05-05");
    assertThat(add(FeatureLevel.CURRENT, given).params()).isEqualTo(given);
  }

  private static Submission dated(String schedule, String date) {
    return dated("${params.window_date}", schedule, date);
  }

  private static Submission dated(String word, String schedule, String date) {
    return datedJob("{command: ['%s'], schedule: %s}".formatted(word, schedule), date);
  }

  private static List<String> warnings(Submission run) {
    return run.origin().details().carryover().warnings();
  }

  private static Submission datedJob(String job, String date) {
    byte[] text = job.getBytes(StandardCharsets.UTF_8);
    var file = (JobFile.Result.Good) JobFile.parse(text, new JobFile.Defaults("job", "/"));
    return new RunWindows(InstantSource.system(), () -> FeatureLevel.CURRENT)
        .addTo(Submission.of(file.spec()).withParams(Map.of("window_date", date)), file.schedule());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          "0 4 1 * *", window: 1M; 2026-12-01; 2027-01-01T00:00:00Z
          "0 4 1 1 *", window: 12M; 2024-01-01; 2025-01-01T00:00:00Z
          "0 4 * * 1-5"; 2026-01-02; 2026-01-05T04:00:00Z
          "*/5 * * * *", window: 1w; 2026-01-05; 2026-01-12T00:00:00Z
          {cron: "0 3 * * 1", timezone: Europe/Berlin}, window: 1w; 2026-03-23; 2026-03-30T00:00:00+02:00
          "0 4 * * 1-5"; 2026-01-07;
          "0 * * * *"; 2026-01-02;
          """)
  void aDateSelectsALongerWindowIfATaskNeedsItAndWarnsOtherwise(
      String schedule, String date, String end) {
    Submission plain = dated(schedule, date);
    assertThat(plain.params()).isEqualTo(Map.of("window_date", date));
    assertThat(warnings(plain)).hasSize(end == null ? 0 : 1);
    Submission needing = dated("${params.window_end}", schedule, date);
    assertThat(warnings(needing)).isEmpty();
    if (end != null) {
      assertThat(needing.params()).containsEntry("window_end", end);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          "0 7 * * *", window: 1d; 2026-01-03T00:00:00Z; 2026-01-03T07:00:00Z
          "0 7 * * *"; 2026-01-03T07:00:00Z; 2026-01-03T07:00:00Z
          {cron: "0 * * * *", timezone: Europe/Berlin}; 2026-01-03T00:00:00+01:00;
          """)
  void aDateSetsTheBoundsThatATaskNeeds(String schedule, String end, String tick) {
    Map<String, String> params = dated("${params.window_end}", schedule, "2026-01-02").params();
    assertThat(params).containsEntry("window_end", end).containsEntry("window_date", "2026-01-02");
    assertThat(params.get("tick")).isEqualTo(tick);
  }

  @Test
  void aDateInsideAMonthGetsAWarning() {
    assertThat(warnings(dated("'0 4 1 * *', window: 1M", "2026-11-15")))
        .singleElement()
        .asString()
        .contains("only 2026-11-15", "starts on 2026-11-01", "tick=2026-12-01T04:00:00Z");
  }

  @Test
  void aCopyThatReplacesTheWindowGetsTheDayInTheZoneOfTheSchedule() {
    String job =
        """
        schedule: {cron: "0 3 * * *", timezone: America/New_York}
        window: 1d
        sql: select now() as ts
        into: {table: events, mode: window, column: ts}
        """;
    assertThat(datedJob(job, "2026-03-02").params())
        .containsEntry("window_start", "2026-03-02T00:00:00-05:00")
        .containsEntry("window_end", "2026-03-03T00:00:00-05:00");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "command: [./report.sh]",
        "command: [x, '${params.window_date}', '${params.window_end:-}']",
        "sql: select getvariable('window_start')"
      })
  void aTaskThatMayReadTheUnsetBoundsGetsAWarningWithTheScheduledTime(String task) {
    Submission run = datedJob(task + "\nschedule: '0 3 * * *'\nwindow: 1d", "2026-03-02");
    assertThat(run.params()).containsOnlyKeys("window_date");
    assertThat(warnings(run))
        .singleElement()
        .asString()
        .contains("window_start and window_end are not set", "tick=2026-03-03T03:00:00Z");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-02-30", "20260302", "03/02/2026"})
  void aMistypedDateIsReported(String date) {
    assertThat(warnings(dated("'@daily'", date))).singleElement().asString().contains("not a date");
    assertThatThrownBy(() -> dated("${params.window_end}", "'@daily'", date))
        .isInstanceOf(ServiceException.class)
        .hasMessageContaining("not a date");
  }

  @Test
  void registeredJobsAndJobFilesBothGetOne() {
    Services runs = new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
    JobDocument document =
        JobDocument.newBuilder()
            .setName("nightly")
            .setText("schedule: '@daily'\ncommand: [echo, '${params.window_date}']")
            .build();
    runs.jobs()
        .apply(Caller.ANONYMOUS, ApplyJobsRequest.newBuilder().addDocuments(document).build())
        .toCompletableFuture()
        .join();
    for (RunRequest.Builder request :
        List.of(
            RunRequest.newBuilder().setJob("nightly"),
            RunRequest.newBuilder().setDocument(document))) {
      String id =
          runs.submits()
              .run(Caller.ANONYMOUS, request.build())
              .toCompletableFuture()
              .join()
              .getId();
      GetRequest get = GetRequest.newBuilder().setRun(id).build();
      assertThat(runs.runs().get(Caller.ANONYMOUS, get).getParamsMap().get("window_date"))
          .matches("\\d{4}-\\d\\d-\\d\\d");
    }
  }
}
