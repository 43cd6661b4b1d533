package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.BackfillRequest;
import dev.signalbox.api.v1.Blob;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.DeleteQueueRequest;
import dev.signalbox.api.v1.FileServiceGrpc;
import dev.signalbox.api.v1.GetClusterRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.LimitServiceGrpc;
import dev.signalbox.api.v1.ListArtifactsRequest;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListJobsResponse;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.ListValuesRequest;
import dev.signalbox.api.v1.MarkRequest;
import dev.signalbox.api.v1.ReadBlobRequest;
import dev.signalbox.api.v1.RetryOptions;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SendEventRequest;
import dev.signalbox.api.v1.SetQueueRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.SharedValue;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.api.v1.WriteBlobRequest;
import dev.signalbox.api.v1.WriteBlobResponse;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

// Exempt from file-length: its cases share one secured server.
/** Requests that involve more than one namespace. {@link RoleMatrixTest} covers the others. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NamespaceRolesTest {
  private static final String YEARLY = "schedule: '0 0 1 1 *'\n";

  /** No worker has the label, so the run stays queued. */
  private static final String WAITS = "script: 'true'\nruns-on: [absent]\n";

  private Path temp;
  private SecuredServer server;
  private ApiUser admin;
  private ApiUser etl;
  private ApiUser both;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    this.temp = temp;
    Path config =
        Files.writeString(
            temp.resolve("config.yaml"),
            "alerts: {finance-pager: {url: 'http://%s/', on: [late], for: [finance]}}"
                .formatted(TestServer.freeAddress()));
    server = SecuredServer.embedded(temp.resolve("data"), "--config", config.toString());
    admin = new ApiUser(server.admin, server.channel(server.admin));
    etl = user("etl-user", "editor:etl");
    both = user("both-user", "editor:etl", "runner:finance");
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  private ApiUser user(String name, String... grants) throws IOException {
    String token = server.token(name, grants);
    return new ApiUser(token, server.channel(token));
  }

  private JobDocument.Builder document(String name, String text) {
    return JobDocument.newBuilder().setName(name).setText(text);
  }

  private RunRequest.Builder adHoc(String name, String text) {
    return RunRequest.newBuilder().setDocument(document(name, text));
  }

  private RunRequest.Builder job(String name) {
    return RunRequest.newBuilder().setJob(name);
  }

  private BackfillRequest.Builder year(String job) {
    return BackfillRequest.newBuilder().setJob(job).setFrom("2020-01-01").setTo("2020-01-02");
  }

  private void assertNeeds(String role, ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContainingAll("SB-AUTH-403", "needs the role " + role);
  }

  private void queue(String name) {
    var _ =
        LimitServiceGrpc.newBlockingStub(admin.channel())
            .setQueue(SetQueueRequest.newBuilder().setName(name).setConcurrency(1).build());
  }

  @Test
  void aNestedJobOfAnotherNamespaceNeedsTheRunnerRoleThereAtAnyDepth() throws Exception {
    admin.apply("finance/pay", "script: 'true'");
    String inner = "tasks: {pay: {job: finance/pay}}\n";
    assertNeeds("runner in finance", () -> etl.apply("etl/inner", inner));
    assertNeeds("runner in finance", () -> etl.run(adHoc("etl/once", inner)));
    assertNeeds(
        "runner in finance", () -> etl.run(adHoc("etl/once", "tasks: {a: {job: finance/later}}")));

    String registered = YEARLY + inner + "namespace: etl\n";
    both.apply("etl/inner", registered);
    String run = both.finished(job("etl/inner"));

    assertThat(etl.get(run).getState()).isEqualTo("SUCCEEDED");
    assertThat(etl.apply("etl/inner", registered).getUnchanged()).isOne();
    assertNeeds("runner in finance", () -> etl.apply("etl/inner", registered + "priority: 1"));
    assertNeeds("runner in finance", () -> etl.run(job("etl/inner")));
    assertNeeds("runner in finance", () -> etl.run(RunRequest.newBuilder().setRetry(run)));
    assertNeeds("runner in finance", () -> etl.backfill(year("etl/inner")));
    assertNeeds("runner in finance", () -> etl.apply("etl/outer", "tasks: {a: {job: inner}}"));
    String waiting =
        both.run(
            adHoc(
                "etl/marked",
                "tasks: {a: {script: 'true', runs-on: [absent]}, b: {job: inner, needs: [a]}}"));
    var mark = MarkRequest.newBuilder().setRun(waiting).setTask("a").setState("SUCCEEDED");
    assertNeeds("runner in finance", () -> etl.api().mark(mark.build()));
  }

  @Test
  void secretsAndVariablesOfAnotherNamespaceStayLiteralText() throws Exception {
    var value = SetValueRequest.newBuilder().setName("finance/key").setValue("hidden").build();
    var _ = SecretServiceGrpc.newBlockingStub(admin.channel()).set(value);
    var _ = VariableServiceGrpc.newBlockingStub(admin.channel()).set(value);
    for (String kind : List.of("secrets", "secret-files", "vars")) {
      String text =
          "script: echo \"$A\" | grep -F .finance/key}\nenv: {A: '${%s.finance/key}'}"
              .formatted(kind);
      assertThat(etl.get(etl.finished(adHoc("etl/once", text))).getState()).isEqualTo("SUCCEEDED");
    }
  }

  @Test
  void onlyAnEditorsJobCanSetVariables() throws Exception {
    String text =
        """
        tasks:
          set: {sets-vars: mark, script: 'echo signalbox_vars={\\"mark\\":7} >>"$SIGNALBOX_VALUES"'}
          read: {needs: set, reads-vars: mark, script: 'test "$SIGNALBOX_VAR_mark" = 7'}
        """;
    ApiUser runner = user("setter", "runner:etl");
    assertNeeds("editor in etl", () -> runner.run(adHoc("etl/marks", text)));

    etl.apply("etl/marks", text);

    assertThat(etl.get(runner.finished(job("etl/marks"))).getState()).isEqualTo("SUCCEEDED");
  }

  @Test
  void aRetryCannotMoveARunIntoAnotherNamespace() throws Exception {
    String own = etl.finished(adHoc("etl/once", "script: 'true'"));
    String foreign = admin.finished(adHoc("finance/once", "script: 'true'"));
    ApiUser reader = user("reader", "runner:etl", "viewer:finance");

    assertNeeds(
        "runner in finance",
        () -> etl.run(RunRequest.newBuilder().setRetry(own).setName("finance/once")));
    assertNeeds(
        "runner in finance",
        () -> reader.run(RunRequest.newBuilder().setRetry(foreign).setName("etl/once")));
    assertNeeds(
        "runner in finance",
        () -> reader.api().cancel(CancelRequest.newBuilder().setRun(foreign).build()));
    assertThat(catchThrowable(() -> etl.get(foreign)))
        .hasMessage(
            String.valueOf(catchThrowable(() -> etl.get("r99999")).getMessage())
                .replace("r99999", foreign));
  }

  @Test
  void aSharedQueueNeedsARoleToChooseAndHidesOtherRuns() throws Exception {
    queue("finance/slow");
    String text = "script: 'true'\nqueue: finance/slow";
    assertNeeds("runner in finance", () -> etl.apply("etl/queued", text));
    assertNeeds(
        "runner in finance", () -> etl.run(adHoc("etl/once", WAITS).setQueue("finance/slow")));
    etl.apply("etl/plain", YEARLY + WAITS);
    assertNeeds(
        "runner in finance", () -> etl.backfill(year("etl/plain").setQueue("finance/slow")));
    String holder = admin.run(adHoc("finance/payroll", "script: sleep 600\nqueue: slow"));
    Await.until("the queue is full", () -> admin.get(holder).hasStartTime());

    both.apply("etl/queued", text);
    GetRequest run = GetRequest.newBuilder().setRun(etl.run(job("etl/queued"))).build();

    assertThat(etl.api().why(run).toString())
        .contains("runs of other namespaces")
        .doesNotContain("payroll");
    assertThat(both.api().why(run).toString()).contains("finance/payroll");
    var cluster = GetClusterRequest.getDefaultInstance();
    assertThat(etl.api().getCluster(cluster).toString()).doesNotContain(holder + "/");
    assertThat(both.api().getCluster(cluster).toString()).contains(holder + "/");
    var delete = DeleteQueueRequest.newBuilder().setName("finance/slow").build();
    var limits = LimitServiceGrpc.newBlockingStub(user("finance-user", "editor:finance").channel());
    assertThatThrownBy(() -> limits.deleteQueue(delete))
        .hasMessageContaining("a job of another namespace runs in queue");
    var _ = admin.api().cancel(CancelRequest.newBuilder().setRun(holder).setNow(true).build());
  }

  @Test
  void dependenciesAcrossNamespacesRevealNoJobsAndBackfillOnlyTheCallers() {
    admin.apply("finance/ledger", YEARLY + WAITS);
    assertNeeds(
        "viewer in finance",
        () -> etl.apply("etl/report", YEARLY + WAITS + "after: [finance/ledger]"));
    etl.apply("etl/source", YEARLY + WAITS);
    etl.apply("etl/next", YEARLY + WAITS + "after: [source]");
    admin.apply("finance/follower", YEARLY + WAITS + "after: [etl/source]");

    var downstream = year("etl/source").setDownstream(true).setDryRun(true);
    assertThat(etl.backfill(downstream).getDownstreamList())
        .map(Backfill::getJob)
        .containsExactly("etl/next");
    assertThat(both.backfill(downstream).getDownstreamList()).hasSize(2);
    var _ = etl.jobs().delete(DeleteJobRequest.newBuilder().setJob("etl/next").build());
    assertThatThrownBy(
            () -> etl.jobs().delete(DeleteJobRequest.newBuilder().setJob("etl/source").build()))
        .hasMessageContaining("a job of another namespace comes after etl/source");
  }

  @Test
  void hintsNameNoJobOrChannelOfAnotherNamespace() {
    admin.apply("etm/salaries", WAITS);
    assertThatThrownBy(() -> admin.run(job("etl/salaries"))).hasMessageContaining("etm/salaries");
    assertThatThrownBy(() -> etl.run(job("etl/salaries")))
        .hasMessageContaining("SB-JOB-410")
        .hasMessageNotContaining("etm");

    String alerts = WAITS + "alerts: {on: [late], to: [finance-pager]}";
    assertThatThrownBy(() -> etl.apply("etl/alerting", alerts))
        .hasMessageContaining("unknown alert channel")
        .hasMessageNotContaining("Did you mean");
    assertThat(both.apply("etl/alerting", alerts).getChangesList()).hasSize(1);
  }

  @Test
  void aBatchIsCheckedPerItemAndAnApplyAsAWhole() {
    var batch =
        RunManyRequest.newBuilder()
            .addRequests(adHoc("finance/once", WAITS))
            .addRequests(adHoc("etl/once", WAITS));
    assertThat(etl.api().runMany(batch.build()).getItemsList())
        .map(item -> item.getError().getCode())
        .containsExactly("SB-AUTH-403", "");

    var apply =
        ApplyJobsRequest.newBuilder()
            .addDocuments(document("etl/first", WAITS))
            .addDocuments(document("second", WAITS + "namespace: finance"));
    assertNeeds("editor in finance", () -> both.jobs().apply(apply.build()));
    assertThatThrownBy(() -> etl.run(job("etl/first"))).hasMessageContaining("SB-JOB-410");
  }

  @Test
  void requestIdsOfAnotherNamespaceNeitherReturnNorBlockAnything() {
    String foreign = admin.run(adHoc("finance/once", WAITS).setRequestId("day-1"));
    String own = etl.run(adHoc("etl/once", WAITS).setRequestId("day-1"));
    assertThat(own)
        .isNotEqualTo(foreign)
        .isEqualTo(both.run(adHoc("etl/once", WAITS).setRequestId("day-1")));

    admin.apply("finance/filled", YEARLY + WAITS);
    etl.apply("etl/filled", YEARLY + WAITS);
    admin.backfill(year("finance/filled").setRequestId("year-1"));
    Backfill backfill = etl.backfill(year("etl/filled").setRequestId("year-1"));
    assertThat(backfill.getJob()).isEqualTo("etl/filled");
    assertThat(etl.backfill(year("etl/filled").setRequestId("year-1")).getId())
        .isEqualTo(backfill.getId());
  }

  @Test
  void recordsHaveTheCallersNameAndNotTheClaimedOne() throws Exception {
    etl.apply("etl/named", YEARLY + "script: 'true'\non: {event: arrived}");
    String run = etl.finished(job("etl/named"));
    Run retry =
        both.get(
            both.run(
                RunRequest.newBuilder()
                    .setRetry(run)
                    .setRetryOptions(RetryOptions.newBuilder().setAuthor("claimed"))));
    var started = etl.jobs().sendEvent(SendEventRequest.newBuilder().setEvent("arrived").build());
    etl.apply("etl/named-fill", YEARLY + WAITS);
    Backfill backfill = both.backfill(year("etl/named-fill"));

    assertThat(etl.get(run).getStartedBy()).isEqualTo("etl-user");
    assertThat(retry.getStartedBy() + " " + retry.getRetryNote())
        .isEqualTo("both-user by both-user");
    assertThat(etl.get(started.getStarted(0).getRun()).getStartedBy()).isEqualTo("etl-user");
    assertThat(etl.get(backfill.getRunning(0).getRun()).getStartedBy())
        .isEqualTo(backfill.getStartedBy())
        .isEqualTo("both-user");
    assertThat(etl.jobs().get(GetJobRequest.newBuilder().setJob("etl/named").build()).getAuthor())
        .isEqualTo("etl-user");
    var secrets = SecretServiceGrpc.newBlockingStub(etl.channel());
    var _ =
        secrets.set(
            SetValueRequest.newBuilder()
                .setName("etl/key")
                .setValue("x")
                .setAuthor("claimed")
                .build());
    assertThat(secrets.list(ListValuesRequest.getDefaultInstance()).getValuesList())
        .map(SharedValue::getAuthor)
        .containsExactly("etl-user");
  }

  @Test
  void onlyItsStarterOrAnAdminSendsInputToARun() {
    var request = RunRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName("etl/reads")
        .addTasksBuilder()
        .setName("cat")
        .setInput(true)
        .getCommandBuilder()
        .addArgv("cat");
    var end = InputRequest.newBuilder().setRun(etl.run(request)).setEnd(true).build();

    assertNeeds("admin in etl", () -> both.api().input(end));
    assertThat(etl.api().input(end).getOffset()).isZero();
    assertThat(admin.api().input(end).getOffset()).isZero();
  }

  @Test
  void listsPageThroughTheCallersNamespacesOnly() throws Exception {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      String namespace = List.of("page-a", "page-b", "page-c").get(i % 3);
      admin.apply(namespace + "/job" + i, WAITS);
      String run =
          i < 6
              ? admin.finished(adHoc(namespace + "/once", "script: 'true'"))
              : admin.run(adHoc(namespace + "/once", WAITS));
      if (i % 3 != 1) {
        expected.addFirst(run);
      }
    }
    ApiUser viewer = user("pager", "viewer:page-a", "viewer:page-c");
    List<String> runs = new ArrayList<>();
    List<String> jobs = new ArrayList<>();
    var runPage = ListRequest.newBuilder().setPageSize(3);
    var jobPage = ListJobsRequest.newBuilder().setPageSize(3);
    for (int page = 0; page < 3; page++) {
      ListResponse someRuns = viewer.api().list(runPage.build());
      someRuns.getRunsList().forEach(run -> runs.add(run.getId()));
      runPage.setPageToken(someRuns.getNextPageToken());
      ListJobsResponse someJobs = viewer.jobs().list(jobPage.build());
      someJobs.getJobsList().forEach(job -> jobs.add(job.getName()));
      jobPage.setPageToken(someJobs.getNextPageToken());
    }
    assertThat(runs).isEqualTo(expected);
    assertThat(jobs)
        .hasSize(8)
        .isSorted()
        .doesNotHaveDuplicates()
        .noneMatch(name -> name.startsWith("page-b"));
    assertThat(runPage.getPageToken() + jobPage.getPageToken()).isEmpty();
  }

  @Test
  void aBlobsHashOrAnotherCallersPermitGrantsNothing() throws Exception {
    String run =
        admin.finished(adHoc("finance/files", "script: echo salaries >out\nartifacts: [out]"));
    Blob permitted =
        FileServiceGrpc.newBlockingStub(both.channel())
            .listArtifacts(ListArtifactsRequest.newBuilder().setRun(run).build())
            .getArtifacts(0)
            .getArchive();
    var files = FileServiceGrpc.newBlockingStub(etl.channel());

    for (Blob blob : List.of(permitted, permitted.toBuilder().clearPermit().build())) {
      var document = document("etl/copy", "script: cat out\nassets: [out]").setAssetArchive(blob);
      Stream.<ThrowingCallable>of(
              () -> files.readBlob(ReadBlobRequest.newBuilder().setBlob(blob).build()),
              () -> etl.run(RunRequest.newBuilder().setDocument(document)),
              () -> etl.jobs().apply(ApplyJobsRequest.newBuilder().addDocuments(document).build()))
          .forEach(
              call -> assertThatThrownBy(call).hasMessageContainingAll("SB-AUTH-403", "permit"));
    }
    var write = WriteBlobRequest.newBuilder().setBlob(permitted);
    WriteBlobResponse asked = files.writeBlob(write.build());
    write.setServer(asked.getServer());
    assertThat(
            List.of(asked, files.writeBlob(write.clone().setOffset(permitted.getSize()).build())))
        .allMatch(response -> !response.getStored() && response.getPermit().isEmpty());
    assertThatThrownBy(
            () -> files.writeBlob(write.setData(ByteString.copyFrom(new byte[1])).build()))
        .hasMessageContaining("SB-FILE-400");
    write.setData(ByteString.copyFrom(new byte[(int) permitted.getSize()]));
    assertThatThrownBy(() -> files.writeBlob(write.build())).hasMessageContaining("SB-FILE-409");
  }

  @Test
  void theCliWorksWithATokenForOneNamespace() throws Exception {
    Path directory = Files.createDirectories(temp.resolve("jobs"));
    byte[] data = new byte[40 << 20];
    new Random(1).nextBytes(data);
    Files.write(directory.resolve("data.bin"), data);
    Path file =
        Files.writeString(
            directory.resolve("copy.yaml"),
            "assets: [data.bin]\nscript: cp \"$SIGNALBOX_ASSETS/data.bin\" \"$PWD/copy.bin\"\nartifacts: [copy.bin]\n");

    cli("job", "apply", "-n", "etl", file.toString());
    // "job apply" has already uploaded data.bin, so this run covers the case where the client only
    // has to prove that it has the file's content.
    cli("run", "-n", "etl", file.toString());
    cli("artifacts", "-n", "etl", "copy", "--into", temp.resolve("got").toString());
    try (Stream<Path> got = Files.walk(temp.resolve("got"))) {
      assertThat(got.filter(Files::isRegularFile))
          .singleElement()
          .matches(path -> path.toFile().length() == data.length);
    }
    assertThat(cli("status", "etl/copy")).contains("started by etl-user");
    assertThat(cli("sql", "-n", "etl", "-e", "select 6 * 7")).contains("42");
    assertThat(cli("list")).contains(" BY ", "etl/sql", "etl-user").doesNotContain("finance/");
    assertThat(server.cli(etl.token(), "run", "--", "true").err())
        .contains("runner in default", "--namespace");
  }

  @Test
  @Order(Integer.MAX_VALUE) // Runs last, because it adds a second server.
  void anotherServerFiltersEarlierRunsAndAcceptsThePermits() throws Exception {
    String run = etl.finished(adHoc("etl/early", "script: echo hello >out\nartifacts: [out]"));
    admin.finished(adHoc("finance/early", "script: 'true'"));
    Blob blob =
        FileServiceGrpc.newBlockingStub(etl.channel())
            .listArtifacts(ListArtifactsRequest.newBuilder().setRun(run).build())
            .getArtifacts(0)
            .getArchive();

    try (TestServer second = server.join(temp.resolve("second"))) {
      Channel channel = server.channel(second.address(), etl.token());
      assertThat(
              SignalboxGrpc.newBlockingStub(channel)
                  .list(ListRequest.getDefaultInstance())
                  .getRunsList())
          .map(Run::getName)
          .contains("etl/early")
          .allMatch(name -> name.startsWith("etl/"));
      assertThat(
              FileServiceGrpc.newBlockingStub(channel)
                  .readBlob(ReadBlobRequest.newBuilder().setBlob(blob).build())
                  .getData()
                  .toStringUtf8())
          .contains("hello");
    } finally {
      SupervisorProcesses.kill(temp.resolve("second"));
    }
  }

  private String cli(String... arguments) throws Exception {
    Launcher.Result result = server.cli(etl.token(), arguments);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }
}
