package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJob;
import dev.signalbox.api.v1.ArmadaJobsAnswer;
import dev.signalbox.api.v1.ArmadaJobsQuery;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.armada.scripted.Events;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a stale state is never reported as current. */
final class FreshnessTest {
  private static final String Q = "etl";
  private static final String SET = "nightly";

  @TempDir Path dir;
  private Fixture fixture;
  private String job;

  @BeforeEach
  void begin() throws Exception {
    fixture = new Fixture(dir);
    job = fixture.armada.jobs().newId();
  }

  @AfterEach
  void end() throws Exception {
    fixture.close();
  }

  /** Sets the job to RUNNING in the fake Armada, and emits the event. */
  private void runs() {
    fixture.armada.jobs().set(Q, SET, job, JobState.RUNNING);
    fixture.armada.say(Q, SET, Events.running(job));
  }

  private void succeeds() {
    fixture.armada.jobs().set(Q, SET, job, JobState.SUCCEEDED);
    fixture.armada.say(Q, SET, Events.succeeded(job));
  }

  private JobState state() {
    return JobsGrpc.newBlockingStub(fixture.channel())
        .getJobStatus(JobStatusRequest.newBuilder().addJobIds(job).build())
        .getJobStatesOrThrow(job);
  }

  private ArmadaJobsAnswer answer() {
    ArmadaJobsQuery query = ArmadaJobsQuery.newBuilder().setQueue(Q).setJobSet(SET).build();
    return ArmadaGrpc.newBlockingStub(fixture.channel())
        .getJobs(ArmadaJobsRequest.newBuilder().addQueries(query).build())
        .getAnswers(0);
  }

  @Test
  void rejectedStreamsDoNotMakeAnAnswerFresh() {
    runs();
    Fixture.until(() -> fixture.state(Q, SET, job) == State.RUNNING);
    fixture.armada.reject(Status.PERMISSION_DENIED.withDescription("may not watch"));
    succeeds();
    Fixture.until(() -> fixture.ask(Q, SET, job).getError().contains("may not watch"));
    String old = fixture.ask(Q, SET, job).getError();
    assertThat(old).startsWith("as of 20");
    int tries = fixture.armada.cursors().size();
    while (fixture.armada.cursors().size() < tries + 10) {
      assertThat(fixture.ask(Q, SET, job).getError()).isEqualTo(old);
    }
    // The query is forwarded to Armada, and the response is cached.
    Fixture.until(() -> state() == JobState.SUCCEEDED);
    assertThat(fixture.state(Q, SET, job)).isEqualTo(State.SUCCEEDED);
  }

  @Test
  @Tag("slow")
  void aJobSetThatIsAskedAboutIsNotDropped() throws Exception {
    Duration retention = Duration.ofMillis(200);
    fixture.end();
    fixture.begin(Fixture.TIMEOUTS, new ArmadaConfig.Login.None(), retention);
    runs();
    succeeds();
    Instant end = Instant.now().plus(retention.multipliedBy(5));
    while (Instant.now().isBefore(end)) {
      assertThat(fixture.state(Q, SET, job)).isEqualTo(State.SUCCEEDED);
    }
    assertThat(fixture.armada.cursors()).containsExactly("");
  }

  @Test
  void partialHistoryIsNotServed() {
    runs();
    fixture.armada.hold();
    succeeds();
    CompletableFuture<JobServiceResponse> old =
        CompletableFuture.supplyAsync(() -> fixture.ask(Q, SET, job));
    Fixture.until(() -> fixture.armada.cursors().size() == 1);
    // The cache has read only the outdated RUNNING event, so it must forward these queries to
    // Armada.
    for (int i = 0; i < 100; i++) {
      assertThat(state()).isEqualTo(JobState.SUCCEEDED);
    }
    assertThat(old).isNotDone();
    fixture.armada.release();
    assertThat(old.join().getState()).isEqualTo(State.SUCCEEDED);
  }

  @Test
  void partialHistoryIsNotSentToPeers(@TempDir Path other) throws Exception {
    runs();
    fixture.armada.hold();
    succeeds();
    try (Fixture second = Fixture.following(fixture, other)) {
      CompletableFuture<JobServiceResponse> old =
          CompletableFuture.supplyAsync(() -> second.ask(Q, SET, job));
      Fixture.until(() -> fixture.armada.cursors().size() == 1);
      // Wait until the first server has the partial history.
      Fixture.until(() -> events() == 1);
      assertThat(old).isNotDone();
      fixture.armada.release();
      assertThat(old.join().getState()).isEqualTo(State.SUCCEEDED);
      assertThat(old.join().getError()).isEmpty();
      assertThat(fixture.armada.cursors()).hasSize(1);
    }
  }

  private long events() {
    return ArmadaGrpc.newBlockingStub(fixture.channel())
        .listJobSets(ListArmadaJobSetsRequest.getDefaultInstance())
        .getFigures()
        .getEvents();
  }

  @Test
  void queryReportsACatchUpTimeout() throws Exception {
    fixture.end();
    fixture.begin(new Subscription.Timeouts(600_000, 60_000, 20, 200, 100, 200));
    String ended = fixture.armada.jobs().newId();
    fixture.armada.say(Q, SET, Events.succeeded(ended));
    runs();
    fixture.armada.hold();
    Fixture.until(() -> fixture.state(Q, SET, ended) == State.SUCCEEDED);
    JobServiceResponse unknown = fixture.ask(Q, SET, job);
    assertThat(unknown.getState()).isEqualTo(State.CONNECTION_ERR);
    assertThat(unknown.getError()).isEqualTo("the job set's events are still being read");
    ArmadaJobsAnswer half = answer();
    assertThat(half.getJobsList()).extracting(ArmadaJob::getId).containsExactly(ended);
    assertThat(half.hasAsOf()).isFalse();
    assertThat(half.getProblem()).isEqualTo(unknown.getError());

    fixture.armada.release();
    Fixture.until(() -> fixture.state(Q, SET, job) == State.RUNNING);
    assertThat(answer().getProblem()).isEmpty();
    assertThat(answer().getJobsList()).hasSize(2);
  }

  @Test
  @Tag("slow")
  void unresponsiveStreamIsDatedByItsLastMessage() throws Exception {
    fixture.end();
    fixture.begin(new Subscription.Timeouts(600_000, 300, 20, 200, 100, 200));
    runs();
    Fixture.until(() -> fixture.state(Q, SET, job) == State.RUNNING);
    fixture.armada.hold();
    Instant silent = Instant.now();
    Fixture.until(() -> !answer().getProblem().isEmpty());
    Instant asOf = Instant.ofEpochSecond(answer().getAsOf().getSeconds());
    assertThat(asOf).isBeforeOrEqualTo(silent).isAfter(silent.minusSeconds(20));
    // Wait for several reconnections that deliver nothing.
    int tries = fixture.armada.cursors().size();
    Fixture.until(() -> fixture.armada.cursors().size() > tries + 3);
    assertThat(Instant.ofEpochSecond(answer().getAsOf().getSeconds())).isEqualTo(asOf);
  }
}
