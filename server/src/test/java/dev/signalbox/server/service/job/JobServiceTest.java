package dev.signalbox.server.service.job;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.signalbox.api.v1.ApplyJobsRequest;
import dev.signalbox.api.v1.ApplyJobsResponse;
import dev.signalbox.api.v1.DeleteJobRequest;
import dev.signalbox.api.v1.GetJobRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.JobChange;
import dev.signalbox.api.v1.JobDocument;
import dev.signalbox.api.v1.KeptJob;
import dev.signalbox.api.v1.ListJobsRequest;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.MarkRequest;
import dev.signalbox.api.v1.PauseJobRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.auth.Role;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

final class JobServiceTest {
  private static final Caller CALLER = Caller.ANONYMOUS;

  private final Services runs =
      new FakeReplica().service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
  private final JobService jobs = runs.jobs();

  private static ApplyJobsRequest.Builder files(String... namesAndTexts) {
    ApplyJobsRequest.Builder request = ApplyJobsRequest.newBuilder().setAuthor("ann");
    for (int i = 0; i < namesAndTexts.length; i += 2) {
      request.addDocuments(
          JobDocument.newBuilder().setName(namesAndTexts[i]).setText(namesAndTexts[i + 1]));
    }
    return request;
  }

  private ApplyJobsResponse apply(ApplyJobsRequest.Builder request) {
    return jobs.apply(CALLER, request.build()).toCompletableFuture().join();
  }

  private KeptJob get(String job, int version) {
    return jobs.get(CALLER, GetJobRequest.newBuilder().setJob(job).setVersion(version).build());
  }

  private ServiceException rejected(ApplyJobsRequest.Builder request) {
    return catchThrowableOfType(ServiceException.class, () -> jobs.apply(CALLER, request.build()));
  }

  @Test
  void applyMakesJobsMatchTheirDocuments() {
    assertThat(apply(files("a", "script: x", "b", "script: y")).getChangesList())
        .extracting(JobChange::getAction)
        .containsExactly("CREATE", "CREATE");
    ApplyJobsRequest.Builder next = files("a", "script: x", "c", "script: z").setPrune(true);
    ApplyJobsResponse planned = jobs.plan(CALLER, next.build());
    assertThat(planned.getChangesList())
        .extracting(change -> change.getAction() + " " + change.getJob())
        .containsExactly("CREATE c", "DELETE b");
    assertThat(apply(next)).isEqualTo(planned);
    assertThat(planned.getUnchanged()).isEqualTo(1);
    assertThat(jobs.list(CALLER, ListJobsRequest.getDefaultInstance(), () -> {}).getJobsList())
        .extracting(KeptJob::getName)
        .containsExactly("a", "c");
  }

  @Test
  void aRollbackReturnsToTheMachineOfThatVersion() {
    JobDocument.Builder job = JobDocument.newBuilder().setName("a").setDirectory("/jobs");
    apply(files().addDocuments(job.setText("script: one").setWorker("first")));
    apply(files().addDocuments(job.setText("script: two").setWorker("second")));
    apply(files().addDocuments(get("a", 1).getDocument()));
    assertThat(
            jobs.registered(Caller.ANONYMOUS, Role.VIEWER, "a").spec().tasks().getFirst().runsOn())
        .containsExactly("worker=first");
  }

  private List<String> names(String namespace) {
    ListJobsRequest request = ListJobsRequest.newBuilder().setNamespace(namespace).build();
    return jobs.list(CALLER, request, () -> {}).getJobsList().stream()
        .map(KeptJob::getName)
        .toList();
  }

  @Test
  void aPruneDeletesNothingOfAnotherNamespace() {
    apply(files("a", "script: x", "b", "script: x", "t/a", "script: x", "t/b", "script: x"));
    apply(files("u/a", "script: x"));
    assertThat(apply(files("t/a", "script: x").setPrune(true)).getChangesList())
        .extracting(change -> change.getAction() + " " + change.getJob())
        .containsExactly("DELETE t/b");
    assertThat(apply(files("a", "script: x").setPrune(true)).getChangesList())
        .extracting(JobChange::getJob)
        .containsExactly("b");
    assertThat(names("")).containsExactly("a", "t/a", "u/a");
    assertThat(names("t")).containsExactly("t/a");
    assertThat(names("default")).containsExactly("a");
    // A file without a namespace would extend the prune to the whole default namespace.
    ApplyJobsRequest.Builder both = files("t/a", "script: x", "stray", "script: x").setPrune(true);
    assertThat(rejected(both).text())
        .contains("belong to default, t; apply each namespace separately");
    assertThat(names("")).containsExactly("a", "t/a", "u/a");
  }

