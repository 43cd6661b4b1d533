package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.Reencryption;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.StoredSource;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that one job gets different data sources, images and defaults in each namespace. */
class EnvironmentsTest {
  private Story story = Story.withSlots(8);

  private void set(Kind kind, String name, String value) {
    story.accept(new ValueCommand.ShareValue(kind, name, value, "ann"));
  }

  private void source(String name, String url) {
    set(Kind.DATA_SOURCE, name, new StoredSource(url, "", "pw", false).text());
  }

  private static TaskSpec sql(String source) {
    return TaskSpec.of("t", new Action.Sql("select 1", source));
  }

  private static Submission withDefault() {
    TaskSpec task = TaskSpec.of("t", new Action.Command(List.of("echo", "${vars.v}")));
    return Submission.of(
        new JobSpec(
            "j",
            Map.of("n", "${vars.v}"),
            JobSpec.QUEUE_DEFAULT,
            0,
            List.of(task),
            List.of(new Parameter("n", Parameter.Type.INTEGER, List.of(), ""))));
  }

  private String decision(Submission submission) {
    return story.apply(new RunCommand.SubmitRun(submission)).toString();
  }

  @Test
  void aNestedJobUsesItsOwnNamespaceAndAFileIsPinned() {
    source("dev/w", "postgresql://dev/");
    source("prod/w", "duckdb:/prod");
    set(Kind.VARIABLE, "prod/v", "w");
    story.registerJobs(Story.definition("prod/load", sql("${vars.v}")));
    Run run =
        story.run(
            story.submit(
                Submission.of(
                    JobSpec.of(
                        "dev/j",
                        sql("w"),
                        TaskSpec.of("l", new Action.NestedJob("prod/load", Map.of()))))));
    assertThat(StoredSource.target(run, 0, story.state.values())).isEqualTo("postgresql://dev/");
    assertThat(run.taskSpec(0).runsOn()).isEmpty();
    assertThat(StoredSource.target(run, 2, story.state.values())).isEqualTo("duckdb:/prod");
    assertThat(run.taskSpec(2).runsOn()).containsExactly("default-database");
    assertThat(StoredSource.find(story.state.values(), "dev", "prod/w")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "prod/w", "sealed:mysql:abc", "mysql://u:pw@h/", "duckdb:${vars.v}"})
  void aVariableMustGiveANameOrAPlainUrl(String value) {
    set(Kind.VARIABLE, "v", value);
    assertThat(decision(Submission.of(JobSpec.of("j", sql("${vars.v}")))))
        .contains("SB-VARIABLE-400")
        .doesNotContain(":pw@");
  }

  @Test
  void anImageIsCheckedAfterSubstitution() {
    TaskSpec task = sql("duckdb::memory:").withContainer(Container.of("etl:${vars.v}"));
    set(Kind.VARIABLE, "v", "1.2");
    assertThat(story.run(story.submit(task)).taskSpec(0).container().image()).isEqualTo("etl:1.2");
    set(Kind.VARIABLE, "v", "a b");
    assertThat(decision(Submission.of(JobSpec.of("j", task)))).contains("not an image name");
  }

  @Test
  void aDefaultIsReplacedAndTypedAndItsRequestCanBeRepeated() {
    set(Kind.VARIABLE, "v", "7");
    RunId run = story.submit(withDefault().withRequestId("r"));
    set(Kind.VARIABLE, "v", "seven");
    assertThat(story.run(run).only(0).inputs(0).texts()).isEqualTo(Map.of("n", "7", "vars.v", "7"));
    assertThat(story.apply(new RunCommand.SubmitRun(withDefault().withRequestId("r"))))
        .isEqualTo(new Decision.Existing(run));
    assertThat(decision(withDefault())).contains("SB-VARIABLE-400");
    assertThat(
            story.run(story.submit(withDefault().withParams(Map.of("n", "1")))).inputs(0).texts())
        .containsEntry("n", "1");
  }

  @Test
  void level3ReplacesNothing() {
    story = Story.withSlots(8, FeatureLevel.L3);
    set(Kind.VARIABLE, "v", "7");
    assertThat(story.run(story.submit(withDefault())).inputs(0).texts())
        .containsEntry("n", "${vars.v}");
    assertThat(Datasource.of(story.run(story.submit(sql("duckdb:${vars.v}"))).taskSpec(0)))
        .isEqualTo("duckdb:${vars.v}");
  }

  @Test
  void aRunningTasksFormerPasswordIsKeptForMasking() {
    source("w", "postgresql://h/");
    set(Kind.SECRET, "pw", "old");
    RunId run =
        story.submit(TaskSpec.of("t", new Action.Script("env")).with(TaskOption.DATASOURCE, "w"));
    story.assign(run, 0);
    set(Kind.SECRET, "pw", "new");
    assertThat(TaskSecrets.of(story.run(run), 0, story.state.values()).values())
        .containsValues("old", "new");
    assertThat(story.state.values().all(Kind.DATA_SOURCE))
        .noneMatch(value -> Reencryption.isDue(value, 1));
  }
}
