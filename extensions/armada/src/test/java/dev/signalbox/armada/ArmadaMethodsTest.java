package dev.signalbox.armada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.armada.EventGrpc;
import dev.signalbox.api.armada.EventStreamMessage;
import dev.signalbox.api.armada.JobErrorsRequest;
import dev.signalbox.api.armada.JobSetRequest;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobStatusResponse;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.JobSubmitRequestItem;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.armada.SubmitGrpc;
import dev.signalbox.api.jobservice.JobServiceResponse.State;
import dev.signalbox.armada.scripted.Events;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that current Armada clients can use the proxy in place of Armada. */
final class ArmadaMethodsTest {
  private static final String Q = "etl";
  private static final String SET = "nightly";
  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> AS_OF =
      Metadata.Key.of("signalbox-as-of", Metadata.ASCII_STRING_MARSHALLER);

  @TempDir Path dir;
  private Fixture fixture;

  @BeforeEach
  void begin() throws Exception {
    fixture = new Fixture(dir);
  }

  @AfterEach
  void end() throws Exception {
    fixture.close();
  }

  private String submit(ClientInterceptor... interceptors) {
    return SubmitGrpc.newBlockingStub(fixture.channel())
        .withInterceptors(interceptors)
        .submitJobs(
            JobSubmitRequest.newBuilder()
                .setQueue(Q)
                .setJobSetId(SET)
                .addJobRequestItems(JobSubmitRequestItem.newBuilder().setClientId("mine"))
                .build())
        .getJobResponseItems(0)
        .getJobId();
  }

  private JobStatusResponse status(String... jobs) {
    return JobsGrpc.newBlockingStub(fixture.channel())
        .getJobStatus(JobStatusRequest.newBuilder().addAllJobIds(List.of(jobs)).build());
  }

  private JobState state(String job) {
    return status(job).getJobStatesOrThrow(job);
  }

  @Test
  void submittedJobIsCachedBeforeAnyQuery() throws Exception {
    fixture.end();
    // Restart with long timeouts, because a slow machine may need a while to open the event stream.
    fixture.begin(new Subscription.Timeouts(600_000, 60_000, 20, 200, 60_000, 60_000));
    String job = submit();
    // This query blocks until the cache has read all of the job set's past events.
    assertThat(fixture.state(Q, SET, job)).isEqualTo(State.SUBMITTED);
    assertThat(state(job)).isIn(JobState.SUBMITTED, JobState.QUEUED);
    fixture.armada.say(Q, SET, Events.running(job));
    Fixture.until(() -> state(job) == JobState.RUNNING);
    fixture.armada.say(Q, SET, Events.failed(job, "exit code 3"));
    Fixture.until(() -> state(job) == JobState.FAILED);
    JobErrorsRequest errors = JobErrorsRequest.newBuilder().addJobIds(job).build();
    assertThat(JobsGrpc.newBlockingStub(fixture.channel()).getJobErrors(errors).getJobErrorsMap())
        .containsEntry(job, "exit code 3");
    assertThat(fixture.armada.jobs().questions()).isZero();
  }

  @Test
  void anErrorThatIsTooLongToKeepComesFromArmada() {
    String job = fixture.armada.jobs().newId();
    fixture.armada.say(Q, SET, Events.failed(job, "no memory ".repeat(1_000)));
    Fixture.until(() -> fixture.state(Q, SET, job) == State.FAILED);
    JobErrorsRequest errors = JobErrorsRequest.newBuilder().addJobIds(job).build();

    JobsGrpc.JobsBlockingStub jobs = JobsGrpc.newBlockingStub(fixture.channel());

    // The fake Armada does not implement this call, so the error shows that it was forwarded.
    assertThatThrownBy(() -> jobs.getJobErrors(errors)).hasMessageContaining("UNIMPLEMENTED");

    fixture.armada.stop();
    Fixture.until(() -> fixture.ask(Q, SET, "another").getState() == State.CONNECTION_ERR);
    assertThat(jobs.getJobErrors(errors).getJobErrorsOrThrow(job))
        .endsWith("… (and 1,808 more characters, which Armada has)");
  }

  @Test
  void anUnknownJobIsAskedAboutOnceAndThenFollowed() {
    String job = fixture.armada.jobs().newId();
    fixture.armada.jobs().set(Q, SET, job, JobState.PENDING);
    fixture.armada.say(Q, SET, Events.running(job));
    assertThat(state(job)).isEqualTo(JobState.PENDING);
    Fixture.until(() -> state(job) == JobState.RUNNING);
    int questions = fixture.armada.jobs().questions();
    assertThat(state(job)).isEqualTo(JobState.RUNNING);
    assertThat(fixture.armada.jobs().questions()).isEqualTo(questions);
    assertThat(state("nobody's")).isEqualTo(JobState.UNKNOWN);
  }

