package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the expansion of outputs and parameters, and its size limits, at each feature level. */
class ExpansionTest {
  private static final FanOut OVER_ITEMS = FanOut.over("params.items", 0);

  private static RunId submit(Story story, int items, TaskSpec task) {
    String list =
        IntStream.range(0, items).mapToObj(Integer::toString).collect(Collectors.joining(","));
    return story.submit(
        Submission.of(JobSpec.of("job", task.withFanOut(OVER_ITEMS)))
            .withParams(Map.of("items", list)));
  }

  private static RunId afterOutputs(Story story, Map<String, String> outputs, TaskSpec reader) {
    RunId run = story.submit(Story.task("first"), reader.withNeeds("first"));
    story.assign(run, 0);
    story.accept(
        new AttemptCommand.ReportEnded(story.key(run, 0), Outcome.exited(0).with(outputs), 0, 0));
    return run;
  }

  private static List<String> items(FeatureLevel level, Map<String, String> outputs) {
    Story story = Story.withSlots(4, level);
    RunId run =
        afterOutputs(story, outputs, Story.task("t").withFanOut(FanOut.over("tasks.first.v", 0)));
    return story.run(run).spec().tasks().stream()
        .skip(2)
        .map(task -> task.env().getOrDefault(FanOut.VARIABLE, ""))
        .toList();
  }

  @Test
  void itemsKeepTheirBoundariesFromLevelThreeOn() {
    Map<String, String> row = Map.of("v", "Smith, John", "_sb_type_v", "TEXT");
    assertThat(items(FeatureLevel.L3, row)).containsExactly("Smith, John");
    assertThat(items(FeatureLevel.L2, row)).containsExactly("Smith", "John");
    assertThat(items(FeatureLevel.L3, Map.of("v", "[\"a,b\",\" c\"]")))
        .containsExactly("a,b", " c");
  }

  @ParameterizedTest
  @EnumSource(names = {"L2", "L3"})
  void aConditionIsReplayedByTheRulesOfItsLevel(FeatureLevel level) {
    Story story = Story.withSlots(4, level);
    Trigger large = new Trigger(TriggerRule.ALL_SUCCEEDED, "tasks.first.v > 40000");
    RunId run = afterOutputs(story, Map.of("v", "2.5E7"), Story.task("t").withWhen(large));
    assertThat(story.tasks(run)).endsWith(level == FeatureLevel.L2 ? "t=SKIPPED" : "t=READY");
  }

  @ParameterizedTest
  @EnumSource(names = {"L2", "L3"})
  void oversizedLoopFailsTheRunBeforeExpansion(FeatureLevel level) {
    Story story = Story.withSlots(4, level);
    List<String> argv = Collections.nCopies(30, "${each}" + "0".repeat(60_000));
    RunId run = submit(story, 9_000, TaskSpec.of("t", new Action.Command(argv)));
    assertThat(story.run(run).state()).isEqualTo(RunState.FAILED);
    assertThat(story.run(run).message()).contains("SB-TASK-412", "use fewer items");
  }

  @Test
  void levelTwoKeepsItsMessageForASmallExcess() {
    Story story = Story.withSlots(4, FeatureLevel.L2);
    List<String> argv = List.of("${each}" + "0".repeat(60_000));
    RunId run = submit(story, 50, TaskSpec.of("t", new Action.Command(argv)));
    assertThat(story.run(run).message()).containsPattern("SB-TASK-412: spec: \\d+ bytes together");
  }

  @ParameterizedTest
  @EnumSource(names = {"L2", "L3"})
  void thousandsOfLargeNestedJobsFailTheRun(FeatureLevel level) {
    Story story = Story.withSlots(4, level);
    story.registerJobs(
        Story.definition("large", TaskSpec.of("s", new Action.Script("x".repeat(2_000_000)))));
    RunId run = submit(story, 4_000, TaskSpec.of("t", new Action.NestedJob("large", Map.of())));
    assertThat(story.run(run).state()).isEqualTo(RunState.FAILED);
    assertThat(story.run(run).message()).contains("SB-TASK-414", "use fewer items");
  }

  @ParameterizedTest
  @EnumSource(names = {"L2", "L3"})
  void outputReferencedTooOftenFailsTheReadingTask(FeatureLevel level) {
    Story story = Story.withSlots(4, level);
    story.registerJobs(Story.definition("other", Story.task("s")));
    Map<String, String> params = new TreeMap<>();
    IntStream.range(0, 30).forEach(i -> params.put("p" + i, "${tasks.first.v}".repeat(4_000)));
    RunId run =
        afterOutputs(
            story,
            Map.of("v", "x".repeat(16_000)),
            TaskSpec.of("t", new Action.NestedJob("other", params)));
    assertThat(story.run(run).message()).contains("tasks.first.v", "larger than 4 MiB");
  }
}