  @Test
  void namespaceComesFromTheDocumentOrTheRequest() {
    apply(
        files("t/a", "script: x", "t/", "{name: b, script: x}", "c", "{namespace: t, script: x}"));
    assertThat(names("t")).containsExactly("t/a", "t/b", "t/c");
    assertThat(get("t/a", 0).getDocument().getText()).isEqualTo("namespace: \"t\"\nscript: x");
    assertThat(apply(files("t/a", "script: x")).getUnchanged()).isOne();
    // Applying the returned documents changes nothing.
    ApplyJobsRequest.Builder again = ApplyJobsRequest.newBuilder();
    names("t").forEach(name -> again.addDocuments(get(name, 0).getDocument()));
    assertThat(apply(again).getUnchanged()).isEqualTo(3);
    assertThat(rejected(files("u/c", "{namespace: t, script: x}")).text())
        .contains("\"namespace\" is t, but the request names u");
    assertThat(rejected(files("a/b/c", "script: x")).text()).contains("is not a full name");
    assertThat(rejected(files("a b/", "{name: c, script: x}")).text()).contains("not a full name");
  }

  @Test
  void aRunBelongsToItsJobsNamespace() {
    apply(files("t/a", "script: x", "a", "script: x"));
    for (String job : List.of("t/a", "a", "t/a")) {
      runs.submits()
          .run(CALLER, RunRequest.newBuilder().setJob(job).build())
          .toCompletableFuture()
          .join();
    }
    assertThat(listed(ListRequest.newBuilder().setNamespace("t"))).containsExactly("r3", "r1");
    assertThat(listed(ListRequest.newBuilder().setNamespace("default"))).containsExactly("r2");
    assertThat(listed(ListRequest.newBuilder().setName("t/a"))).containsExactly("r3", "r1");
    assertThat(listed(ListRequest.newBuilder().setName("a"))).containsExactly("r2");
    assertThat(runs.runs().get(CALLER, GetRequest.newBuilder().setRun("t/a").build()).getId())
        .isEqualTo("r3");
    ListRequest.Builder twice = ListRequest.newBuilder().setNamespace("t").setName("a");
    assertThat(catchThrowableOfType(ServiceException.class, () -> listed(twice)).text())
        .contains("omit namespace");
  }

  private List<String> listed(ListRequest.Builder request) {
    return runs.runs().list(CALLER, request.build(), run -> 1).getRunsList().stream()
        .map(Run::getId)
        .toList();
  }

  @Test
  void aPlanShowsTheLinesThatDiffer() {
    apply(files("a", "timeout: 1h\nscript: x\n"));
    JobChange change =
        jobs.plan(CALLER, files("a", "timeout: 2h\nscript: x\n").build()).getChanges(0);
    assertThat(change.getDifference()).isEqualTo("- timeout: 1h\n+ timeout: 2h\n  script: x");
    assertThat(change.getVersion()).isEqualTo(2);
  }

  @Test
  void nestedJobMustBeRegisteredOrInTheSameApply() {
    ApplyJobsRequest.Builder alone = files("nightly", "tasks: {a: {job: load}}");
    String missing =
        "SB-JOB-411: a task of nightly runs the job load, which would not be registered; ";
    assertThat(catchThrowableOfType(ServiceException.class, () -> jobs.plan(CALLER, alone.build())))
        .hasMessageStartingWith(missing);
    assertThat(catchThrowableOfType(CompletionException.class, () -> apply(alone)).getCause())
        .hasMessageStartingWith(missing);
    assertThat(apply(alone.addAllDocuments(files("load", "script: x").getDocumentsList())))
        .extracting(ApplyJobsResponse::getChangesCount)
        .isEqualTo(2);
  }

