package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.PoolUse;
import dev.signalbox.core.job.ResourceLimits;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Backlog;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Requeue;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.TaskState;
import dev.signalbox.core.run.TraceContext;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task waits only for something that it lacks, and holds nothing else meanwhile. */
class WaitingTest {
  private static final WorkerId OTHER = new WorkerId("w2");
  private static final String SEALED =
      ErrorCode.SECRET_STORE_UNAVAILABLE.message("the secret store vault is unavailable: sealed");

  private Story story = at(FeatureLevel.CURRENT);

  private static Story at(FeatureLevel level) {
    Story story = new Story(level);
    story.accept(
        new QueueCommand.RegisterWorker(Story.WORKER, 8, List.of("server"), new Capacity(cpus(4))));
    story.accept(new QueueCommand.SetPool("db", 1));
    return story;
  }

  @AfterEach
  void aSnapshotHasTheSameState() {
    byte[] bytes = StateBytes.of(story.state);
    State restored = StateBytes.read(bytes);
    assertThat(StateBytes.of(restored)).isEqualTo(bytes);
    assertThat(Backlog.of(restored, Supplier::get))
        .isEqualTo(Backlog.of(story.state, Supplier::get));
    assertThat(StateBudgetTest.accounts(restored)).isEqualTo(StateBudgetTest.accounts(story.state));
  }

  private static Resources cpus(int count) {
    return Resources.of(Map.of(Resources.CPUS, count * 1_000L));
  }

  private static TaskSpec task(int cpus) {
    return TaskSpec.of("t", new Action.Script("true")).with(TaskOption.RESOURCES, cpus(cpus));
  }

  private static TaskSpec inPool(TaskSpec task) {
    return task.with(TaskOption.POOL, new PoolUse("db", 1));
  }

  private RunId start(TaskSpec task) {
    RunId id = story.submit(task);
    fill();
    return id;
  }

  private void fill() {
    story.accept(new AttemptCommand.FillSlotsExcept(List.of()));
  }

  private void pass(long ms) {
    story.pass(ms);
    fill();
  }

  private void end(RunId run, Outcome outcome) {
    story.accept(new AttemptCommand.ReportEnded(story.key(run, 0), outcome, 0, 0));
    fill();
  }

  private TaskState state(RunId run) {
    return story.run(run).task(0).state();
  }

  private void setQuota(Quota quota) {
    var policy = NamespacePolicy.unrestricted(FullName.DEFAULT).with(quota, "");
    story.accept(new ChangeSettings(List.of(), List.of(policy)));
  }

