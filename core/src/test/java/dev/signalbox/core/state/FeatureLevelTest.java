package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.submission.RunCommand;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureLevelTest {
  private static final TaskSpec RETRIES_STATEMENTS =
      TaskSpec.of("t", new Action.Sql("insert into t values (1)", "default", "", false, true))
          .withRetry(new RetryPolicy(2, 0, 1, 0, 0));

  private static Command submit(TaskSpec task) {
    return new RunCommand.SubmitRun(Submission.of(JobSpec.of("job", task)));
  }

  private static TaskSpec sql(String text) {
    return TaskSpec.of("t", new Action.Sql(text, "default"));
  }

  @Test
  void theLevelOnlyRisesAndEachRunKeepsItsOwn() {
    Story story = new Story(FeatureLevel.L1);
    RunId before = story.submit(Story.task("a"));
    assertThat(StateBytes.read(StateBytes.of(story.state)).level()).isEqualTo(FeatureLevel.L1);
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L3));
    story.accept(new ClusterCommand.RaiseLevel(FeatureLevel.L2));
    RunId after = story.submit(Story.task("a"));

    State restored = StateBytes.read(StateBytes.of(story.state));
    assertThat(restored.level()).isEqualTo(FeatureLevel.L3);
    assertThat(restored.levels().of(before)).isEqualTo(FeatureLevel.L1);
    assertThat(restored.levels().of(after)).isEqualTo(FeatureLevel.L3);
  }

  @Test
  void aLevelOfALaterReleaseSaysWhatToDo() {
    byte[] bytes = Entry.encode(new ClusterCommand.RaiseLevel(FeatureLevel.CURRENT));
    bytes[1]++;
    assertThatThrownBy(() -> Entry.decodeCommand(bytes))
        .hasMessageStartingWith("SB-UPGRADE-505")
        .hasMessageContaining("Install");
  }

  @Test
  void runsAndJobsWithANewFieldAreRejectedBelowItsLevel() {
    JobChange job = new JobChange("j", 0, Story.definition("j", RETRIES_STATEMENTS));
    for (Command command :
        List.of(submit(RETRIES_STATEMENTS), new RegistryCommand.ChangeJobs(List.of(job), ""))) {
      assertThat(Entry.rejectionAt(FeatureLevel.L2, command))
          .get()
          .asString()
          .contains("retry: statement", "level 3");
      assertThat(Entry.rejectionAt(FeatureLevel.L3, command)).isEmpty();
    }
    assertThat(Entry.rejectionAt(FeatureLevel.L2, submit(sql("select 1")))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"L1, t=FAILED", "L2, t=READY", "L3, t=FAILED"})
  void onlyLevel2RestartsAProgramThatRetriesStatements(FeatureLevel level, String expected) {
    Story story = Story.withSlots(1, level);
    RunId id = story.submit(RETRIES_STATEMENTS);
    story.attempt(id, 0, AttemptState.FAILED);
    assertThat(story.tasks(id)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "from read_csv('vars.csv')",
        "from \"vars.parquet\"",
        "select getvariable('day') from 'env.vars.json'",
        "select 1 as `vars.x`"
      })
  void sqlThatOnlyLooksLikeAVariableIsRejectedAtLevel2Alone(String text) {
    assertThat(new Story(FeatureLevel.L1).submit(sql(text))).isEqualTo(new RunId(1));
    assertThat(new Story(FeatureLevel.L2).reject(submit(sql(text))))
        .isEqualTo(Decision.Reason.NO_VARIABLE);
    assertThat(new Story().submit(sql(text))).isEqualTo(new RunId(1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select GetVariable ( 'vars.x' )",
        "select current_setting('signalbox.vars.x')",
        "select @`vars.x`",
        "select value from signalbox_params where name = 'vars.x'"
      })
  void sqlThatReadsAMissingVariableIsRejected(String text) {
    assertThat(new Story().reject(submit(sql(text)))).isEqualTo(Decision.Reason.NO_VARIABLE);
  }

  @Test
  void sqlThatReadsAVariableIndirectlyStillGetsIt() {
    Story story = new Story();
    story.accept(new ValueCommand.ShareValue(SharedValue.Kind.VARIABLE, "x", "7", ""));
    assertThat(story.run(story.submit(sql("select my_macro('vars.x')"))).inputs(0).texts())
        .containsEntry("vars.x", "7");
  }
}
