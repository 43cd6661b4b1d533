package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.access.ValueCommand;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.job.Trigger;
import dev.signalbox.core.job.TriggerRule;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunState;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.RunCommand;
import dev.signalbox.core.validation.Variables;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that a run captures its job's variables when it is created. */
class VariablesTest {
  private final Story story = Story.withSlots(8);

  private void set(String name, String value) {
    story.accept(new ValueCommand.ShareValue(Kind.VARIABLE, name, value, "ann"));
  }

  private static TaskSpec names(String variable) {
    return TaskSpec.of("t", new Action.Command(List.of("echo", "${vars." + variable + "}")));
  }

  private Decision apply(Submission submission) {
    return story.apply(new RunCommand.SubmitRun(submission));
  }

  @Test
  void runCapturesReferencedVariablesOfItsNamespace() {
    set("bucket", "of default");
    set("team-a/bucket", "of team-a");
    set("team-a/other", "not named");
    RunId run = story.submit(Submission.of(JobSpec.of("team-a/j", names("bucket"))));
    set("team-a/bucket", "another");
    assertThat(story.run(run).inputs(0).texts()).isEqualTo(Map.of("vars.bucket", "of team-a"));
  }

  @Test
  void scriptsConditionsAndSqlHaveTheirOwnVariableSyntax() {
    TaskSpec script = TaskSpec.of("a", new Action.Script("echo $SIGNALBOX_VAR_one"));
    String text = "SELECT getvariable('vars.two'), current_setting('signalbox.vars.three'), vars.x";
    TaskSpec sql = TaskSpec.of("b", new Action.Sql(text, "default", "SET a = @`vars.four`"));
    TaskSpec when =
        Story.task("c").withWhen(new Trigger(TriggerRule.ALL_SUCCEEDED, "vars.five == 1"));
    assertThat(Variables.named(JobSpec.of("j", script, sql, when)))
        .containsExactly("five", "four", "one", "three", "two");
  }

  @Test
  void missingVariableRejectsTheSubmissionWithAHint() {
    Submission submission = Submission.of(JobSpec.of("team-a/j", names("bucket")));
    assertThat(apply(submission))
        .isEqualTo(
            new Decision.Rejected(
                Decision.Reason.NO_VARIABLE,
                "SB-VARIABLE-404: there is no variable team-a/bucket; set it with: signalbox"
                    + " variable set team-a/bucket VALUE"));
    assertThat(story.state.liveRuns()).isZero();
  }

  @Test
  void theSameRequestGivesTheSameRunThoughAVariableHasChanged() {
    set("bucket", "one");
    Submission submission = Submission.of(JobSpec.of("j", names("bucket"))).withRequestId("r");
    RunId first = story.submit(submission);
    set("bucket", "two");
    assertThat(apply(submission)).isEqualTo(new Decision.Existing(first));
  }

  @Test
  void missingVariableFailsAScheduledRun() {
    Schedule schedule =
        new Schedule(
            List.of("* * * * *"), 0, "UTC", 0, Long.MAX_VALUE, CatchUp.LATEST, 0, Overlap.ALLOW);
    story.registerJobs(
        new JobDefinition(JobSpec.of("j", names("bucket")), 0, schedule, "name: j", ""));
    long known = story.state.plans().get("j").orElseThrow().knownMs();
    Tick tick = new Tick(Story.START_MS + 60_000, Story.START_MS, 0);
    story.accept(new ScheduleCommand.PlanTicks("j", known, List.of(tick), tick.timeMs()));
    story.pass(60_000);
    Run run = story.run(new RunId(1));
    assertThat(run.state()).isEqualTo(RunState.FAILED);
    assertThat(run.message()).startsWith("SB-VARIABLE-404: there is no variable bucket; set it");
  }

  @Test
  void nestedJobUsesVariablesOfItsOwnNamespace() {
    story.registerJobs(
        new JobDefinition(JobSpec.of("team-b/load", names("bucket")), 0, "name: load", ""));
    TaskSpec runs = TaskSpec.of("l", new Action.NestedJob("team-b/load", Map.of()));
    RunId lacking = story.submit(runs);
    assertThat(story.run(lacking).task(0).message()).contains("set team-b/bucket VALUE");
    set("team-b/bucket", "of team-b");
    Run begun = story.run(story.submit(runs));
    assertThat(begun.inputs(begun.spec().indexOf("l.t")).texts())
        .isEqualTo(Map.of("vars.bucket", "of team-b"));
  }

  @Test
  void rejectsOversizedVariables() {
    String most = "x".repeat(64 * 1024);
    String all = "";
    for (int i = 0; i <= Variables.BYTES_MAX / most.length(); i++) {
      set("v" + i, most);
      all += " $SIGNALBOX_VAR_v" + i;
      TaskSpec task = TaskSpec.of("t", new Action.Script("echo " + all));
      Decision decision = apply(Submission.of(JobSpec.of("j", task)));
      if (i < Variables.BYTES_MAX / most.length()) {
        assertThat(decision).isInstanceOf(Decision.Accepted.class);
      } else {
        assertThat(decision.toString()).contains("SB-VARIABLE-413");
      }
    }
  }
}
