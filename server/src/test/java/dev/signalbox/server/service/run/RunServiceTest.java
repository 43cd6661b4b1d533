package dev.signalbox.server.service.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.Command;
import dev.signalbox.api.v1.Fake;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.JobSpec;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.ListResponse;
import dev.signalbox.api.v1.LogsRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SqlProgram;
import dev.signalbox.api.v1.TaskSpec;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.rpc.Sizing;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class RunServiceTest {
  private static final Caller CALLER = Caller.ANONYMOUS;
  private static final RunId FIRST = new RunId(1);

  private final FakeReplica engine = new FakeReplica();
  private final ServiceLimits limits =
      new ServiceLimits(4096, 3, 1024, java.time.Duration.ofSeconds(30), 1, false);
  private final Services service = engine.service(limits, task -> Thread.startVirtualThread(task));

  @Test
  void reportsAllProblemsOfASpecTogether() {
    RunRequest.Builder request = request();
    request
        .setPriority(101)
        .getSpecBuilder()
        .setName("no name")
        .addTasks(TaskSpec.newBuilder().setName("u"))
        .addTasks(task("v").toBuilder().setFake(Fake.newBuilder().setScript("ok")));
    ServiceException e = rejected(() -> service.submits().run(CALLER, request.build()));
    assertThat(e.code().id()).isEqualTo("SB-SPEC-400");
    assertThat(e.text())
        .contains("spec.name: \"no name\" is not a name", "priority: 101")
        .contains("tasks[1]: the task has no action", "tasks[2].fake");
  }

  @Test
  void aDocumentIsReadAsAJobFileIs() {
    RunRequest.Builder request =
        document("{\"script\": \"echo hello\", \"priority\": 5, \"queue\": \"etl\"}");
    Run run = submitted(request.setQueue("default"));
    assertThat(run.getName()).isEqualTo("hello");
    assertThat(run.getQueue()).isEqualTo("default");
    assertThat(run.getPriority()).isEqualTo(5);
    assertThat(run.getSpec().getTasks(0).getScript().getText()).isEqualTo("echo hello");
    assertThat(run.getSpec().getTasks(0).getWorkdir()).isEqualTo("/jobs");
  }

  @Test
  void reportsDocumentProblemsWithTheirPositions() {
    ServiceException e = rejected(document("script: x\nretires: 2\ngrace: long\n"));
    assertThat(e.code().id()).isEqualTo("SB-JOB-401");
    assertThat(e.text())
        .startsWith(
            "hello:2:1: unknown key \"retires\" in the job. Did you mean \"retries\"?; hello:3:8:");
    assertThat(rejected(document("fake: succeed")).text()).contains("does not accept fake tasks");
    assertThat(rejected(document("{sql: x, datasource: shop}")).text())
        .startsWith("tasks.hello.datasource: data source \"shop\" does not exist");
    assertThat(rejected(document("command: [echo, '${params.day}']")).text())
        .startsWith("params: the job needs the parameter \"day\"");
  }

  private static RunRequest.Builder document(String text) {
    return RunRequest.newBuilder()
        .setDocument(JobDocument.newBuilder().setText(text).setName("hello").setDirectory("/jobs"));
  }

  private ServiceException rejected(RunRequest.Builder request) {
    return rejected(() -> service.submits().run(CALLER, request.build()));
  }

  @Test
  void sqlOptionsOfSpecsAndJobFilesAreStored() throws Exception {
    var sql = SqlProgram.newBuilder().setText("select 1").setDatasource("default");
    sql.setParallel(true).setRetryStatement(true);
    RunRequest.Builder spec = request();
    spec.getSpecBuilder().getTasksBuilder(0).setSql(sql);
    RunRequest.Builder file = RunRequest.newBuilder();
    file.getDocumentBuilder().setText("{name: a, sql: select 1, parallel: true, retry: statement}");
    for (RunRequest.Builder request : List.of(spec, file)) {
      var run =
          service
              .runs()
              .get(CALLER, GetRequest.newBuilder().setRun(submitted(request).getId()).build());
      assertThat(run.getSpec().getTasks(0).getSql()).isEqualTo(sql.build());
    }
  }

  @Test
  void aJobsNameMeansItsLatestRun() throws Exception {
    submitted(request());
    Run second = submitted(request());
    String name = second.getSpec().getName();
    GetRequest byName = GetRequest.newBuilder().setRun(name).build();
    assertThat(service.runs().get(CALLER, byName).getId()).isEqualTo(second.getId());
    assertThat(service.runs().getNow(CALLER, byName))
        .as("nothing is looked for on an event loop")
        .isEmpty();
    FetchRequest fetch = FetchRequest.newBuilder().setToken(name).build();
    String token =
        service.fetches().fetch(CALLER, fetch, new Presence(), Sizing.PROTOBUF).getToken();
    GetRequest byToken = GetRequest.newBuilder().setRun(token).build();
    assertThat(service.runs().get(CALLER, byToken).getId()).isEqualTo(second.getId());
    GetRequest unknown = GetRequest.newBuilder().setRun("nobody").build();
    assertThat(rejected(() -> service.runs().get(CALLER, unknown)).code().id())
        .isEqualTo("SB-RUN-404");
  }

  @Test
  void durationsAreCheckedAndRoundedUp() {
    RunRequest.Builder request = request();
    request.getSpecBuilder().setTimeout(Duration.newBuilder().setNanos(1));
    Run run = submitted(request);
    assertThat(Durations.toMillis(run.getSpec().getTimeout())).isEqualTo(1);
    assertThat(run.getSpec().getTasks(0).getGrace()).isEqualTo(Durations.fromSeconds(10));
    for (Duration bad :
        List.of(
            Durations.fromSeconds(-1),
            Durations.fromDays(366),
            Duration.newBuilder().setNanos(-5).setSeconds(3).build(),
            Durations.MAX_VALUE,
            Durations.MIN_VALUE)) {
      request.getSpecBuilder().setTimeout(bad);
      assertThat(rejected(() -> service.submits().run(CALLER, request.build())).text())
          .startsWith("spec.timeout");
    }
  }

  @Test
  void specRoundTrips() {
    RunRequest.Builder request = request();
    request
        .getSpecBuilder()
        .putParams("a", "1")
        .addTasks(
            task("u").toBuilder()
                .addNeeds("t")
                .putEnv("K", "v")
                .setWorkdir("/tmp")
                .setTimeout(Durations.fromSeconds(5)))
        .addTasks(
            TaskSpec.newBuilder()
                .setName("s")
                .setSql(
                    SqlProgram.newBuilder()
                        .setText("select 1")
                        .setDatasource("default")
                        .setSetup("use s")));
    request.putParams("a", "2");
    Run run = submitted(request);
    assertThat(run.getParamsMap()).containsEntry("a", "2");
    assertThat(run.getSpec().getParamsMap()).containsEntry("a", "1");
    for (int task = 1; task <= 2; task++) {
      TaskSpec back = run.getSpec().getTasks(task);
      assertThat(back.toBuilder().clearGrace().build()).isEqualTo(request.getSpec().getTasks(task));
    }
    assertThat(run.getState()).isEqualTo("QUEUED");
    assertThat(run.getCause()).isEqualTo("manual");
    assertThat(run.getTasks(1).getState()).isEqualTo("WAITING");
  }

  @Test
  void anOldTokenFetchesTheSameAgain() throws Exception {
    String token = token();
    engine.assign(FIRST, 0);
    FetchResponse once = fetch(token);
    engine.end(FIRST, 0, Outcome.exited(7).silently(), false);
    FetchResponse again = fetch(token);
    assertThat(again.getResponsesList().subList(0, once.getResponsesCount()))
        .isEqualTo(once.getResponsesList());
    assertThat(fetch(once.getToken()).getResponses(0).getStatus().getExitCode()).isEqualTo(7);
  }

  @Test
  void aTokenWithinAResultFetchesItsHeadAgainIfAsked() throws Exception {
    FetchRequest.Builder request = FetchRequest.newBuilder().setToken(token());
    engine.assign(FIRST, 0);
    Frame.Rows rows = new Frame.Rows(List.of(List.of(new Value.Int(1)), List.of(new Value.Int(2))));
    engine.write(FIRST, 0, 1, new Frame.Head(1, List.of(new Frame.Column("id", "BIGINT"))));
    engine.write(FIRST, 0, 1, rows);
    request.setToken(fetch(request.getToken()).getToken());
    engine.write(FIRST, 0, 1, rows);

    request.setRepeatHeads(true);
    FetchResponse within = fetch(request.build());
    assertThat(within.getResponses(0).getHead().getColumns(0).getName()).isEqualTo("id");
    assertThat(within.getResponses(1).getRow().getValues(0).getInt()).isEqualTo(1);
    assertThat(fetch(request.getToken()).getResponses(0).hasRow()).isTrue();

    engine.write(FIRST, 0, 1, new Frame.StatementEnd(1, 4, 5, "", ""));
    request.setToken(fetch(within.getToken()).getToken());
    assertThat(fetch(request.build()).getResponsesList()).as("the result has ended").isEmpty();
  }

  @Test
  void streamsFillPagesOnAtMostHalfTheCores() throws Exception {
    FetchRequest request = FetchRequest.newBuilder().setToken(token()).build();
    engine.assign(FIRST, 0);
    int turns = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    CountDownLatch busy = new CountDownLatch(turns);
    CountDownLatch go = new CountDownLatch(1);
    List<Thread> filling = new ArrayList<>();
    for (int i = 0; i < turns; i++) {
      filling.add(
          stream(
              request,
              part -> {
                busy.countDown();
                Uninterruptibles.awaitUninterruptibly(go);
                return 1;
              }));
    }
    busy.await();
    AtomicInteger sized = new AtomicInteger();
    Thread next = stream(request, part -> sized.incrementAndGet());
    while (next.isAlive() && next.getState() != Thread.State.WAITING) {
      Thread.onSpinWait();
    }
    assertThat(sized.get()).isZero();
    assertThat(fetch(request.getToken()).getResponsesList()).isNotEmpty();
    go.countDown();
    for (Thread thread : filling) {
      thread.join();
    }
    next.join();
    assertThat(sized.get()).isPositive();
  }

  private Thread stream(FetchRequest request, Sizing sizing) {
    return Thread.startVirtualThread(
        () -> {
          try {
            service.fetches().follow(CALLER, request, sizing).first(new Presence());
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  @Test
  void expiredRunIsReportedAsUnknownAndEnded() throws Exception {
    String token = token();
    engine.forget(FIRST);
    FetchResponse page = fetch(token);
    assertThat(page.getJobStatus().getCode()).isEqualTo(JobStatus.Code.UNKNOWN);
    assertThat(page.getEnd()).isTrue();
    assertThat(service.runs().status(CALLER, get(token)).getCode())
        .isEqualTo(JobStatus.Code.UNKNOWN);
    assertThat(rejected(() -> service.runs().status(CALLER, get("r1"))).code().id())
        .isEqualTo("SB-RUN-404");
  }

  @Test
  void changeWhoseResultCannotBeReadIsNotAnsweredFromAnOldState() {
    var cancel = CancelRequest.newBuilder().setRun(token()).build();
    engine.finish(FIRST, RunState.CANCELLED, "");
    engine.stale = true;
    assertThat(service.control().cancel(CALLER, cancel))
        .failsWithin(java.time.Duration.ofSeconds(30))
        .withThrowableThat()
        .withMessageContaining("SB-NODE-504");
  }

  @Test
  void serverBehindTheTokenReportsItsLag() {
    String token = token();
    engine.forget(FIRST);
    engine.appliedIndex = 1;
    assertThat(rejected(() -> fetch(token)).code().id()).isEqualTo("SB-NODE-503");
  }

  @Test
  void aWaitIsBoundedInTimeAndNumber() throws Exception {
    String token = token();
    FetchRequest brief =
        FetchRequest.newBuilder().setToken(token).setWait(Durations.fromMillis(50)).build();
    assertThat(
            service
                .fetches()
                .fetch(CALLER, brief, new Presence(), Sizing.PROTOBUF)
                .getResponsesList())
        .isEmpty();

    int before = engine.fetches.get();
    FetchRequest longer = brief.toBuilder().setWait(Durations.fromSeconds(20)).build();
    CompletableFuture<FetchResponse> waiting = new CompletableFuture<>();
    Thread.startVirtualThread(
        () -> {
          try {
            waiting.complete(
                service.fetches().fetch(CALLER, longer, new Presence(), Sizing.PROTOBUF));
          } catch (Exception e) {
            waiting.completeExceptionally(e);
          }
        });
    // Wait until the background fetch is waiting. It reads the run twice: before and after it
    // registers its listener.
    while (engine.fetches.get() < before + 2) {
      Thread.onSpinWait();
    }
    assertThat(
            rejected(() -> service.fetches().fetch(CALLER, longer, new Presence(), Sizing.PROTOBUF))
                .code()
                .id())
        .isEqualTo("SB-FETCH-429");
    engine.assign(FIRST, 0);
    assertThat(waiting.get().getResponsesCount()).isPositive();
    FetchRequest negative = brief.toBuilder().setWait(Durations.fromSeconds(-1)).build();
    assertThat(
            rejected(
                    () ->
                        service.fetches().fetch(CALLER, negative, new Presence(), Sizing.PROTOBUF))
                .code()
                .id())
        .isEqualTo("SB-REQUEST-400");
  }

  @Test
  void waitingRenewsTheLease() throws Exception {
    Job job =
        service
            .submits()
            .run(CALLER, request().setFetchTimeout(Durations.fromMillis(100)).build())
            .toCompletableFuture()
            .get();
    FetchRequest request =
        FetchRequest.newBuilder()
            .setToken(job.getToken())
            .setWait(Durations.fromSeconds(30))
            .build();
    var waiting =
        new FutureTask<>(
            () -> service.fetches().fetch(CALLER, request, new Presence(), Sizing.PROTOBUF));
    Thread.startVirtualThread(waiting);
    // Wait for several lease renewals. Each one increments the fetch counter, and nothing else
    // wakes the waiting call.
    while (engine.fetches.get() <= 6) {
      assertThat(waiting).isNotDone();
      Thread.sleep(5);
    }
    engine.assign(FIRST, 0);
    waiting.get();
  }

  @Test
  void listPagesHaveNoGapsOrDuplicates() {
    for (int i = 0; i < 7; i++) {
      submitted(request());
    }
    List<String> ids = new ArrayList<>();
    String next = "";
    do {
      ListResponse page =
          service
              .runs()
              .list(
                  CALLER,
                  ListRequest.newBuilder().setPageSize(3).setPageToken(next).build(),
                  Sizing.PROTOBUF);
      page.getRunsList().forEach(run -> ids.add(run.getId()));
      next = page.getNextPageToken();
    } while (!next.isEmpty());
    assertThat(ids).containsExactly("r7", "r6", "r5", "r4", "r3", "r2", "r1");
    ListRequest misspelt = ListRequest.newBuilder().addStates("RUNING").build();
    assertThat(rejected(() -> service.runs().list(CALLER, misspelt, Sizing.PROTOBUF)).text())
        .contains("Did you mean \"RUNNING\"?");
  }

  @Test
  void aPageOfAListIsBoundedInBytesToo() {
    RunRequest.Builder large = request().putParams("text", "x".repeat(60_000));
    large.getSpecBuilder().putParams("text", "");
    for (int i = 0; i < 40; i++) {
      submitted(large);
    }
    List<String> ids = new ArrayList<>();
    String next = "";
    do {
      ListResponse page =
          service
              .runs()
              .list(
                  CALLER,
                  ListRequest.newBuilder().setPageSize(1_000).setPageToken(next).build(),
                  Sizing.PROTOBUF);
      assertThat(page.getSerializedSize()).isLessThan(1 << 20);
      page.getRunsList().forEach(run -> ids.add(run.getId()));
      next = page.getNextPageToken();
    } while (!next.isEmpty());
    assertThat(ids).hasSize(40).doesNotHaveDuplicates();
  }

  @Test
  void statusTracksTheRunState() throws Exception {
    String token = token();
    assertThat(service.runs().statusNow(CALLER, get(token)).orElseThrow().getCode())
        .isEqualTo(JobStatus.Code.PENDING);
    engine.assign(FIRST, 0);
    engine.end(FIRST, 0, Outcome.exited(1), false);
    engine.finish(FIRST, RunState.CANCELLED, "by me");
    assertThat(service.runs().statusNow(CALLER, get(token))).isEmpty();
    JobStatus status = service.runs().status(CALLER, get(token));
    assertThat(status.getCode()).isEqualTo(JobStatus.Code.CANCELLED);
    assertThat(status.getMessage()).isEqualTo("by me");
    assertThat(fetch(token).getEnd()).isTrue();
  }

  @Test
  void logsOfAnUnknownTaskSuggestAnExistingOne() {
    token();
    LogsRequest request = LogsRequest.newBuilder().setRun("r1").setTask("T").build();
    assertThat(rejected(() -> service.fetches().logs(CALLER, request)).text())
        .contains("Did you mean \"t\"?");
  }

  // ---- common --------------------------------------------------------------------------------

  private String token() {
    return service.submits().run(CALLER, request().build()).toCompletableFuture().join().getToken();
  }

  private Run submitted(RunRequest.Builder request) {
    Job job = service.submits().run(CALLER, request.build()).toCompletableFuture().join();
    return service.runs().get(CALLER, get(job.getId()));
  }

  private FetchResponse fetch(String token) throws InterruptedException {
    return fetch(FetchRequest.newBuilder().setToken(token).build());
  }

  private FetchResponse fetch(FetchRequest request) throws InterruptedException {
    return service.fetches().fetch(CALLER, request, new Presence(), Sizing.PROTOBUF);
  }

  private static ServiceException rejected(ThrowingCallable call) {
    return catchThrowableOfType(ServiceException.class, call);
  }

  private static GetRequest get(String run) {
    return GetRequest.newBuilder().setRun(run).build();
  }

  private static TaskSpec task(String name) {
    return TaskSpec.newBuilder()
        .setName(name)
        .setCommand(Command.newBuilder().addArgv("true"))
        .build();
  }

  private static RunRequest.Builder request() {
    return RunRequest.newBuilder().setSpec(JobSpec.newBuilder().setName("j").addTasks(task("t")));
  }
}