  @ParameterizedTest
  @CsvSource({"L5, READY", "L6, RUNNING"})
  void aSkippedTaskNeitherDelaysItsRunNorReserves(FeatureLevel level, TaskState others) {
    story = at(level);
    start(task(1));
    RunId run =
        story.submit(
            task(4).withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "1 > 2")),
            Story.task("next", "t").withWhen(TriggerRule.ALL_DONE));
    assertThat(state(start(task(1)))).isEqualTo(others);
    assertThat(story.run(run).task(1).state()).isEqualTo(others);
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    fill();
    assertThat(story.run(run).task(1).state()).isEqualTo(TaskState.RUNNING);
  }

  @ParameterizedTest
  @CsvSource({"L5, READY", "L6, RUNNING"})
  void aTaskThatWaitsForItsPoolReservesNoQuota(FeatureLevel level, TaskState small) {
    story = at(level);
    setQuota(Quota.NONE.withResources(cpus(4), cpus(1), 0));
    start(inPool(task(2)));
    start(inPool(task(2)));
    assertThat(state(start(task(1)))).isEqualTo(small);
  }

  @ParameterizedTest
  @CsvSource({"L5, READY", "L6, RUNNING"})
  void aChildRunPassesTheReservationThatItsParentBlocks(FeatureLevel level, TaskState expected) {
    story = at(level);
    start(task(1));
    start(task(4));
    RunId child = start(task(1));
    pass(29_000);
    assertThat(state(child)).isEqualTo(TaskState.READY);
    assertThat(story.state.placeable(story.nowMs + 1_000)).isEqualTo(expected == TaskState.RUNNING);
    pass(1_000);
    assertThat(state(child)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10, 120})
  void aStreamOfSmallTasksDelaysALargeOneByAtMostThreeOfTheirLengths(int minutes) {
    long lengthMs = minutes * 60_000L;
    List<RunId> small = new ArrayList<>(List.of(start(task(1))));
    RunId large = start(task(4));
    for (int step = 0; step < 3 * 7; step++) {
      small.add(start(task(1)));
      pass(lengthMs / 7 + 1);
      for (RunId run : small) {
        if (state(run) == TaskState.RUNNING
            && story.nowMs - story.attempt(run, 0).assignedMs() >= lengthMs) {
          end(run, Outcome.exited(0));
        }
      }
    }
    assertThat(state(large)).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void anAwaitedRunStartsInAQueueThatItsParentFills() {
    story.accept(new QueueCommand.SetQueue("one", 1));
    var child = new JobSpec("child", Map.of(), "one", 0, List.of(task(1)));
    story.registerJobs(new JobDefinition(child, 0, "name: child", ""));
    var call = new Action.AwaitedJob("child", Map.of());
    var calls = List.of(TaskSpec.of("a", call), TaskSpec.of("b", call));
    RunId parent = story.submit(Submission.of(new JobSpec("parent", Map.of(), "one", 0, calls)));
    RunId unrelated = story.submit(Submission.of(child));
    fill();

    RunId first = new RunId(unrelated.value() + 1);
    RunId second = new RunId(unrelated.value() + 2);
    assertThat(Stream.of(unrelated, first, second).map(this::state))
        .containsExactly(TaskState.READY, TaskState.RUNNING, TaskState.READY);
    assertThat(TraceContext.parentOf(story.run(first)))
        .contains(TraceContext.of(story.run(parent), story.attempt(parent, 0)));
    end(first, Outcome.exited(0));
    end(second, Outcome.exited(0));
    assertThat(story.run(parent).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aWaitForAStoreFreesEverythingAndUsesNoRetry() {
    RunId waiting = start(inPool(task(4)));
    RunId other = start(inPool(task(4)));
    story.accept(new AttemptCommand.ReportWaiting(story.key(waiting, 0), SEALED));
    story.accept(new AttemptCommand.ReportWaiting(story.key(waiting, 0), "no leader"));
    fill();
    assertThat(state(other)).isEqualTo(TaskState.RUNNING);
    assertThat(story.why(waiting).getFirst().text()).contains("without a slot", "vault");

    end(waiting, Requeue.outcome("available"));
    assertThat(state(waiting)).isEqualTo(TaskState.READY);
    end(other, Outcome.exited(0));
    assertThat(Requeue.programNumber(story.run(waiting).task(0))).isOne();
    end(waiting, Outcome.exited(0));
    assertThat(story.run(waiting).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aTimeoutEndsAWaitForAStoreAndNamesIt() {
    RunId run = start(task(1).withTimeoutMs(10_000));
    story.accept(new AttemptCommand.ReportWaiting(story.key(run, 0), SEALED));
    pass(10_000);
    assertThat(story.attempt(run, 0).stop()).isEqualTo(StopCause.TIMEOUT);
    end(run, Story.outcome(AttemptState.TIMED_OUT));
    assertThat(story.run(run).message()).contains("timed out after 10s", "vault is unavailable");
  }

  @Test
  void theTimeoutOfARunFromRelease05LeavesOutAWaitForAStore() {
    story = at(FeatureLevel.L5);
    RunId run = start(task(1).withTimeoutMs(10_000));
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    story.accept(new AttemptCommand.ReportWaiting(story.key(run, 0), SEALED));
    pass(20_000);
    assertThat(story.attempt(run, 0).stop()).isEqualTo(StopCause.NONE);
  }

  @Test
  void aCorrectedRequestReachesTheRunsThatNoWorkerCanTake() {
    story.registerJobs(Story.definition("job", task(400)));
    RunId stuck = story.submit("job");
    story.registerJobs(Story.definition("job", task(3)));
    RunId large = story.submit("job");
    fill();
    assertThat(state(stuck)).isEqualTo(TaskState.RUNNING);
    assertThat(RunMetadata.of(story.run(stuck)).carryover().warnings())
        .singleElement()
        .asString()
        .contains("version 2");

    story.registerJobs(Story.definition("job", task(1)));
    assertThat(TaskResources.of(story.run(large), 0)).isEqualTo(cpus(3));
  }

  @ParameterizedTest
  @CsvSource({"L5, 300", "L6, 900"})
  void aDefaultForMemoryIsNotBelowTheTasksOwnLimit(FeatureLevel level, long mebibytes) {
    story = at(level);
    setQuota(
        Quota.NONE.withResources(Resources.NONE, Resources.of(Map.of("memory", 300L << 20)), 0));
    RunId run = story.submit(task(1).withLimits(new ResourceLimits(900L << 20, 0, 0, 0, "")));
    assertThat(TaskResources.of(story.run(run), 0).get("memory")).isEqualTo(mebibytes << 20);
  }

  @Test
  void aDrainMovesWaitsWithTheirTimersAndStopsProgramsAtItsDeadline() {
    RunId program = start(task(1).withRetry(new RetryPolicy(1, 0, 1, 0, 0)));
    RunId delay = start(TaskSpec.of("t", new Action.Delay(90_000)));
    story.started(delay, 0);
    story.accept(new QueueCommand.RegisterWorker(OTHER, 8, List.of(), new Capacity(cpus(4))));
    pass(10_000);
    story.accept(new QueueCommand.DrainWorker(Story.WORKER, true, 60_000));
    fill();
    assertThat(story.attempt(delay, 0).worker()).isEqualTo(OTHER);
    story.started(delay, 0);

    story = new Story(StateBytes.read(StateBytes.of(story.state)));
    story.index = story.state.index();
    story.nowMs = story.state.nextDueMs().orElseThrow();
    assertThat(story.nowMs).isEqualTo(Story.START_MS + 70_000);
    pass(0);
    assertThat(story.attempt(program, 0).stop()).isEqualTo(StopCause.DRAIN);
    end(program, Story.outcome(AttemptState.CANCELLED));
    assertThat(story.run(program).task(0).attempts())
        .extracting(attempt -> attempt.worker() + " " + attempt.message())
        .containsExactly("w1 SB-EXEC-408: stopped at the drain deadline of worker w1", "w2 ");
    assertThat(story.state.nextDueMs()).hasValue(Story.START_MS + 90_000);
  }

  @Test
  void aWorkerDeregistersOnlyWithoutPrograms() {
    RunId program = start(task(1));
    RunId delay = start(TaskSpec.of("t", new Action.Delay(90_000)));
    Command leave = new QueueCommand.DeregisterWorker(Story.WORKER);
    assertThat(story.reject(leave)).isEqualTo(Decision.Reason.WORKER_FULL);
    end(program, Outcome.exited(0));
    story.accept(leave);
    assertThat(story.state.workers()).isEmpty();
    assertThat(state(delay)).isEqualTo(TaskState.READY);
    assertThat(Backlog.of(story.state, Supplier::get))
        .containsEntry("", new Backlog(1, Resources.NONE, 0));
  }

  @Test
  void aTimerNeedsNoLabelAndNoSlotButAProbeDoes() {
    story.accept(new QueueCommand.RegisterWorker(Story.WORKER, 0, List.of("server")));
    RunId delay = start(TaskSpec.of("t", new Action.Delay(90_000)).withRunsOn("gpu"));
    assertThat(state(delay)).isEqualTo(TaskState.RUNNING);
    assertThat(Backlog.of(story.state, Supplier::get)).containsOnlyKeys("");

    Action probe = new Action.Probe("", "http://a.example/", "", 1_000);
    assertThat(state(start(TaskSpec.of("t", probe)))).isEqualTo(TaskState.READY);
    assertThat(state(start(TaskSpec.of("t", probe).withRunsOn("gpu")))).isEqualTo(TaskState.READY);
    assertThat(Backlog.of(story.state, Supplier::get))
        .containsEntry("gpu", new Backlog(1, Resources.NONE, 0));
  }

  @Test
  void aServerHoldsTheTimerOfANamespaceThatMayNotUseIt() {
    setQuota(new Quota(0, 0, 0, List.of("gpu"), List.of()));
    assertThat(state(start(task(1)))).isEqualTo(TaskState.READY);
    assertThat(state(start(TaskSpec.of("t", new Action.Delay(1))))).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void timersWaitForTheirLabelUntilLevel7() {
    story = at(FeatureLevel.L6);
    TaskSpec delay = TaskSpec.of("t", new Action.Delay(90_000)).withRunsOn("gpu");
    RunId queued = start(delay);
    RunId running = story.submit(delay, Story.task("other"));
    fill();
    assertThat(story.tasks(queued)).isEqualTo("t=READY");
    assertThat(story.tasks(running)).isEqualTo("t=READY other=RUNNING");

    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L7));
    fill();
    assertThat(List.of(state(queued), state(running))).containsOnly(TaskState.RUNNING);
    assertThat(Backlog.of(story.state, Supplier::get)).doesNotContainKey("gpu");
  }

  @Test
  void theBacklogCountsWhatAFurtherWorkerWouldStart() {
    start(task(1));
    IntStream.range(0, 3).forEach(_ -> start(task(2).withRunsOn("gpu")));
    IntStream.range(0, 3).forEach(_ -> start(inPool(task(1)).withRunsOn("gpu")));
    assertThat(Backlog.of(story.state, Supplier::get))
        .isEqualTo(
            Map.of("", new Backlog(0, Resources.NONE, 1), "gpu", new Backlog(4, cpus(7), 0)));
  }

  @Test
  void theBacklogOmitsTasksBehindOneThatWaitsForItsQuota() {
    setQuota(Quota.NONE.withResources(cpus(2), cpus(1), 0));
    List.of(1, 2, 1).forEach(cpus -> start(task(cpus)));
    assertThat(Backlog.of(story.state, Supplier::get))
        .isEqualTo(Map.of("", new Backlog(0, Resources.NONE, 1)));
  }

  @Test
  void eachTaskNamesItsOwnMissingWorker() {
    RunId run =
        story.submit(
            Story.task("a"), Story.task("b").withRunsOn("gpu"), Story.task("c").withRunsOn("arm"));
    fill();
    assertThat(story.why(run))
        .map(reason -> reason.task() + " " + reason.text())
        .contains("b waits for a worker with gpu, server", "c waits for a worker with arm, server");
  }

  @Test
  void level5StoresNoneOfThis() {
    AttemptKey key = new AttemptKey(new RunId(1), "t", 1, 1);
    TraceContext trace = new TraceContext("1".repeat(32), "2".repeat(16), true);
    Submission traced = RunMetadata.traced(Submission.of(JobSpec.of("job", task(1))), trace);
    assertThat(
            List.of(
                new AttemptCommand.ReportWaiting(key, SEALED),
                new QueueCommand.DrainWorker(Story.WORKER, true, 1),
                new QueueCommand.DeregisterWorker(Story.WORKER),
                new RunCommand.SubmitRun(traced)))
        .allMatch(command -> Entry.rejectionAt(FeatureLevel.L5, command).isPresent())
        .allMatch(command -> Entry.decodeCommand(Entry.encode(command)).equals(command));
  }
}
