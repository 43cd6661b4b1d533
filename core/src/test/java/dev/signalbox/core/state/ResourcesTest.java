package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.compat.OlderReports;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunCodec;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskResources;
import dev.signalbox.core.run.Usage;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.taskstate.ClearJobState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResourcesTest {
  private final Story story = new Story();

  @BeforeEach
  void register() {
    var capacity = new Capacity(resources("cpus=4,memory=8GiB,gpu=2"));
    story.accept(
        new QueueCommand.RegisterWorker(
            Story.WORKER, 8, List.of("server", "kubernetes"), capacity));
  }

  private static Resources resources(String text) {
    return Resources.parse(
        Stream.of(text.split(","))
            .collect(
                Collectors.toMap(each -> each.split("=", -1)[0], each -> each.split("=", -1)[1])));
  }

  private static TaskSpec task(String resources) {
    return TaskSpec.of("t", new Action.Script("true"))
        .with(TaskOption.RESOURCES, resources(resources));
  }

  private RunId start(String job, TaskSpec task) {
    RunId id = story.submit(Submission.of(JobSpec.of(job, task)));
    fill();
    return id;
  }

  private RunId start(String resources) {
    return start("job", task(resources));
  }

  private void fill() {
    story.accept(new AttemptCommand.FillSlotsExcept(List.of()));
  }

  private void end(RunId run, Outcome outcome) {
    story.accept(new AttemptCommand.ReportEnded(story.key(run, 0), outcome, 0, 0));
    fill();
  }

  private void limit(String namespace, String max, String defaults) {
    var quota = Quota.NONE.withResources(resources(max), resources(defaults), 0);
    var policy = NamespacePolicy.unrestricted(namespace).with(quota, "");
    story.accept(
        new ChangeSettings(
            List.copyOf(story.state.auth().all(NamespacePolicy.KIND).toList()), List.of(policy)));
  }

  private String why(RunId run) {
    return story.why(run).getFirst().text();
  }

  @Test
  void aLargeTaskStartsBeforeLaterSmallOnesThatNeedItsResources() {
    RunId running = start("cpus=2");
    RunId large = start("cpus=4");
    RunId small = start("cpus=1");
    RunId unrelated = start("memory=1GiB");
    assertThat(why(large))
        .isEqualTo(
            "waits for cpus: it needs 4, and worker w1, which has the most free, uses 2 of 4");
    assertThat(why(small)).startsWith("waits behind task t of " + large);
    assertThat(why(unrelated)).isEqualTo("runs on worker w1");

    end(running, Outcome.exited(0));
    assertThat(story.tasks(large) + " " + story.tasks(small)).isEqualTo("t=RUNNING t=READY");
  }

  @Test
  void aBacklogOfLargeTasksDoesNotHoldUpAnotherNamespace() {
    RunId other = start("b/job", task("memory=1GiB"));
    RunId first = start("a/job", task("cpus=3"));
    start("a/job", task("cpus=4"));
    assertThat(story.tasks(first)).isEqualTo("t=RUNNING");
    end(other, Outcome.exited(0));
    assertThat(story.tasks(start("c/job", task("cpus=1")))).isEqualTo("t=RUNNING");
  }

  @Test
  void aRequestThatNoWorkerCanMeetSaysSoAndReservesNothing() {
    assertThat(why(start("cpus=1,memory=64GiB")))
        .endsWith("a worker with memory=64GiB (the largest has 8 GiB)");
    assertThat(why(start("fpga=1"))).endsWith("a worker with fpga=1");
    assertThat(story.tasks(start("cpus=4"))).isEqualTo("t=RUNNING");
  }

  @Test
  void attemptsHoldDifferentGpus() {
    RunId first = start("gpu=1");
    RunId second = start("gpu=1");
    RunId third = start("gpu=1");
    assertThat(story.attempt(second, 0).gpus()).isEqualTo(0b10);
    end(first, Outcome.exited(0));
    assertThat(story.attempt(third, 0).gpus()).isEqualTo(0b01);
  }

  @Test
  void aPodCountsForTheQuotaButNotForItsWorker() {
    limit("a", "cpus=20", "cpus=1");
    TaskSpec pod = task("cpus=16").withContainer(Container.of("image")).withRunsOn("kubernetes");
    var capabilities =
        new Capabilities(
            new TreeMap<>(Map.of(new Capability(Capability.Kind.ENGINE, "kubernetes"), "")));
    story.accept(new QueueCommand.ReportCapabilities(Story.WORKER, capabilities));
    assertThat(story.tasks(start("a/job", pod))).isEqualTo("t=RUNNING");
    assertThat(why(start("a/job", pod)))
        .endsWith("namespace a (cpus: it needs 16, and 16 of 20 are in use)");
    assertThat(story.tasks(start("cpus=4"))).isEqualTo("t=RUNNING");
  }

  @Test
  void aTaskKeepsTheDefaultsOfItsSubmission() {
    limit("a", "cpus=3", "cpus=2,memory=1GiB");
    RunId run = start("a/job", task("memory=2GiB"));
    assertThat(TaskResources.of(story.run(run), 0)).isEqualTo(resources("cpus=2,memory=2GiB"));
    assertThat(why(start("a/job", task("cpus=4"))))
        .isEqualTo("cannot start: it needs cpus=4, and the quota of namespace a is 3");

    limit("a", "cpus=3", "cpus=1");
    end(run, Outcome.exited(0));
    assertThat(story.state.readyQueues().quotas().usage("a").resources()).isEqualTo(Resources.NONE);
  }

  @Test
  void memoryDoublesOnlyAfterAnAttemptRanOutOfIt() {
    RunId run =
        start(
            "job",
            task("memory=1GiB")
                .with(TaskOption.MEMORY_MAX, 3L << 30)
                .withRetry(new RetryPolicy(5, 0, 1, 0, 0)));
    Outcome outOfMemory = Outcome.failed("killed").withUsage(new Usage(1 << 30, 5, true));
    List<String> reserved = new ArrayList<>();
    for (Outcome outcome : List.of(Outcome.exited(1), outOfMemory, outOfMemory, outOfMemory)) {
      end(run, outcome);
      story.pass(1);
      fill();
      reserved.add(story.state.worker(Story.WORKER).orElseThrow().used().exact(Resources.MEMORY));
      assertThat(TaskResources.of(story.run(run).only(0), 0).exact(Resources.MEMORY))
          .as("what a separate worker sees")
          .isEqualTo(reserved.getLast());
    }
    assertThat(reserved).containsExactly("1GiB", "2GiB", "3GiB", "3GiB");
    assertThat(Usage.of(RunCodec.decode(RunCodec.encode(story.run(run)))))
        .isEqualTo(new Usage(1 << 30, 15, true));
  }

  @Test
  void aPolicyDecidesWhichPodTemplatesATaskMayChoose() {
    TaskSpec pod =
        task("cpus=1")
            .withContainer(Container.of("image"))
            .withRunsOn("kubernetes")
            .with(TaskOption.POD_TEMPLATE, "gpu");
    List<String> none = List.of();
    var policy = new NamespacePolicy("a", "etl", List.of("kubernetes"), none, none, none, none);
    assertThat(PolicyCheck.problem(policy, pod).orElseThrow()).contains("the pod template \"gpu\"");
    assertThat(PolicyCheck.problem(policy.allowing(List.of("gpu"), List.of()), pod)).isEmpty();
    assertThat(PolicyCheck.problem(NamespacePolicy.unrestricted("a"), pod)).isEmpty();
    assertThat(
            PolicyCheck.problem(
                NamespacePolicy.unrestricted("a").allowing(List.of("small"), List.of()), pod))
        .isPresent();
    assertThat(why(start("job", pod))).endsWith("a worker with kubernetes, pod-template=gpu");
  }

  @Test
  void level4StoresNoResources() {
    var worker =
        new QueueCommand.RegisterWorker(
            Story.WORKER, 1, List.of(), new Capacity(resources("cpus=1")));
    var submit = new RunCommand.SubmitRun(Submission.of(JobSpec.of("job", task("cpus=1"))));
    var end =
        new AttemptCommand.ReportEnded(
            new AttemptKey(new RunId(1), "t", 1, 1),
            Outcome.exited(0).withUsage(new Usage(1, 1, false)),
            0,
            0);
    assertThat(List.of(worker, submit, end, new ClearJobState("job")))
        .allMatch(command -> Entry.rejectionAt(FeatureLevel.L4, command).isPresent());
    assertThat(List.of(worker.storableAt(FeatureLevel.L4), OlderReports.at(FeatureLevel.L4, end)))
        .allMatch(command -> Entry.rejectionAt(FeatureLevel.L4, command).isEmpty());
  }
}
