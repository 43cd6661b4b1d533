package dev.signalbox.e2e.integrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import dev.signalbox.api.armada.EventGrpc;
import dev.signalbox.api.armada.JobCancelRequest;
import dev.signalbox.api.armada.JobDetailsRequest;
import dev.signalbox.api.armada.JobErrorsRequest;
import dev.signalbox.api.armada.JobSetRequest;
import dev.signalbox.api.armada.JobState;
import dev.signalbox.api.armada.JobStatusRequest;
import dev.signalbox.api.armada.JobSubmitRequest;
import dev.signalbox.api.armada.JobsGrpc;
import dev.signalbox.api.armada.SubmitGrpc;
import dev.signalbox.api.armada.Unread;
import dev.signalbox.api.jobservice.JobServiceGrpc;
import dev.signalbox.api.jobservice.JobServiceRequest;
import dev.signalbox.api.jobservice.JobServiceResponse;
import dev.signalbox.api.v1.ArmadaGrpc;
import dev.signalbox.api.v1.ArmadaJobSet;
import dev.signalbox.api.v1.ArmadaJobsRequest;
import dev.signalbox.api.v1.ListArmadaJobSetsRequest;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.armada.scripted.Events;
import dev.signalbox.armada.scripted.ScriptedArmada;
import dev.signalbox.core.auth.Credential;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Armada's clients on a secured server. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SecuredArmadaTest {
  private static final String SERVER_LOGIN = "Bearer login-of-the-server";

  private Path temp;
  private ScriptedArmada armada;
  private SecuredServer server;
  private String runner;
  private String viewer;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    armada = ScriptedArmada.start();
    Path config =
        Files.writeString(
            temp.resolve("config.yaml"),
            "armada: {target: '%s', token-command: [echo, login-of-the-server]}"
                .formatted(armada.address()));
    server = SecuredServer.spawn(temp.resolve("data"), "--config", config.toString());
    runner = server.token("etl-runner", "runner:etl");
    viewer = server.token("etl-viewer", "viewer:etl");
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
    armada.close();
  }

  private static String submit(Channel channel, String queue) {
    var request = JobSubmitRequest.newBuilder().setQueue(queue).setJobSetId("nightly");
    request.addJobRequestItemsBuilder();
    return SubmitGrpc.newBlockingStub(channel)
        .submitJobs(request.build())
        .getJobResponseItems(0)
        .getJobId();
  }

  private static Map<String, JobState> states(Channel channel, String... jobs) {
    return JobsGrpc.newBlockingStub(channel)
        .getJobStatus(JobStatusRequest.newBuilder().addAllJobIds(List.of(jobs)).build())
        .getJobStatesMap();
  }

  private static Channel withHeader(Channel channel, String name, String value) {
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void assertDenied(ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageStartingWith("PERMISSION_DENIED: SB-AUTH-403");
  }

  @Test
  void submissionNeedsTheRunnerRoleInTheQueue() throws Exception {
    assertThat(submit(server.channel(runner), "etl")).isNotEmpty();
    assertDenied(() -> submit(server.channel(runner), "finance"));
    assertDenied(() -> submit(server.channel(viewer), "etl"));
    assertThatThrownBy(() -> submit(server.channel(runner), "etl/other"))
        .hasMessageContaining("runner in all namespaces");
    assertThat(submit(server.channel(server.token("all", "runner:*")), "etl/other")).isNotEmpty();
    assertThatThrownBy(() -> submit(server.channel(""), "etl"))
        .hasMessageContainingAll("UNAUTHENTICATED", "basic authentication");
  }

  @Test
  void jobIdsAreCheckedAgainstTheirQueueWhetherCachedOrNot() throws Exception {
    Channel channel = server.channel(runner);
    String own = armada.jobs().newId();
    String uncached = armada.jobs().newId();
    armada.jobs().set("etl", "elsewhere", own, JobState.RUNNING);
    armada.jobs().set("finance", "elsewhere", uncached, JobState.RUNNING);
    String cached = submit(server.channel(server.admin), "finance");

    assertThat(states(channel, own, "absent"))
        .isEqualTo(Map.of(own, JobState.RUNNING, "absent", JobState.UNKNOWN));
    var jobs = JobsGrpc.newBlockingStub(channel);
    var cancel = JobCancelRequest.newBuilder().setQueue("etl").setJobSetId("nightly");
    for (String foreign : List.of(cached, uncached)) {
      assertThatThrownBy(() -> states(channel, own, foreign))
          .hasMessageContaining("SB-AUTH-403")
          .hasMessageNotContaining("finance");
      assertDenied(
          () -> jobs.getJobErrors(JobErrorsRequest.newBuilder().addJobIds(foreign).build()));
      assertDenied(
          () -> jobs.getJobDetails(JobDetailsRequest.newBuilder().addJobIds(foreign).build()));
      assertDenied(
          () -> SubmitGrpc.newBlockingStub(channel).cancelJobs(cancel.setJobId(foreign).build()));
    }
    assertThat(
            SubmitGrpc.newBlockingStub(channel)
                .cancelJobs(cancel.setJobId(own).build())
                .getCancelledIdsList())
        .containsExactly(own);
  }

  @Test
  void queriesListsAndStreamsShowOnlyTheCallersQueues() throws Exception {
    String job = submit(server.channel(server.admin), "etl");
    submit(server.channel(server.admin), "finance");
    Channel channel = server.channel(viewer);

    var cache = ArmadaGrpc.newBlockingStub(channel);
    var listed = cache.listJobSets(ListArmadaJobSetsRequest.getDefaultInstance());
    assertThat(listed.getSetsList()).extracting(ArmadaJobSet::getQueue).containsOnly("etl");
    assertThat(listed.hasFigures()).isFalse();
    var batch = ArmadaJobsRequest.newBuilder();
    batch.addQueriesBuilder().setQueue("etl").setJobSet("nightly").addIds(job);
    assertThat(cache.getJobs(batch.build()).getAnswers(0).getJobs(0).getId()).isEqualTo(job);
    batch.addQueriesBuilder().setQueue("finance").setJobSet("nightly");
    assertDenied(() -> cache.getJobs(batch.build()));

    var old = JobServiceGrpc.newBlockingStub(channel);
    var poll = JobServiceRequest.newBuilder().setQueue("etl").setJobSetId("nightly").setJobId(job);
    assertThat(old.getJobStatus(poll.build()).getState())
        .isEqualTo(JobServiceResponse.State.SUBMITTED);
    assertDenied(() -> old.getJobStatus(poll.setQueue("finance").build()));

    var events = JobSetRequest.newBuilder().setQueue("finance").setId("nightly");
    assertDenied(() -> EventGrpc.newBlockingStub(channel).getJobSetEvents(events.build()).next());
  }

  @Test
  void revocationEndsARelayedStream() throws Exception {
    armada.say("etl", "watched", Events.running("a"));
    String token = server.token("watcher", "viewer:etl");
    var events =
        EventGrpc.newBlockingStub(server.channel(token))
            .getJobSetEvents(
                JobSetRequest.newBuilder().setQueue("etl").setId("watched").setWatch(true).build());
    assertThat(events.next().getMessage().getRunning().getJobId()).isEqualTo("a");

    String id = Credential.parse(token).orElseThrow().id();
    var _ =
        server.auth(server.admin).revokeToken(RevokeTokenRequest.newBuilder().setId(id).build());

    assertThatThrownBy(events::next).hasMessageContaining("was revoked");
  }

  @Test
  void undeclaredMethodsNeedAClusterAdmin() {
    MethodDescriptor<Empty, Unread> delete =
        SubmitGrpc.getHealthMethod().toBuilder()
            .setFullMethodName("api.QueueService/DeleteQueue")
            .build();
    Empty request = Empty.getDefaultInstance();
    assertDenied(
        () ->
            ClientCalls.blockingUnaryCall(
                server.channel(server.token("etl-admin", "admin:etl")),
                delete,
                CallOptions.DEFAULT,
                request));
    assertThatThrownBy(
            () ->
                ClientCalls.blockingUnaryCall(
                    server.channel(server.admin), delete, CallOptions.DEFAULT, request))
        .hasMessageStartingWith("UNIMPLEMENTED");
  }

  @Test
  void armadaGetsTheServersLoginOrTheCallersOwnButNeverOurToken() throws Exception {
    String basic =
        "basic "
            + Base64.getEncoder()
                .encodeToString(("any:" + runner).getBytes(StandardCharsets.UTF_8));
    Channel byPassword = withHeader(server.channel(""), "authorization", basic);
    submit(byPassword, "etl");
    submit(withHeader(server.channel(runner), "armada-authorization", "Bearer own-login"), "etl");

    assertThat(armada.authorizations())
        .containsOnly(SERVER_LOGIN, "Bearer own-login")
        .containsOnlyOnce("Bearer own-login");
    assertThatThrownBy(
            () ->
                ArmadaGrpc.newBlockingStub(byPassword)
                    .listJobSets(ListArmadaJobSetsRequest.getDefaultInstance()))
        .hasMessageStartingWith("UNAUTHENTICATED");
    assertThat(server.log()).doesNotContain(runner);
  }

  /**
   * Runs Armada's released Airflow operators directly, without an Airflow scheduler, using the
   * configuration from our Armada guide.
   */
  @Tag("airflow")
  @Timeout(600)
  @ParameterizedTest
  @ValueSource(strings = {"old", "today"})
  void releasedOperatorsAuthenticate(String operator) throws Exception {
    armada.jobs().onSubmit(job -> armada.say(job.queue(), job.set(), Events.succeeded(job.id())));
    try {
      Shell.Result result =
          Shell.run(
              "AIRFLOW_HOME=$0 SIGNALBOX=$1 SIGNALBOX_TOKEN=$2 GRPC_DEFAULT_SSL_ROOTS_FILE_PATH=$3 exec \"$4\" \"$5\"",
              temp.resolve(operator).toString(),
              server.node.address(),
              runner,
              server.caFile.toString(),
              ArmadaTest.install().resolve(operator).resolve("bin/python").toString(),
              Launcher.root().resolve("testing/e2e/python/armada_secured.py").toString());

      assertThat(result.output())
          .contains("etl: succeeded", "finance: PERMISSION_DENIED")
          .doesNotContain(runner);
    } finally {
      armada.jobs().onSubmit(_ -> {});
    }
  }
}
