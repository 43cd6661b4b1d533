package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Adoption;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The values that a worker masks after a secret has changed. */
class RetiredSecretsTest {
  private static final TaskSpec TASK = Story.task("t").withEnv(Map.of("P", "${secrets.db}"));

  private Story story = Story.withSlots(8);

  private void set(@Nullable String text) {
    story.accept(new ValueCommand.ShareValue(Kind.SECRET, "team/db", text, "ann"));
  }

  private RunId start() {
    RunId run = story.submit(Submission.of(JobSpec.of("team/j", TASK)));
    story.assign(run, 0);
    story.started(run, 0);
    return run;
  }

  private TaskSecrets secrets(RunId run) {
    return TaskSecrets.of(story.run(run), 0, story.state.values());
  }

  private Collection<String> masked(RunId run) {
    return secrets(run).values().values();
  }

  @Test
  void eachRunningTaskKeepsItsValueHoweverOftenTheSecretChanges() {
    set("first");
    RunId early = start();
    for (int i = 0; i < 20; i++) {
      set("v" + i);
    }
    RunId late = start();
    assertThat(masked(late)).containsExactly("v19");
    set("last");
    assertThat(masked(early)).containsExactlyInAnyOrder("first", "v0", "v1", "last");
    assertThat(masked(late)).containsExactlyInAnyOrder("v19", "last");
    assertThat(secrets(early).values()).containsEntry("db", "last");
  }

  @Test
  void aDeletedSecretIsMaskedButNotGivenToTasks() throws IOException {
    set("first");
    RunId run = start();
    set(null);
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    StateCodec.copy(story.state).write(snapshot);
    State restored = StateCodec.read(new ByteArrayInputStream(snapshot.toByteArray()));
    TaskSecrets secrets = TaskSecrets.of(story.run(run), 0, restored.values());
    assertThat(secrets.values().values()).containsExactly("first");
    assertThat(secrets.problem(TASK).orElseThrow()).startsWith("SB-SECRET-404");
    assertThat(restored.values().all(Kind.SECRET)).isEmpty();
  }

  @Test
  void anAttemptThatAdoptsAPodMasksThePodsValue() {
    set("first");
    RunId run = start();
    story.accept(
        new AttemptCommand.ReportEnded(story.key(run, 0), Adoption.handedOver(Story.WORKER), 0, 0));
    set("second");
    story.pass(600_000);
    story.assign(run, 0);
    assertThat(masked(run)).containsExactlyInAnyOrder("first", "second");
  }

  @Test
  void aFormerValueIsRemovedWhenNoTaskHasIt() {
    set("first");
    RunId run = start();
    set("second");
    assertThat(story.state.values().all(Kind.RETIRED_SECRET)).hasSize(1);
    story.ended(run, 0, AttemptState.SUCCEEDED);
    set("third");
    assertThat(story.state.values().all(Kind.RETIRED_SECRET)).isEmpty();
  }

  @Test
  void levelTwoKeepsNoFormerValues() {
    story = Story.withSlots(8, FeatureLevel.L2);
    set("first");
    RunId run = start();
    set("second");
    assertThat(masked(run)).containsExactly("second");
  }
}