  @Test
  void errorsComeAsArmadaGivesThem() {
    assertThatThrownBy(
            () ->
                SubmitGrpc.newBlockingStub(fixture.channel())
                    .submitJobs(JobSubmitRequest.getDefaultInstance()))
        .isInstanceOfSatisfying(
            StatusRuntimeException.class,
            e -> {
              assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
              assertThat(e.getStatus().getDescription()).isEqualTo("no queue is given");
            });
    // An unknown method, such as one from a future Armada version.
    assertThatThrownBy(
            () ->
                ClientCalls.blockingUnaryCall(
                    fixture.channel(),
                    SubmitGrpc.getSubmitJobsMethod().toBuilder()
                        .setFullMethodName("api.QueueService/Paint")
                        .build(),
                    CallOptions.DEFAULT,
                    JobSubmitRequest.getDefaultInstance()))
        .hasMessageContaining("Method not found: api.QueueService/Paint");
  }

  @Test
  void callersBringTheirOwnCredentials() {
    Metadata mine = new Metadata();
    mine.put(AUTHORIZATION, "Bearer mine");
    submit(MetadataUtils.newAttachHeadersInterceptor(mine));
    assertThat(fixture.armada.authorizations().getFirst()).isEqualTo("Bearer mine");
    // The server's own calls do not use the caller's credentials.
    Fixture.until(() -> fixture.armada.streams() == 1);
    assertThat(fixture.armada.authorizations().getLast()).isEmpty();
  }

  @Test
  void eventStreamsGoThroughAndEndWithTheirReader() {
    fixture.armada.say(Q, SET, Events.running("a"));
    io.grpc.Context.CancellableContext reader = io.grpc.Context.current().withCancellation();
    reader.run(
        () -> {
          Iterator<EventStreamMessage> events =
              EventGrpc.newBlockingStub(fixture.channel())
                  .getJobSetEvents(
                      JobSetRequest.newBuilder().setQueue(Q).setId(SET).setWatch(true).build());
          assertThat(events.next().getMessage().getRunning().getJobId()).isEqualTo("a");
          // The relayed call made the cache open its own stream for the job set.
          Fixture.until(() -> fixture.armada.streams() == 2);
          fixture.armada.say(Q, SET, Events.succeeded("a"));
          assertThat(events.next().getMessage().getSucceeded().getJobId()).isEqualTo("a");
        });
    reader.close();
    Fixture.until(() -> fixture.armada.streams() == 1);
  }

  @Test
  void whileArmadaIsGoneAnswersSayHowOldTheyAre() throws Exception {
    String job = submit();
    fixture.armada.say(Q, SET, Events.running(job));
    Fixture.until(() -> state(job) == JobState.RUNNING);
    fixture.armada.stop();
    AtomicReference<Metadata> trailers = new AtomicReference<>();
    Fixture.until(
        () -> {
          JobState state =
              JobsGrpc.newBlockingStub(fixture.channel())
                  .withInterceptors(
                      MetadataUtils.newCaptureMetadataInterceptor(
                          new AtomicReference<>(), trailers))
                  .getJobStatus(JobStatusRequest.newBuilder().addJobIds(job).build())
                  .getJobStatesOrThrow(job);
          assertThat(state).isEqualTo(JobState.RUNNING);
          return Optional.ofNullable(trailers.get()).orElseThrow().containsKey(AS_OF);
        });
    assertThatThrownBy(() -> status(job, "unknown")).hasMessageContaining("UNAVAILABLE");
  }

  @Test
  void serverCallsUseTheConfiguredLogin() throws Exception {
    fixture.end();
    fixture.begin(Fixture.TIMEOUTS, new ArmadaConfig.Login.Basic("me", "secret"));
    fixture.state(Q, SET, "a");
    assertThat(fixture.armada.authorizations().getLast()).isEqualTo("Basic bWU6c2VjcmV0");
    fixture.end();
    fixture.begin(
        Fixture.TIMEOUTS, new ArmadaConfig.Login.Token(List.of("/bin/sh", "-c", "echo abc")));
    fixture.state(Q, SET, "a");
    assertThat(fixture.armada.authorizations().getLast()).isEqualTo("Bearer abc");
    fixture.end();
    fixture.begin(
        Fixture.TIMEOUTS, new ArmadaConfig.Login.Token(List.of("/bin/sh", "-c", "exit 7")));
    assertThat(fixture.ask(Q, SET, "a").getError())
        .contains("armada.token-command returned no token; its exit code was 7");
  }
}
