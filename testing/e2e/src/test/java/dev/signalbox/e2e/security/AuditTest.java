package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.AuditEntry;
import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.AuditReads;
import dev.signalbox.api.v1.AuditRetention;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.GetAuditRetentionRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobServiceGrpc;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.api.v1.ListAuditResponse;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.RateLimitsGrpc;
import dev.signalbox.api.v1.ResetRateLimitRequest;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.api.v1.RunManyRequest;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.rows.sql.SqlMessage;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The audit log and rate limits of real servers. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AuditTest {
  private Path dir;
  private SecuredServer server;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    server = SecuredServer.embedded(dir.resolve("one"), "--trusted-proxies", "127.0.0.1");
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
  }

  private AuditGrpc.AuditBlockingStub audit(String token) throws IOException {
    return AuditGrpc.newBlockingStub(server.channel(token));
  }

  private static ListAuditRequest.Builder all() {
    return ListAuditRequest.newBuilder().setOldestFirst(true).setPageSize(1_000);
  }

  private List<AuditEntry> of(String caller) throws IOException {
    return audit(server.admin).list(all().setCaller(caller).build()).getEntriesList();
  }

  private static String line(AuditEntry entry) {
    return String.join(
            " ",
            entry.getProtocol(),
            entry.getOperation(),
            entry.getResource(),
            entry.getNamespace(),
            entry.getOutcome(),
            entry.getErrorCode())
        .strip();
  }

  private static ApplyJobsRequest jobs(String... names) {
    var request = ApplyJobsRequest.newBuilder();
    for (String name : names) {
      request.addDocumentsBuilder().setName(name).setText("tasks: {a: {script: echo job-text}}");
    }
    return request.build();
  }

  @Test
  void changesSayWhoDidWhatAndContainNoSecrets() throws Exception {
    String token = server.token("deploy", "editor:etl");
    var jobs = JobServiceGrpc.newBlockingStub(server.channel(token));
    jobs.apply(jobs("etl/load", "etl/report"));
    Job run =
        SignalboxGrpc.newBlockingStub(server.channel(token))
            .run(RunRequest.newBuilder().setJob("etl/load").build());
    jobs.pause(PauseJobRequest.newBuilder().setJob("etl/load").build());
    server.http(token, "POST", "/v1/jobs/etl%2Fload:resume", "");
    server.http(token, "POST", "/v1/secrets", "{\"name\":\"etl/password\",\"value\":\"hunter2\"}");
    server.http(token, "DELETE", "/v1/jobs/etl%2Fmissing", "");
    server.http(token, "GET", "/v1/runs/" + run.getToken(), "");

    List<AuditEntry> entries = of("deploy");
    assertThat(entries)
        .map(AuditTest::line)
        .containsExactly(
            "grpc JobService/Apply job/etl/load etl ok",
            "grpc JobService/Apply job/etl/report etl ok",
            "grpc Signalbox/Run job/etl/load etl ok",
            "grpc JobService/Pause job/etl/load etl ok",
            "http JobService/Pause job/etl/load etl ok",
            "http SecretService/Set secret/etl/password etl ok",
            "http JobService/Delete job/etl/missing etl failed SB-JOB-410");
    assertThat(entries.get(2).getDetailsMap()).containsEntry("response.id", run.getId());
    assertThat(entries.get(3).getDetailsMap()).containsEntry("request.resume", "false");
    assertThat(entries.get(4).getDetailsMap()).containsEntry("request.resume", "true");
    assertThat(of("admin"))
        .anySatisfy(
            entry ->
                assertThat(entry.getDetailsMap())
                    .containsEntry("response.info.id", entries.getFirst().getTokenId())
                    .containsEntry("response.info.grants", "editor:etl"));
    assertThat(audit(server.admin).list(all().build()).toString())
        .contains("Auth/Init", "Auth/Enforce")
        .doesNotContain("hunter2", "job-text", "sbt_", "sb1_");
  }

  private List<AuditEntry> entries(String namespace, String operation) throws IOException {
    return audit(server.admin)
        .list(all().setNamespace(namespace).setOperation(operation).build())
        .getEntriesList();
  }

  @Test
  void adHocRunsHaveTheirCodeAndSecretsAndNoMessageShowsAValue() throws Exception {
    String token = server.token("analyst", "editor:lab");
    server.http(token, "POST", "/v1/secrets", "{\"name\":\"lab/key\",\"value\":\"hunter2-value\"}");
    var runs = SignalboxGrpc.newBlockingStub(server.channel(token));
    String script = "mkdir out; mkfifo out/$KEY";
    var request = RunRequest.newBuilder();
    request
        .getDocumentBuilder()
        .setName("lab/try")
        .setText(
            "tasks: {a: {script: '%s', env: {KEY: '${secrets.key}'}, artifacts: [out]}}"
                .formatted(script));
    var first = GetRequest.newBuilder().setRun(runs.run(request.build()).getId()).build();
    Await.until("the run fails", () -> runs.get(first).getState().equals("FAILED"));

    assertThat(runs.get(first).toString())
        .contains("SB-FILE-400", "out/***")
        .doesNotContain("hunter2");
    assertThat(entries("lab", "Run/ReceiveSecrets"))
        .isNotEmpty()
        .allSatisfy(
            entry -> {
              assertThat(entry.getResource()).isEqualTo("run/" + first.getRun());
              assertThat(entry.getDetailsMap())
                  .containsEntry("secrets", "lab/key")
                  .containsEntry("task", "a");
            });

    runs.runMany(RunManyRequest.newBuilder().addRequests(request).build());
    runs.run(RunRequest.newBuilder().setRetry(first.getRun()).build());
    server.http(token, "POST", "/v1/runs", JsonFormat.printer().print(request));
    assertThat(entries("lab", "Run/Execute"))
        .hasSize(4)
        .allSatisfy(
            entry ->
                assertThat(entry.getDetailsMap())
                    .containsEntry("summary.a", "script mkdir")
                    .containsEntry(
                        "sha256.a", Hashes.sha256Hex(script.getBytes(StandardCharsets.UTF_8))))
        .map(AuditEntry::getResource)
        .doesNotHaveDuplicates()
        .startsWith("run/" + first.getRun());
  }

  @Test
  void eachStatementOfASqlSessionIsRecorded() throws Exception {
    var runs = SignalboxGrpc.newBlockingStub(server.channel(server.admin));
    var request = RunRequest.newBuilder();
    request
        .getSpecBuilder()
        .setName("shell/sql")
        .addTasksBuilder()
        .setName("a")
        .setInput(true)
        .getSqlBuilder()
        .setText("select 1")
        .setDatasource("sqlite::memory:");
    var chunk = InputRequest.newBuilder().setRun(runs.run(request.build()).getId());
    for (String statement : List.of("select 'hunter2'", "select * from salaries")) {
      runs.input(
          chunk.setData(ByteString.copyFrom(SqlMessage.statement(statement).toBytes())).build());
      chunk.setOffset(chunk.getOffset() + chunk.getData().size());
    }
    runs.cancel(CancelRequest.newBuilder().setRun(chunk.getRun()).build());

    assertThat(entries("shell", "Run/ExecuteInput"))
        .map(entry -> entry.getDetailsOrThrow("summary"))
        .containsExactly("sql SELECT", "sql SELECT; reads salaries");
  }

  @Test
  void readsAreRecordedByChoice() throws Exception {
    JobServiceGrpc.newBlockingStub(server.channel(server.admin)).apply(jobs("books/close"));
    Job run =
        SignalboxGrpc.newBlockingStub(server.channel(server.admin))
            .run(RunRequest.newBuilder().setJob("books/close").build());
    String token = server.token("reader", "viewer:books");
    var audit = audit(server.admin);
    assertThat(server.cli(server.admin, "audit", "reads", "on").out())
        .contains("reads are recorded");
    try {
      audit.setRetention(audit.getRetention(GetAuditRetentionRequest.getDefaultInstance()));
      server.http(token, "GET", "/v1/runs/" + run.getId() + "/logs", "");
      // A read is recorded after its response has been sent.
      Await.until(
          "the read is recorded",
          () -> audit.list(all().setCaller("reader").build()).getEntriesCount() > 0);
    } finally {
      audit.setReads(AuditReads.newBuilder().setRecorded(false).build());
    }
    server.http(token, "GET", "/v1/runs", "");

    assertThat(of("reader"))
        .map(AuditTest::line)
        .singleElement()
        .asString()
        .endsWith("run/" + run.getId() + " books ok");
  }

  @Test
  void denialsNameRevokedTokensHiddenRunsAndTheClientBehindAProxy() throws Exception {
    JobServiceGrpc.newBlockingStub(server.channel(server.admin)).apply(jobs("sales/close"));
    String run =
        SignalboxGrpc.newBlockingStub(server.channel(server.admin))
            .run(RunRequest.newBuilder().setJob("sales/close").build())
            .getId();
    String token = server.token("curious", "runner:etl");
    Metadata forwarded = new Metadata();
    var header = Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER);
    forwarded.put(header, "198.51.100.1");
    forwarded.put(header, "192.0.2.7");
    var stub =
        SignalboxGrpc.newBlockingStub(server.channel(token))
            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(forwarded));
    assertThatThrownBy(() -> stub.status(GetRequest.newBuilder().setRun(run).build()))
        .hasMessageContaining("SB-RUN-404");
    server.http(token, "POST", "/v1/jobs/sales%2Fclose:run", "{}");
    server.auth(server.admin).revokeToken(RevokeTokenRequest.newBuilder().setId(token).build());
    server.http(token, "GET", "/v1/runs", "");

    List<AuditEntry> entries = of("curious");
    assertThat(entries)
        .map(AuditTest::line)
        .containsExactly(
            "grpc Signalbox/Status run/" + run + " sales denied SB-RUN-404",
            "http Signalbox/Run job/sales/close sales denied SB-AUTH-403",
            "http Signalbox/List namespace  denied SB-AUTH-401");
    assertThat(entries).map(AuditEntry::getTokenId).containsOnly(token.split("_", -1)[2]);
    assertThat(entries)
        .map(entry -> entry.getAddress() + " " + entry.getProxy())
        .startsWith("192.0.2.7 127.0.0.1", "127.0.0.1 ");

    var ofSales = audit(server.token("sales-admin", "admin:sales"));
    assertThat(ofSales.list(all().setNamespace("sales").build()).getEntriesList())
        .contains(entries.getFirst())
        .allMatch(entry -> entry.getNamespace().equals("sales"));
    assertThatThrownBy(() -> ofSales.list(all().build())).hasMessageContaining("SB-AUTH-403");
    assertThatThrownBy(() -> ofSales.list(all().setNamespace("etl").build()))
        .hasMessageContaining("SB-AUTH-403");
  }

  @Test
  void aLimitedCallGetsRetryAfterAndTheCliWaits() throws Exception {
    String token = server.token("busy", "runner:busy");
    assertThat(
            server.cli(server.admin, "auth", "rate-limit", "set", "busy", "--reads", "1/h").out())
        .contains("1/h");
    assertThat(server.http(token, "GET", "/v1/auth/whoami", "").statusCode()).isEqualTo(200);
    HttpResponse<String> limited = server.http(token, "GET", "/v1/auth/whoami", "");
    assertThat(limited.statusCode()).isEqualTo(429);
    assertThat(limited.body()).contains("SB-RATE-429");
    assertThat(limited.headers().firstValueAsLong("Retry-After").orElseThrow())
        .isBetween(1L, 3_600L);
    assertThat(server.http(server.admin, "GET", "/metrics", "").body())
        .containsPattern("\nsignalbox_rate_limited_calls_total [1-9]");

    var waiting = new FutureTask<>(() -> server.cli(token, "whoami"));
    Thread.startVirtualThread(waiting);
    var audit = audit(server.admin);
    Await.until(
        "the command is limited",
        () ->
            audit.list(all().setCaller("busy").build()).getEntriesList().stream()
                .anyMatch(entry -> line(entry).matches("grpc .* denied SB-RATE-429")));
    RateLimitsGrpc.newBlockingStub(server.channel(server.admin))
        .reset(ResetRateLimitRequest.newBuilder().setCaller("busy").build());
    Launcher.Result result = waiting.get();
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.err()).contains("rate limit of 1/h for reads; waiting");
  }

  @Test
  void anExportKeepsUsersTextAsText() throws Exception {
    String token = server.token("-1-cmd", "editor:etl");
    server.http(
        token, "POST", "/v1/secrets", "{\"name\":\"a\\n=1+1,\\\"\\u001b[2J\",\"value\":\"x\"}");
    Path file = dir.resolve("audit.csv");
    var result =
        server.cli(
            server.admin,
            "audit",
            "export",
            "--caller=-1-cmd",
            "--since",
            "1h",
            "--format",
            "csv",
            "-o",
            file.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(Files.readString(file))
        .startsWith("id,time,caller,")
        .contains(",'-1-cmd,", ",\"secret/a\n'=1+1,\"\"\\x1b[2J\",")
        .doesNotContain("\u001b");
  }

  @Test
  void entriesOutliveTheirServerAndAnIncompleteExportFails() throws Exception {
    try (SecuredServer first = SecuredServer.spawn(dir.resolve("first"));
        TestServer second = first.join(dir.resolve("second"))) {
      var there = AuditGrpc.newBlockingStub(first.channel(second.address(), first.admin));
      var retention = AuditRetention.newBuilder();
      retention.getRetentionBuilder().setSeconds(30 * 86_400);
      there.setRetention(retention.build());
      var here = AuditGrpc.newBlockingStub(first.channel(first.admin));
      ListAuditResponse before = here.list(all().build());
      assertThat(before.getIncompleteServersList()).isEmpty();
      assertThat(before.getEntriesList()).map(AuditEntry::getOperation).contains("Members/Join");
      AuditEntry change = before.getEntriesList().getLast();
      assertThat(change.getDetailsMap()).containsEntry("request.retention", "30d");
      assertThat(there.list(all().build()).getEntriesList()).isEqualTo(before.getEntriesList());

      second.kill();
      ListAuditResponse after = here.list(all().build());
      assertThat(after.getEntriesList()).isEqualTo(before.getEntriesList());
      assertThat(after.getIncompleteServersList()).containsExactly(change.getServer());
      Path file = dir.resolve("incomplete.jsonl");
      assertThat(first.cli(first.admin, "audit", "export", "-o", file.toString()).err())
          .contains("SB-AUDIT-503");
      assertThat(file).doesNotExist();
      assertThat(first.cli(first.admin, "audit", "export", "--allow-incomplete").out().lines())
          .hasSize(before.getEntriesCount());
    } finally {
      SupervisorProcesses.kill(dir.resolve("second"));
    }
  }
}