  @Test
  void aScheduledJobPassesItsWindowToAScheduledJobThatItCalls() {
    apply(files("part", "{schedule: '@daily', command: [x, '${params.window_date}']}"));
    assertThat(rejected(files("main", "tasks: {a: {job: part}}")).text()).contains("window_date");
    assertThat(
            apply(files("main", "{schedule: '@daily', tasks: {a: {job: part}}}")).getChangesCount())
        .isOne();
  }

  @Test
  void nestedJobParametersAreValidated() {
    apply(files("part", "{params: {day: {type: integer}}, script: x}"));
    String main = "{params: {d: 1}, tasks: {a: {job: part, params: {%s}}}}";
    assertThat(rejected(files("main", main.formatted("day: 1, dya: 1"))))
        .hasMessageStartingWith(
            "SB-JOB-411: a of main runs part: the job has no parameter \"dya\"");
    assertThat(rejected(files("main", main.formatted("day: many"))).text())
        .contains("must be a whole number");
    assertThat(rejected(files("main", main.formatted(""))).text())
        .contains("needs the parameter \"day\"");
    assertThat(rejected(files("main", main.formatted("dya: '${params.d}'"))).text())
        .contains("needs the parameter \"day\"");
    // A value given as a reference is accepted, because it can be checked only at run time. In the
    // second apply, "main" is checked against the new "part", not the registered one.
    assertThat(apply(files("main", main.formatted("day: '${params.d}'"))).getChangesCount())
        .isOne();
    String changed = "{params: {dya: {type: text}}, script: x}";
    assertThat(apply(files("main", main.formatted("dya: many"), "part", changed)).getChangesCount())
        .isEqualTo(2);
  }

  @Test
  void oneInvalidDocumentChangesNothing() {
    ServiceException e = rejected(files("a", "script: x", "b", "scirpt: y"));
    assertThat(e.getMessage())
        .startsWith("SB-JOB-401: b:1:1: unknown key \"scirpt\" in the job. Did you mean");
    assertThat(rejected(files("a", "script: x", "b", "{name: a, script: y}")).code().id())
        .isEqualTo("SB-JOB-406");
    assertThat(rejected(files("a", "{sql: x, datasource: 'mysql://ann:secret@host/db'}")).text())
        .contains("the URL may contain a password");
    assertThat(jobs.list(CALLER, ListJobsRequest.getDefaultInstance(), () -> {}).getJobsCount())
        .isZero();
  }

  @Test
  void aScheduledJobHasAllThatItsRunsNeed() {
    String job = "{schedule: '@daily', params: {day: %s}, command: [x, '${params.tick}']}";
    assertThat(rejected(files("a", job.formatted("{type: date}"))).text())
        .startsWith("params.day: a scheduled run has no value for this parameter");
    assertThat(apply(files("a", job.formatted("2026-01-31"))).getChangesCount()).isOne();
  }

  @Test
  void jobRunsByNameAndTheRunRecordsItsVersion() {
    apply(files("hello", "{params: {who: you}, command: [echo, '${params.who}'], priority: 3}"));
    apply(files("hello", "{params: {who: all}, command: [echo, '${params.who}'], priority: 3}"));
    RunRequest.Builder request = RunRequest.newBuilder().setJob("hello").putParams("who", "me");
    String id = runs.submits().run(CALLER, request.build()).toCompletableFuture().join().getId();
    Run run = runs.runs().get(CALLER, GetRequest.newBuilder().setRun(id).build());
    assertThat(run.getName()).isEqualTo("hello");
    assertThat(run.getJobVersion()).isEqualTo(2);
    assertThat(run.getPriority()).isEqualTo(3);
    assertThat(run.getParamsMap()).containsEntry("who", "me");
    assertThat(
            catchThrowableOfType(
                    ServiceException.class,
                    () ->
                        runs.submits().run(CALLER, RunRequest.newBuilder().setJob("helo").build()))
                .getMessage())
        .startsWith("SB-JOB-410: job \"helo\" is not registered. Did you mean \"hello\"?");
  }

