package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.request.Requests;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.taskstate.ClearJobState;
import dev.signalbox.core.taskstate.SetTaskState;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StateBudgetTest {
  private static final long BUDGET_BYTES = 500_000;
  private static final String TEXT = "x".repeat(1_000) + "\u20ac";

  private final Story story = new Story();

  @BeforeEach
  void register() {
    register(Story.WORKER, BUDGET_BYTES);
  }

  private void register(WorkerId server, long stateBytes) {
    var capacity = new Capacity(Resources.NONE, stateBytes, "");
    story.accept(new QueueCommand.RegisterWorker(server, 8, List.of("server"), capacity));
  }

  @AfterEach
  void aRestoredStateHasTheSameAccounts() {
    assertThat(accounts(StateBytes.read(StateBytes.of(story.state))))
        .isEqualTo(accounts(story.state));
  }

  static String accounts(State state) {
    StateBudget budget = state.budget();
    StringBuilder text =
        new StringBuilder(budget.clusterBytes() + " " + budget.clusterLimitBytes());
    for (String name : budget.namespaces()) {
      for (StateKind kind : StateKind.values()) {
        text.append(
            "%n%s %s %d %d"
                .formatted(name, kind, budget.bytes(name, kind), budget.count(name, kind)));
      }
    }
    return text.toString();
  }

  private void fill(StateKind kind) {
    assertThat(new StateFiller(story, "alpha", TEXT).fill(kind).detail())
        .startsWith(kind == StateKind.RUNS ? "SB-LIMIT-429" : "SB-QUOTA-507")
        .contains("namespace alpha", "mostly by " + kind.description());
  }

  private RunId start(String job, TaskSpec... tasks) {
    RunId id = story.submit(Submission.of(JobSpec.of(job, tasks)));
    fillSlots();
    return id;
  }

  private void fillSlots() {
    story.accept(new AttemptCommand.FillSlotsExcept(List.of()));
  }

  private static TaskSpec withState(TaskSpec task) {
    return task.with(TaskOption.STATE, Map.of("at", "0"));
  }

  private void succeed(RunId run, int task, String value) {
    Outcome outcome = Outcome.exited(0).with(Map.of("at", value));
    story.accept(new AttemptCommand.ReportEnded(story.key(run, task), outcome, 0, 0));
  }

  /** Shrinks the memory budget until namespace "alpha" uses this percentage of its limit. */
  private void shrinkUntilAlphaIsAt(int percent) {
    register(Story.WORKER, story.state.budget().bytes("alpha") * 125 / percent);
  }

  @ParameterizedTest
  @EnumSource
  void fullNamespaceIsRejectedWithoutAffectingOthers(StateKind kind) {
    fill(kind);
    assertThat(story.state.budget().isNearlyFull("alpha")).isTrue();
    assertThat(story.state.budget().clusterBytes()).isLessThan(BUDGET_BYTES);
    assertThat((long) StateBytes.of(story.state).length).isLessThan(BUDGET_BYTES);

    assertThat(new StateFiller(story, "beta", "").add(kind, 0))
        .isInstanceOf(Decision.Accepted.class);
    RunId run = start("beta/nightly", withState(Story.task("t")));
    succeed(run, 0, "41");
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void everyPartOfTheStateIsChargedOrHasAFixedBound() {
    List<String> charged =
        List.of(
            "readyQueues",
            "runs",
            "requests",
            "datasets",
            "taskStates",
            "notes",
            "jobs",
            "backfills",
            "values",
            "settings",
            "alerts",
            "failures",
            "lineageOutbox");
    List<String> chargedWithJobsOrRuns = List.of("plans", "results", "indexes");
    List<String> boundedOrDerived = List.of("forwarded", "zones", "levels", "auth", "budget");
    assertThat(
            Stream.of(State.class.getDeclaredFields())
                .filter(field -> !field.getType().isPrimitive())
                .map(Field::getName))
        .as("give new state a StateKind, charge it to the StateBudget, and refuse it there")
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(charged, chargedWithJobsOrRuns, boundedOrDerived)
                .flatMap(List::stream)
                .toList());
  }

  @Test
  void aTaskThatWouldStoreNewStateFailsBeforeItsWork() {
    RunId run =
        start("alpha/load", Story.task("a"), withState(Story.task("b", "a")), Story.task("c", "a"));
    fill(StateKind.NOTES);
    story.ended(run, 0, AttemptState.SUCCEEDED);
    shrinkUntilAlphaIsAt(105);
    fillSlots();
    assertThat(story.tasks(run)).isEqualTo("a=SUCCEEDED b=FAILED c=RUNNING");
    assertThat(story.run(run).task(1).attempts()).isEmpty();
    assertThat(story.run(run).task(1).message()).startsWith("SB-QUOTA-507");
  }

  @Test
  void aRunningTaskStoresItsResultUntilTheHeadroomIsUsed() {
    RunId first = start("alpha/first", withState(Story.task("t")));
    RunId second = start("alpha/second", withState(Story.task("t")));
    fill(StateKind.NOTES);
    succeed(first, 0, TEXT);
    assertThat(story.run(first).state()).isEqualTo(RunState.SUCCEEDED);

    shrinkUntilAlphaIsAt(113);
    succeed(second, 0, TEXT);
    assertThat(story.run(second).message()).contains("SB-QUOTA-507");
    assertThat(story.state.taskStates().ofJob("alpha/second")).isEmpty();
  }

  @Test
  void anotherNamespacesGrowthDoesNotFailARunningTask() {
    RunId run = start("alpha/job", Story.task("t"));
    fill(StateKind.VALUES);
    new StateFiller(story, "beta", TEXT).fill(StateKind.VALUES);
    succeed(run, 0, "5");
    assertThat(story.run(run).state()).isEqualTo(RunState.SUCCEEDED);
  }

  @Test
  void aLoopThatDoesNotFitFailsWithoutItsItems() {
    List<String> items = IntStream.range(0, 1_000).mapToObj(Integer::toString).toList();
    RunId run =
        start(
            "alpha/loop",
            Story.task("a"),
            Story.task("each", "a").withFanOut(FanOut.over("tasks.a.at", 0)));
    succeed(run, 0, "[" + String.join(",", items) + "]");
    assertThat(story.tasks(run)).isEqualTo("a=SUCCEEDED each=FAILED");
    assertThat(story.run(run).task(1).message()).startsWith("SB-QUOTA-507");
  }

  @Test
  void clearingADeletedJobsStateFreesTheNamespace() {
    for (int n = 0;
        n < 10_000 && story.state.budget().fits("alpha/x", 3_000, StateBudget.Purpose.REQUEST);
        n++) {
      story.accept(
          new SetTaskState(new StateKey("alpha/gone", "t" + n), Map.of("at", TEXT), "ann"));
    }
    assertThat(Holders.of(story.state, "alpha", StateKind.TASK_STATE, () -> {}))
        .singleElement()
        .satisfies(
            holder -> assertThat(holder.bytes()).isEqualTo(story.state.budget().bytes("alpha")));
    story.accept(new ClearJobState("alpha/gone"));
    assertThat(story.state.budget().namespaces()).isEmpty();
  }

  @Test
  void expiredRequestIdsFreeTheNamespace() {
    fill(StateKind.REQUEST_IDS);
    story.nowMs += Requests.REMEMBERED_MS;
    fillSlots();
    assertThat(story.state.budget().count("alpha", StateKind.REQUEST_IDS)).isZero();
  }

  @Test
  void theSmallestServerSetsTheBudgetAndAPolicyLowersIt() {
    register(new WorkerId("small"), 100_000);
    assertThat(story.state.budget().limitBytes("alpha")).isEqualTo(80_000);
    var quota = Quota.NONE.withResources(Resources.NONE, Resources.NONE, 30_000);
    story.accept(
        new ChangeSettings(
            List.of(), List.of(NamespacePolicy.unrestricted("alpha").with(quota, ""))));
    fill(StateKind.VALUES);
    assertThat(story.state.budget().bytes("alpha")).isBetween(27_000L, 30_000L);
    StateBudget budget = story.state.budget();
    assertThat(budget.fits("alpha/job", 32_000, StateBudget.Purpose.PROGRESS))
        .as("a task's outputs")
        .isTrue();
    assertThat(budget.fits("alpha/job", 70_000, StateBudget.Purpose.PROGRESS))
        .as("beyond the heap's share")
        .isFalse();
  }

  @Test
  void aServerThatIsDownCountsUntilItIsRemoved() {
    var small = new WorkerId("small");
    long before = story.state.budget().clusterLimitBytes();
    register(small, 100_000);
    story.accept(new QueueCommand.ForgetServer(small));
    story.accept(new AttemptCommand.LoseWorker(small, 0, false));
    assertThat(story.state.budget().clusterLimitBytes()).isEqualTo(100_000);
    story.accept(new QueueCommand.ForgetServer(small));
    assertThat(story.state.budget().clusterLimitBytes()).isEqualTo(before);
  }

  @Test
  void aSharedCountSparesTheNamespacesThatHoldLittle() {
    register(Story.WORKER, 1L << 30);
    assertThat(new StateFiller(story, "alpha", "").fill(StateKind.POOLS).detail())
        .contains("10000 pools");
    story.accept(new QueueCommand.SetPool("beta/pool", 1));
  }
}
