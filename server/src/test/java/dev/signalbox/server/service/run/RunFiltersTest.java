package dev.signalbox.server.service.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ActivityRequest;
import dev.signalbox.api.v1.JobRuns;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.RecentRunsRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunCounts;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The filters of List and the calls of RunStatistics, as a client sends them. */
final class RunFiltersTest {
  private static final Caller ANYONE = Caller.ANONYMOUS;
  private static final Caller TEAM_A =
      new Caller(Caller.Kind.USER, "etl-user", "0123456789", Grants.of(Role.VIEWER, "a"));
  private static final String TICK = "2026-01-31T12:00:00Z";

  private final FakeReplica replica = new FakeReplica();
  private final RunService runs = replica.service(ServiceLimits.DEFAULT, Runnable::run).runs();
  private final StatisticsService statistics = new StatisticsService(replica);

  @BeforeEach
  void submitRuns() {
    replica.finish(submit("a/Report", Cause.SCHEDULE, Origin.NONE), RunState.SUCCEEDED, "");
    replica.finish(submit("b/report", Cause.BACKFILL, new Origin(1, null, 7)), RunState.FAILED, "");
    for (int i = 0; i < 3; i++) {
      replica.finish(submit("a/sql", Cause.SESSION, Origin.NONE), RunState.SUCCEEDED, "");
    }
    submit("load", Cause.MANUAL, Origin.NONE.withStartedBy("analyst"));
    submit("a/Report", Cause.MANUAL, Origin.NONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void listAndCountAgreeOnEachFilter(boolean lacksRuns) {
    if (lacksRuns) {
      replica.lackRuns();
    }
    check(ANYONE, request(), "r7", "r6", "r2", "r1");
    check(ANYONE, request().setSessions(true).setNamespace("a"), "r7", "r5", "r4", "r3", "r1");
    check(ANYONE, request().addCauses("session").addCauses("Schedule"), "r5", "r4", "r3", "r1");
    check(ANYONE, request().setSearch("/REP"), "r7", "r2", "r1");
    check(ANYONE, request().setBackfill("b7"), "r2");
    check(ANYONE, request().setStartedBy("analyst"), "r6");
    check(ANYONE, request().setNamespace("default"), "r6");
    check(ANYONE, request().setEndedAfter(ended(2)), "r2");
    check(ANYONE, request().setEndedBefore(ended(2)), "r1");
    check(ANYONE, request().setLate(true));
    check(TEAM_A, request().setSearch("report"), "r7", "r1");
    assertThat(statistics.count(ANYONE, request().build()).getIncomplete()).isEqualTo(lacksRuns);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recentAnswersInTheOrderOfTheRequest(boolean lacksRuns) {
    if (lacksRuns) {
      replica.lackRuns();
    }
    List<JobRuns> jobs =
        statistics.recent(ANYONE, recent("never", "a/Report", "a/sql").build()).getJobsList();

    assertThat(jobs).extracting(JobRuns::getJob).containsExactly("never", "a/Report", "a/sql");
    assertThat(jobs).extracting(JobRuns::getRunsCount).containsExactly(0, 2, 0);
    assertThat(jobs.get(1).getRunsList())
        .extracting(Run::getState)
        .containsExactly("QUEUED", "SUCCEEDED");
    assertThat(jobs.get(1).getRuns(1).getEndTime()).isEqualTo(ended(1));
  }

  @Test
  void sessionsDoNotShortenAPage() {
    ListResponse first = list(ANYONE, request().setPageSize(3));
    ListResponse last =
        list(ANYONE, request().setPageSize(1).setPageToken(first.getNextPageToken()));

    assertThat(first.getRunsList()).extracting(Run::getId).containsExactly("r7", "r6", "r2");
    assertThat(last.getRunsList()).extracting(Run::getId).containsExactly("r1");
    assertThat(last.getNextPageToken()).isEmpty();
  }

  @Test
  void aListShowsTheCurrentStateAndNoExpiredRun() {
    list(ANYONE, request());
    replica.finish(new RunId(7), RunState.CANCELLED, "");
    replica.forget(new RunId(1));

    assertThat(list(ANYONE, request()).getRunsList())
        .extracting(Run::getState)
        .containsExactly("CANCELLED", "QUEUED", "FAILED");
  }

  @Test
  void onlyScheduledRunsHaveAScheduledTime() throws Exception {
    List<Run> listed = list(ANYONE, request()).getRunsList();

    assertThat(listed).extracting(Run::hasScheduledTime).containsExactly(false, false, true, true);
    assertThat(listed.getLast().getScheduledTime()).isEqualTo(Timestamps.parse(TICK));
  }

  @Test
  void activityHasEveryBucketAndOnlyVisibleRuns() {
    Timestamp since = Timestamps.fromMillis(Timestamps.toMillis(ended(1)) - 60_000);
    ActivityRequest request = activity().setSince(since).build();
    RunCounts none = RunCounts.getDefaultInstance();
    RunCounts ofTeam = RunCounts.newBuilder().setSucceeded(1).build();

    assertThat(statistics.activity(ANYONE, request).getBucketsList())
        .containsExactly(none, ofTeam.toBuilder().setFailed(1).build(), none);
    assertThat(statistics.activity(TEAM_A, request).getBucketsList())
        .containsExactly(none, ofTeam, none);
  }

  @Test
  void badRequestsSayWhatIsWrong() {
    rejected(() -> list(ANYONE, request().addCauses("shedule")), "Did you mean \"schedule\"?");
    rejected(() -> list(ANYONE, request().setBackfill("r7")), "not an id such as b7");
    rejected(
        () -> statistics.activity(ANYONE, activity().clearSince().build()), "since is required");
    rejected(
        () -> statistics.activity(ANYONE, activity().setBuckets(201).build()), "from 1 to 200");
    rejected(
        () -> statistics.activity(ANYONE, activity().setBucketSeconds(0).build()),
        "bucket_seconds 0");
    rejected(() -> statistics.recent(ANYONE, recent("a").setLimit(101).build()), "from 1 to 100");
    rejected(() -> statistics.recent(ANYONE, recent("").build()), "jobs");
    rejected(
        () -> statistics.recent(ANYONE, recent().addAllJobs(Collections.nCopies(101, "a")).build()),
        "the limit is 100");
    rejected(() -> statistics.recent(TEAM_A, recent("a/sql", "b/report").build()), "SB-AUTH-403");
  }

  @Test
  void aSearchByErrorContinuesAfterABoundedNumberOfRuns() {
    RunId wanted = submit("b/load", Cause.MANUAL, Origin.NONE);
    replica.assign(wanted, 0);
    replica.end(wanted, 0, Outcome.failed("Disk 100% full"), false);
    replica.finish(wanted, RunState.FAILED, "timed out");
    for (int i = 0; i < 2_500; i++) {
      replica.finish(submit("b/load", Cause.MANUAL, Origin.NONE), RunState.FAILED, "other");
    }
    ListRequest.Builder search = request().setError("DISK 100%");
    ListResponse first = list(ANYONE, search);
    assertThat(first.getRunsList()).isEmpty();
    ListResponse last = list(ANYONE, search.setPageToken(first.getNextPageToken()));
    assertThat(last.getRunsList())
        .extracting(Run::getMatchedError)
        .containsExactly("task main: Disk 100% full");
    assertThat(last.getNextPageToken()).isEmpty();
    assertThat(list(TEAM_A, search).getRunsList()).isEmpty();
    rejected(() -> statistics.count(ANYONE, search.build()), "not counted");
    rejected(() -> statistics.count(ANYONE, request().setWarning("*").build()), "not counted");
  }

  private void check(Caller caller, ListRequest.Builder request, String... ids) {
    List<Run> listed = list(caller, request).getRunsList();
    assertThat(listed).extracting(Run::getId).as("%s", request).containsExactly(ids);
    RunCounts counts = statistics.count(caller, request.build());
    assertThat(List.of(counts.getQueued(), counts.getSucceeded(), counts.getFailed()))
        .isEqualTo(
            Stream.of("QUEUED", "SUCCEEDED", "FAILED")
                .map(state -> listed.stream().filter(run -> run.getState().equals(state)).count())
                .toList());
  }

  private static void rejected(ThrowingCallable call, String text) {
    assertThatThrownBy(call).isInstanceOf(ServiceException.class).hasMessageContaining(text);
  }

  private RunId submit(String name, Cause cause, Origin origin) {
    JobSpec spec = JobSpec.of(name, TaskSpec.of("main", new Action.Command(List.of("true"))));
    return replica.submitted(new Submission(spec, Map.of("tick", TICK), 0, 0, cause, "", origin));
  }

  private Timestamp ended(long run) {
    return Timestamps.fromMillis(replica.run(new RunId(run)).endedMs());
  }

  private ListResponse list(Caller caller, ListRequest.Builder request) {
    return runs.list(caller, request.build(), Sizing.PROTOBUF);
  }

  private static ListRequest.Builder request() {
    return ListRequest.newBuilder();
  }

  private static ActivityRequest.Builder activity() {
    return ActivityRequest.newBuilder()
        .setSince(Timestamps.EPOCH)
        .setBucketSeconds(60)
        .setBuckets(3);
  }

  private static RecentRunsRequest.Builder recent(String... jobs) {
    return RecentRunsRequest.newBuilder().addAllJobs(List.of(jobs));
  }
}
