package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.queue.StoredOutput;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.submission.RunCommand;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotasTest {
  private static final long MINUTE = 60_000;
  private static final WorkerId SECOND = new WorkerId("w2");
  private static final List<String> NONE = List.of();

  private final Story story = Story.withSlots(8);

  @AfterEach
  void aSnapshotGivesTheSameUsage() throws IOException {
    State restored = StateCodec.read(new ByteArrayInputStream(StateBytes.of(story.state)));
    assertThat(StateBytes.of(restored)).isEqualTo(StateBytes.of(story.state));
    assertThat(restored.readyQueues().quotas().all())
        .isEqualTo(story.state.readyQueues().quotas().all());
  }

  private void set(NamespacePolicy policy) {
    var before = story.state.auth().get(NamespacePolicy.KIND, policy.namespace());
    story.accept(new ChangeSettings(List.copyOf(before.stream().toList()), List.of(policy)));
  }

  private void set(String namespace, Quota quota) {
    set(NamespacePolicy.unrestricted(namespace).with(quota, ""));
  }

  private void limit(String namespace, int tasks, int runs, long bytes) {
    set(namespace, new Quota(tasks, runs, bytes, NONE, NONE));
  }

  private static JobSpec job(String name, int tasks) {
    return JobSpec.of(
        name,
        IntStream.range(0, tasks).mapToObj(n -> Story.task("t" + n)).toArray(TaskSpec[]::new));
  }

  private RunId start(JobSpec job) {
    RunId id = story.submit(Submission.of(job));
    fill();
    return id;
  }

  private void fill() {
    story.accept(new AttemptCommand.FillSlotsExcept(List.of()));
  }

  private Quotas.Usage usage(String namespace) {
    return story.state.readyQueues().quotas().usage(namespace);
  }

  private String submitted(String name) {
    return story.apply(new RunCommand.SubmitRun(Submission.of(job(name, 1)))).toString();
  }

  private void end(RunId run, int task, long bytes) {
    story.accept(
        new AttemptCommand.ReportEnded(
            story.key(run, task), Outcome.exited(0).withOutputBytes(bytes), 0, 0));
    fill();
  }

  @Test
  void anotherTeamStartsAtOnceDuringAFloodOfTenThousandTasks() {
    limit("*", 6, 0, 0);
    for (int n = 0; n < 10; n++) {
      story.accept(new QueueCommand.SetQueue("a/own" + n, 1_000));
      story.submit(
          Submission.of(job("a/flood", 1_000).as("a/flood", "a/own" + n, 0)).withPriority(100));
      fill();
    }
    assertThat(story.tasks(start(job("b/job", 1)))).isEqualTo("t0=RUNNING");
    assertThat(story.why(new RunId(2)).toString()).contains("namespace a (6 of 6 running tasks)");
    assertThat(story.reject(story.assignment(new RunId(1), 9)))
        .isEqualTo(Decision.Reason.TASK_NOT_READY);
    end(new RunId(1), 0, 0);
    assertThat(usage("a").tasks()).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b"})
  void aNestedJobObeysTheQuotasOfBothNamespaces(String limited) {
    limit(limited, 2, 0, 0);
    story.registerJobs(new JobDefinition(job("b/inner", 5), 0, "", ""));
    start(JobSpec.of("a/outer", TaskSpec.of("call", new Action.NestedJob("b/inner", Map.of()))));
    assertThat(List.of(usage("a").tasks(), usage("b").tasks())).containsOnly(2);
  }

  @Test
  void submissionsPausedJobsAndStartedJobsShareTheLimitOfRuns() {
    limit("a", 0, 2, 0);
    story.registerJobs(Story.definition("a/paused", Story.task("t")));
    story.accept(new RegistryCommand.PauseJob("a/paused", true));
    story.submit("a/paused");
    RunId starter =
        start(
            JobSpec.of("a/job", TaskSpec.of("call", new Action.DetachedJob("a/paused", Map.of()))));
    assertThat(story.attempt(starter, 0).message()).contains("SB-QUOTA-429");
    start(job("a/job", 1));
    assertThat(submitted("a/job")).contains("SB-QUOTA-429", "2 of 2 live runs");
  }

  @Test
  void aScheduledRunWaitsForHoursWithoutCatchUpAndGetsTheNextPlace() {
    limit("a", 0, 1, 0);
    RunId other = start(job("a/other", 1));
    var schedule =
        new Schedule(
            List.of("0 0 * * *"),
            0,
            "UTC",
            0,
            Long.MAX_VALUE,
            Schedule.CatchUp.NONE,
            0,
            Schedule.Overlap.ALLOW);
    story.registerJobs(new JobDefinition(job("a/daily", 1), 0, schedule, "", ""));
    long dueMs = story.nowMs + MINUTE;
    story.accept(
        new ScheduleCommand.PlanTicks(
            "a/daily", story.nowMs, List.of(new Tick(dueMs, 0, 0)), dueMs));
    story.pass(MINUTE);
    story.pass(300 * MINUTE);
    assertThat(story.state.delay("a/daily").waitsFor()).contains("1 of 1 live runs");
    assertThat(story.state.nextDueMs()).isEmpty();
    end(other, 0, 0);
    assertThat(story.run(new RunId(2)).submission().cause()).isEqualTo(Cause.SCHEDULE);
  }

  @Test
  void aBackfillWaitsForRoom() {
    limit("a", 0, 1, 0);
    story.registerJobs(Story.definition("a/job", Story.task("t")));
    List<Tick> ticks = List.of(new Tick(MINUTE, 0, 0), new Tick(2 * MINUTE, MINUTE, 0));
    story.accept(
        new ScheduleCommand.BeginBackfill(new BackfillOrder("id", "a/job", "", 5, false, ticks)));
    assertThat(story.state.runs()).containsOnlyKeys(1L);
    assertThat(story.state.nextDueMs()).isEmpty();
    limit("a", 0, 2, 0);
    story.pass(0);
    assertThat(story.state.runs()).containsOnlyKeys(1L, 2L);
  }

  @Test
  void storedOutputStopsRunsAndTasksUntilItExpires() {
    limit("a", 1, 0, 100);
    end(start(job("a/old", 1)), 0, 60);
    RunId run = start(job("a/job", 2));
    Outcome files =
        Outcome.exited(0).withOutputBytes(10).withArtifacts(new Blob("a".repeat(64), 30));
    story.accept(new AttemptCommand.ReportEnded(story.key(run, 0), files, 0, 0));
    fill();
    assertThat(story.why(run).toString()).contains("100 of 100 stored bytes");
    assertThat(submitted("a/job")).contains("SB-QUOTA-429");
    story.accept(
        new QueueCommand.ExpireOutput(
            new StoredOutput.Expiry(story.nowMs, new TreeMap<>(Map.of("a", 5L)))));
    fill();
    assertThat(usage("a").storedBytes()).isEqualTo(45);
    assertThat(story.tasks(run)).isEqualTo("t0=SUCCEEDED t1=RUNNING");
  }

  @Test
  void poolsAndReservationsOverrideRunsOn() {
    story.accept(new QueueCommand.RegisterWorker(SECOND, 1, List.of("server", "gpu")));
    set("a", new Quota(0, 0, 0, List.of("gpu"), List.of("gpu")));
    RunId stranger = start(JobSpec.of("b/job", Story.task("t").withRunsOn("gpu")));
    RunId outside = start(JobSpec.of("a/job", Story.task("t").withRunsOn("worker=w1")));
    assertThat(story.attempt(start(job("a/job", 1)), 0).worker()).isEqualTo(SECOND);
    assertThat(story.why(stranger).toString()).contains("w2: reserved for other namespaces");
    assertThat(story.why(outside).toString()).contains("w1: not among the policy's workers");
  }

  private static NamespacePolicy withUser() {
    return new NamespacePolicy("a", "ann", List.of("*"), NONE, NONE, NONE, NONE);
  }

  private void report(WorkerId worker, Map<String, String> results) {
    var found = new TreeMap<Capability, String>();
    results.forEach((text, problem) -> found.put(Capability.parse(text), problem));
    story.accept(new QueueCommand.ReportCapabilities(worker, new Capabilities(found)));
    fill();
  }

  @Test
  void aTaskGoesOnlyWhereItsUserAndEngineWork() {
    story.accept(new QueueCommand.RegisterWorker(SECOND, 2, List.of("server", "argo")));
    set(withUser());
    RunId run = start(job("a/job", 1));
    RunId pod =
        start(JobSpec.of("a/job", TaskSpec.of("t", new Action.Script("true")).withRunsOn("argo")));
    report(Story.WORKER, Map.of("USER ann", "no account"));
    assertThat(story.why(run).toString()).contains("w1: no account", "w2: has not checked ann");
    report(SECOND, Map.of("USER ann", "", "ACCOUNT ann", "", "ENGINE argo", "not installed"));
    assertThat(story.attempt(run, 0).worker()).isEqualTo(SECOND);
    assertThat(story.why(pod).toString()).contains("w2: not installed");
    report(SECOND, Map.of("USER ann", "no privileges", "ACCOUNT ann", "", "ENGINE argo", ""));
    assertThat(story.tasks(pod)).isEqualTo("t=RUNNING");
  }

  @Test
  void levelThreePlacesAsBeforeAndRejectsWhatIsNew() {
    Story old = Story.withSlots(1, FeatureLevel.L3);
    old.accept(new ChangeSettings(List.of(), List.of(withUser())));
    old.submit(Submission.of(job("a/job", 1)));
    assertThat(old.state.placeable(Story.START_MS)).isTrue();
    old.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L4));
    assertThat(old.state.placeable(Story.START_MS)).isFalse();
    for (Command command :
        List.of(
            new ChangeSettings(
                List.of(),
                List.of(withUser().with(new Quota(1, 2, 3, List.of("x"), List.of("y")), "077"))),
            new QueueCommand.ReportCapabilities(SECOND, Capabilities.NONE),
            new QueueCommand.ExpireOutput(
                new StoredOutput.Expiry(1, new TreeMap<>(Map.of("a", 2L)))))) {
      assertThat(Entry.rejectionAt(FeatureLevel.L3, command)).isPresent();
      assertThat(Entry.decodeCommand(Entry.encode(command))).isEqualTo(command);
    }
  }
}
