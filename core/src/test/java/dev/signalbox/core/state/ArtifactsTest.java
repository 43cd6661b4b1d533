package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.files.FilePlan;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Blob;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.FileSpec;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.retry.PartialRetry;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which task receives whose artifacts. */
class ArtifactsTest {
  private static final Blob BLOB = new Blob("a".repeat(64), 1024);

  private final Story story = Story.withSlots(8);

  private static TaskSpec task(String name, String... needs) {
    return TaskSpec.of(name, new Action.Script("true")).withNeeds(needs);
  }

  private static TaskSpec producer(String name, String... needs) {
    return task(name, needs).withFiles(FileSpec.NONE.withArtifacts(List.of("out")));
  }

  private static TaskSpec from(TaskSpec task, String... sources) {
    return task.withFiles(new FileSpec("", List.of(), List.of(sources), "", List.of()));
  }

  private void end(RunId run, int exitCode, String... tasks) {
    for (String task : tasks) {
      int index = story.run(run).spec().indexOf(task);
      story.assign(run, index);
      boolean declares = !story.run(run).taskSpec(index).files().artifacts().isEmpty();
      Outcome plain = Outcome.exited(exitCode);
      Outcome outcome = declares ? plain.withArtifacts(BLOB) : plain;
      story.accept(new AttemptCommand.ReportEnded(story.key(run, index), outcome, 0, 0));
    }
  }

  private FilePlan plan(RunId run, String task) {
    FilePlan plan =
        FilePlan.of(
            story.run(run), story.run(run).spec().indexOf(task), story.state.jobs(), _ -> true);
    return FilePlan.fromBytes(plan.toBytes());
  }

  private List<String> received(RunId run, String task) {
    return plan(run, task).inputs().stream().map(each -> each.task() + "@" + each.depth()).toList();
  }

  @Test
  void aFailedTaskPassesOnItsArtifactsOnlyIfItSaysSo() {
    RunId run =
        story.submit(
            producer("usual"),
            producer("always").with(TaskOption.ARTIFACTS_ALWAYS, true),
            task("report", "usual", "always").withWhen(TriggerRule.ALL_DONE));
    end(run, 1, "usual", "always");
    assertThat(received(run, "report")).containsExactly("always@1");
  }

  @Test
  void aTaskReceivesFromAllUpstreamTasksInGraphOrder() {
    RunId run =
        story.submit(
            producer("z"),
            task("plain", "z"),
            producer("left", "plain"),
            producer("right", "z"),
            producer("aside"),
            task("all", "left", "right"),
            from(task("one", "left", "right"), "left"),
            from(task("none", "left")));
    end(run, 0, "z", "plain", "left", "right", "aside");

    assertThat(received(run, "all")).containsExactly("z@1", "left@2", "right@2");
    assertThat(received(run, "one")).containsExactly("left@2");
    assertThat(received(run, "none")).isEmpty();
  }

  @Test
  void aFailedTaskPassesNothingOn() {
    RunId run = story.submit(producer("a"), task("b", "a").withWhen(TriggerRule.ALL_DONE));
    end(run, 1, "a");
    assertThat(received(run, "b")).isEmpty();
    assertThat(story.attempt(run, 0).artifacts()).isEqualTo(BLOB);
  }

  @Test
  void artifactsPassThroughFanOutsAndOtherJobs() {
    story.registerJobs(
        Story.definition("inner", producer("make"), from(task("use", "make"), "make")));
    RunId run =
        story.submit(
            producer("each").withFanOut(FanOut.of(List.of("x", "y"), 2)),
            TaskSpec.of("call", new Action.NestedJob("inner", Map.of())).withNeeds("each"),
            from(task("last", "call"), "call"));
    end(run, 0, "each.x", "each.y");
    assertThat(received(run, "call.make")).containsExactly("each.x@1", "each.y@1");
    end(run, 0, "call.make");
    assertThat(received(run, "call.use")).containsExactly("call.make@2");
    end(run, 0, "call.use");
    assertThat(received(run, "last")).containsExactly("call.make@2");
  }

  @Test
  void retriesInheritTheArtifactsOfTasksThatDoNotRunAgain() {
    RunId first = story.submit(producer("a"), producer("b", "a"), task("c", "b"));
    end(first, 0, "a");
    end(first, 1, "b");
    RunId second =
        story.submit(Submission.of(PartialRetry.unfinished(story.run(first)).orElseThrow()));
    assertThat(received(second, "b")).containsExactly("a@1");
    end(second, 0, "b");
    end(second, 1, "c");
    RunId third =
        story.submit(Submission.of(PartialRetry.unfinished(story.run(second)).orElseThrow()));
    assertThat(received(third, "c")).containsExactly("a@1", "b@2");
  }

  @Test
  void onlyAnOutputThatALaterTaskReadsCanNameAFile() {
    TaskSpec reader =
        task("reads", "a").withAction(new Action.Command(List.of("cat", "${tasks.a.file}")));
    RunId run = story.submit(task("a"), reader, task("ignores", "a"));
    assertThat(plan(run, "a").outputNames()).containsExactly("file");
    story.assign(run, 0);
    Outcome outcome = Outcome.exited(0).with(Map.of("file", "x")).withArtifacts(BLOB);
    story.accept(new AttemptCommand.ReportEnded(story.key(run, 0), outcome, 0, 0));
    assertThat(received(run, "reads")).containsExactly("a@1");
    assertThat(received(run, "ignores")).isEmpty();
  }

  @Test
  void aSnapshotKeepsEveryReference() {
    Blob assets = new Blob("b".repeat(64), 2048);
    JobSpec job = JobSpec.of("job", task("t")).withAssets(Assets.of(Map.of(), assets));
    story.registerJobs(new JobDefinition(job, 0, "text", ""));
    RunId run = story.submit(producer("a"), task("b", "a"));
    end(run, 0, "a");

    State restored = StateBytes.read(StateBytes.of(story.state));
    List<Blob> blobs = new ArrayList<>();
    StateCodec.copy(restored).forEachBlob(blobs::add);
    assertThat(blobs).containsExactly(assets, BLOB);
    assertThat(restored.run(run)).contains(story.run(run));
  }

  @Test
  void filesNeedLevel3() {
    JobSpec large = JobSpec.of("job", task("t")).withAssets(Assets.of(Map.of(), BLOB));
    for (JobSpec job : List.of(large, JobSpec.of("job", producer("a")))) {
      assertThat(Entry.rejectionAt(FeatureLevel.L2, new RunCommand.SubmitRun(Submission.of(job))))
          .get()
          .asString()
          .contains("artifacts");
    }
  }
}
