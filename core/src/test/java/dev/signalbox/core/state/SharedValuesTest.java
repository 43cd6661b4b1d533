package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue;
import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.SharedValues;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which namespace's secrets a task receives. */
class SharedValuesTest {
  private final Story story = Story.withSlots(8);

  private static TaskSpec names(String secret) {
    return Story.task("t")
        .withEnv(Map.of("URL", "db://${params.user}:${secrets." + secret + "}@h"));
  }

  private void set(String name, String text) {
    story.accept(new ValueCommand.ShareValue(Kind.SECRET, name, text, "ann"));
  }

  private TaskSecrets secrets(RunId id, int task) {
    return TaskSecrets.of(story.run(id), task, story.state.values());
  }

  @Test
  void taskGetsReferencedSecretsFromItsJobsNamespace() {
    set("db", "of default");
    set("team-a/db", "of team-a");
    set("team-a/other", "not named");
    RunId ours = story.submit(Submission.of(JobSpec.of("team-a/j", names("db"))));
    RunId theirs = story.submit(names("db"));
    assertThat(secrets(ours, 0)).isEqualTo(new TaskSecrets("team-a", Map.of("db", "of team-a")));
    assertThat(secrets(theirs, 0).values()).containsExactly(Map.entry("db", "of default"));
  }

  @Test
  void nestedJobTaskGetsTheNestedJobsSecrets() {
    set("team-b/db", "of team-b");
    JobSpec spec = JobSpec.of("team-b/load", names("db"));
    story.registerJobs(new JobDefinition(spec, 0, "name: load", ""));
    RunId run =
        story.submit(TaskSpec.of("l", new Action.NestedJob("team-b/load", Map.of("user", "ann"))));
    Run begun = story.run(run);
    assertThat(secrets(run, begun.spec().indexOf("l.t")).values()).containsEntry("db", "of team-b");
  }

  @Test
  void missingSecretErrorExplainsHowToSetIt() {
    RunId run = story.submit(Submission.of(JobSpec.of("team-a/j", names("db"))));
    assertThat(secrets(run, 0).problem(names("db")).orElseThrow())
        .startsWith("SB-SECRET-404")
        .endsWith("signalbox secret set team-a/db");
    set("team-a/db", "x");
    assertThat(secrets(run, 0).problem(names("db"))).isEmpty();
  }

  @Test
  void substitutedValuesAreNotExpandedAgain() throws Exception {
    Map<String, String> params = Map.of("user", "${secrets.other}");
    Map<String, String> secrets = Map.of("db", "${params.user}", "other", "x");
    assertThat(Resolver.plain(Scope.of(Values.of(params))).environment(names("db"), secrets))
        .containsExactly(Map.entry("URL", "db://${secrets.other}:${params.user}@h"));
  }

  @Test
  void noArgumentMayHoldASecret() {
    TaskSpec shows =
        TaskSpec.of("t", new Action.Command(List.of("psql", "--password=${secrets.db}")));
    assertThat(SpecCheck.check(JobSpec.of("j", shows)))
        .singleElement()
        .asString()
        .contains("everybody can read arguments");
  }

  @Test
  void enforcesLimits() {
    for (int i = 0; i < SharedValues.COUNT_MAX; i++) {
      set("s" + i, "x");
    }
    assertThat(story.reject(new ValueCommand.ShareValue(Kind.VARIABLE, "one-more", "x", "")))
        .isEqualTo(Decision.Reason.TOO_MANY_VALUES);
    set("s1", "another");
    story.accept(new ValueCommand.ShareValue(Kind.SECRET, "s2", null, ""));
    assertThat(story.reject(new ValueCommand.ShareValue(Kind.SECRET, "s2", null, "")))
        .isEqualTo(Decision.Reason.UNKNOWN_VALUE);
    assertThat(story.state.values().all(Kind.SECRET))
        .hasSize(SharedValues.COUNT_MAX - 1)
        .extracting(SharedValue::name)
        .isSorted();
    assertThat(story.state.values().all(Kind.VARIABLE)).isEmpty();
  }
}