  @Test
  void finishedRunCanBeRerun() {
    FakeReplica replica = new FakeReplica();
    Services service = replica.service(ServiceLimits.DEFAULT, Thread::startVirtualThread);
    JobDocument document =
        JobDocument.newBuilder()
            .setName("j")
            .setText("tasks: {a: {command: [echo, '${params.x}']}, b: {needs: a, script: y}}")
            .build();
    RunRequest first = RunRequest.newBuilder().setDocument(document).putParams("x", "1").build();
    service.submits().run(CALLER, first).toCompletableFuture().join();
    RunRequest again = RunRequest.newBuilder().setRetry("r1").setUnfinished(true).build();
    assertThat(
            catchThrowableOfType(ServiceException.class, () -> service.submits().run(CALLER, again))
                .text())
        .startsWith("retry: run r1 has not ended");
    RunId id = new RunId(1);
    replica.begin(id);
    replica.end(id, 0, Outcome.exited(0), false);
    replica.assign(id, 1);
    replica.end(id, 1, Outcome.exited(1), false);
    replica.finish(id, RunState.FAILED, "b");
    service.submits().run(CALLER, again).toCompletableFuture().join();
    Run run = service.runs().get(CALLER, GetRequest.newBuilder().setRun("r2").build());
    assertThat(run.getTasksList())
        .filteredOn(task -> !task.getBypassed())
        .extracting(task -> task.getName())
        .containsExactly("b");

    assertThat(run.getCause()).isEqualTo("retry");
    assertThat(run.getRetryOf()).isEqualTo("r1");
    assertThat(run.getParamsMap()).containsEntry("x", "1");
    MarkRequest late =
        MarkRequest.newBuilder().setRun("r1").setTask("b").setState("SKIPPED").build();
    assertThat(
            catchThrowableOfType(
                    CompletionException.class,
                    () -> service.control().mark(CALLER, late).toCompletableFuture().join())
                .getCause())
        .hasMessageContaining("run r1 has ended");
  }

  @Test
  void earlierVersionsAreAvailable() {
    apply(files("a", "script: x"));
    apply(files("a", "script: y"));
    assertThat(get("a", 1).getDocument().getText()).isEqualTo("script: x");
    assertThat(get("a", 0).getVersionsList()).hasSize(2);
    assertThat(get("a", 0).getAuthor()).isEqualTo("ann");
    assertThat(catchThrowableOfType(ServiceException.class, () -> get("a", 3)).text())
        .contains("has no version 3; it has 1 to 2");
  }

  @Test
  void aJobIsPausedAndDeleted() {
    apply(files("a", "script: x"));
    PauseJobRequest pause = PauseJobRequest.newBuilder().setJob("a").build();
    assertThat(jobs.pause(CALLER, pause).toCompletableFuture().join().getPaused()).isTrue();
    assertThat(get("a", 0).getPaused()).isTrue();
    DeleteJobRequest delete = DeleteJobRequest.newBuilder().setJob("a").build();
    assertThat(jobs.delete(CALLER, delete).toCompletableFuture().join().getChangesCount()).isOne();
    assertThat(catchThrowableOfType(ServiceException.class, () -> get("a", 0)).code().id())
        .isEqualTo("SB-JOB-410");
  }

  @Test
  void manyDocumentsMayComeCompressed() throws Exception {
    ApplyJobsRequest.Builder many = ApplyJobsRequest.newBuilder();
    for (int i = 0; i < 2_000; i++) {
      many.addDocuments(
          JobDocument.newBuilder()
              .setName("job-" + i)
              .setText("script: |\n" + "  echo and so on\n".repeat(200)));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      many.build().writeTo(out);
    }
    ApplyJobsRequest.Builder request =
        ApplyJobsRequest.newBuilder()
            .setGzip(com.google.protobuf.ByteString.copyFrom(bytes.toByteArray()));
    assertThat(apply(request).getChangesCount()).isEqualTo(2_000);
    assertThat(apply(request).getUnchanged()).isEqualTo(2_000);
  }

  @Test
  void changesThatCannotBeDecodedFromTheLogAreRejected() {
    String items = IntStream.range(0, 900).mapToObj(Integer::toString).collect(joining(", "));
    String text =
        "tasks: {t: {script: x, for-each: ["
            + items
            + "], env: {SAME: "
            + "x".repeat(2_000)
            + "}}}";
    ApplyJobsRequest.Builder some = ApplyJobsRequest.newBuilder();
    for (int i = 0; i < 40; i++) {
      some.addDocuments(JobDocument.newBuilder().setName("job-" + i).setText(text));
    }
    assertThat(rejected(some).code().id()).isEqualTo("SB-JOB-414");
  }
}
