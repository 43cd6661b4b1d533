package dev.signalbox.server.service.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Timestamps;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListUpcomingRequest;
import dev.signalbox.api.v1.ListUpcomingResponse;
import dev.signalbox.api.v1.UpcomingJob;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.registry.RegisteredJob;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.common.Roles;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JobListsTest {
  private static final Caller CALLER = Caller.ANONYMOUS;
  private static final long MIDNIGHT_MS = Instant.parse("2099-01-01T00:00:00Z").toEpochMilli();

  private final FakeReplica replica = new FakeReplica();
  private final JobService jobs =
      replica.service(ServiceLimits.DEFAULT, Thread::startVirtualThread).jobs();

  private void apply(String name, String keys) {
    apply(name, keys, Map.of());
  }

  private void apply(String name, String keys, Map<String, Integer> expected) {
    var request = ApplyJobsRequest.newBuilder().putAllExpectedVersions(expected);
    request.addDocumentsBuilder().setName(name).setText("script: x\n" + keys);
    jobs.apply(CALLER, request.build()).toCompletableFuture().join();
  }

  private String inPagesOfTwo(String order) {
    var request = ListJobsRequest.newBuilder().setOrder(order).setPageSize(2);
    StringBuilder names = new StringBuilder();
    do {
      var page = jobs.list(CALLER, request.build(), () -> {});
      page.getJobsList().forEach(job -> names.append(job.getName()));
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return names.toString();
  }

  private ListUpcomingResponse upcoming(String namespace, int limit) {
    return new UpcomingTimes(jobs.replica().state(), MIDNIGHT_MS)
        .list(
            CALLER,
            ListUpcomingRequest.newBuilder().setNamespace(namespace).setLimit(limit).build(),
            () -> {});
  }

  @Test
  void sortOrderIsStableAcrossPages() {
    apply("a", "");
    apply("b", "owner: Sales\nschedule: {every: 1h, start: 2098-01-01}");
    apply("c", "owner: data team\nschedule: {every: 1h}\npaused: true");
    apply("d", "owner: data\nschedule: {every: 1h, start: 2097-01-01}");
    apply("e", "owner: data team\nschedule: {every: 1h}");
    assertThat(Stream.of("", "-name", "owner", "-owner", "next", "-next").map(this::inPagesOfTwo))
        .containsExactly("abcde", "edcba", "dceba", "abecd", "edbac", "cabde");
    assertThatThrownBy(() -> inPagesOfTwo("size")).hasMessageContaining("is not one of");
  }

  @Test
  void upcomingJobsComeSoonestFirstAndSayWhatIsLeftOut() {
    apply("early", "schedule: 0 3,12,13 * * *");
    apply("evening", "schedule: 0 20 * * *");
    apply("often", "schedule: '* 1-4 * * *'");
    apply("paused", "schedule: 0 2 * * *\npaused: true");
    apply("third", "schedule: 0 4 * * *");
    var found = upcoming("", 2);
    assertThat(found.getTotal()).isEqualTo(3);
    assertThat(found.getJobsList())
        .map(job -> job.getJob() + " " + job.getTimesCount() + " " + job.hasLastTime())
        .containsExactly("often 48 true", "early 2 false");
    assertThat(Timestamps.toString(found.getJobs(0).getLastTime())).endsWith("T04:59:00Z");
  }

  @Test
  void theIndexOfUpcomingJobsAgreesWithAScanOfTheirNamespace() {
    var random = new Random(Long.getLong("signalbox.seed", 0));
    replica.pass(MIDNIGHT_MS - 6 * 3_600_000);
    for (int n = 0; n < 40; n++) {
      apply(
          "j" + n,
          "schedule: {cron: 0 %d * * *, timezone: %s}\npaused: %s"
              .formatted(random.nextInt(24), n % 2 == 0 ? "UTC" : "Asia/Tokyo", n % 9 == 0));
    }
    // Some schedules have no computed times, and the first time of others has passed.
    for (Plan plan : replica.state().plans().needsTicks(30)) {
      var found = new ScheduleTimes(plan.schedule()).next(plan, replica.state().clockMs(), 2);
      var _ =
          replica.apply(
              new ScheduleCommand.PlanTicks(
                  plan.job(), plan.knownMs(), found.ticks(), found.untilMs()));
    }

    for (int limit : List.of(1, 5, 100)) {
      assertThat(upcoming("", limit)).isEqualTo(upcoming("default", limit));
    }
    assertThat(upcoming("", 100).getJobsList())
        .hasSizeGreaterThan(10)
        .hasSize(
            (int)
                replica.jobs().all().stream()
                    .filter(
                        job ->
                            !job.paused()
                                && !new ScheduleTimes(job.schedule())
                                    .between(MIDNIGHT_MS + 1, MIDNIGHT_MS + 12 * 3_600_000, 1)
                                    .isEmpty())
                    .count());
  }

  @Test
  void aPageWithoutFiltersHasTheJobsAndTheTotalOfASearch() {
    List.of("a/j1", "a/j2", "a-b/j", "b/j1", "b/j2", "b/j3", "bj", "j")
        .forEach(job -> apply(job, ""));
    assertThat(replica.jobs().inNamespace("a").map(RegisteredJob::name))
        .containsExactly("a/j1", "a/j2");
    assertThat(replica.jobs().inNamespace("default").map(RegisteredJob::name))
        .containsExactly("bj", "j");
    var member = new Caller(Caller.Kind.USER, "ann", "t", Grants.of(Role.VIEWER, "b"));
    for (Caller caller : List.of(CALLER, member)) {
      for (String namespace :
          caller.equals(member) ? List.of("", "b") : List.of("", "a", "default")) {
        var request = ListJobsRequest.newBuilder().setNamespace(namespace).setPageSize(2);
        long listed = 0;
        do {
          var page = jobs.list(caller, request.build(), () -> {});
          assertThat(page.getTotal()).isGreaterThan(1);
          assertThat(page)
              .isEqualTo(jobs.list(caller, request.clone().setSearch("j").build(), () -> {}));
          listed += page.getJobsCount();
          request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        assertThat(listed)
            .isEqualTo(
                replica.jobs().all().stream()
                    .map(RegisteredJob::name)
                    .filter(Roles.listed(caller, namespace.isEmpty() ? "" : namespace + "/"))
                    .count());
      }
    }
  }

  @Test
  void namespaceIsFoundAfterSkippingALargeOne() {
    IntStream.range(0, 510).forEach(at -> apply("a/j" + at, "schedule: 0 1 * * *"));
    apply("b/only", "schedule: 0 2 * * *");
    assertThat(upcoming("b", 0).getJobsList()).map(UpcomingJob::getJob).containsExactly("b/only");
    assertThat(upcoming("a", 0).getTotal()).isEqualTo(510);
  }

  @Test
  void aChangeOfAnUnexpectedVersionIsRejectedButARepeatIsNot() {
    apply("a", "", Map.of("a", 0));
    apply("a", "owner: first", Map.of("a", 1));
    apply("a", "owner: first", Map.of("a", 1));
    for (int stale : List.of(0, 1)) {
      assertThatThrownBy(() -> apply("a", "owner: second", Map.of("a", stale)))
          .hasMessageContaining("changed concurrently");
    }
    assertThat(jobs.registered(CALLER, Role.VIEWER, "a").metadata().owner()).isEqualTo("first");
  }
}
