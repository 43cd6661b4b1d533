package dev.signalbox.server.service.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.Container;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.jobfile.JobFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RunMessagesTest {
  private static JobSpec parse(String text) {
    var result =
        JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("j", ""));
    return ((JobFile.Result.Good) result).spec();
  }

  private static Run run(JobSpec job) {
    return Run.submitted(new RunId(1), Submission.of(job), 1, 1);
  }

  private static Run script(String text) {
    return run(JobSpec.of("j", TaskSpec.of("a", new Action.Script(text))));
  }

  @Test
  void theDefinitionIsReadAsTheSameJob() {
    JobSpec job =
        parse(
            """
            params: {day: {type: date, default: 2026-01-31}}
            concurrency: 2
            tasks:
              a: {script: "echo \\"é\\"\\n", secrets: [key], container: {image: i, credentials: login}}
              b: {needs: a, when: all-done, if: tasks.a.n > 1, for-each: "${tasks.a.days}", sql: s}
              c: {command: [x], artifacts: [out], artifacts-from: [], limits: {cpu: 1m}}
            """);

    assertThat(parse(RunMessages.full(run(job)).getDefinition())).isEqualTo(job);
  }

  @Test
  void passwordsEncryptedValuesAndFileContentsAreHidden() {
    String encrypted = new SecretSeal(new byte[32]).seal("mysql", "mysql://u:hunter2@h/db");
    TaskSpec task =
        TaskSpec.of("a", new Action.Sql("s", encrypted))
            .withEnv(Map.of(Container.LOGIN_VARIABLE, "u:hunter2"));
    Assets assets = Assets.of(Map.of("f", new byte[] {1})).reference();

    assertThat(
            RunMessages.full(run(JobSpec.of("j", task).withAssets(assets)))
                .getDefinition()
                .replace('"', '\''))
        .isEqualTo(
            "{'name':'j','tasks':{'a':{'sql':'s','datasource':'mysql:…','env':{'SIGNALBOX_REGISTRY_LOGIN':'…'}}},'x-assets':'"
                + assets.id()
                + "'}");
  }

  @Test
  void loopsStayAsWrittenAndNestedTasksAreAdded() {
    Run r = run(parse("tasks: {each: {for-each: [x], at-most: 1, script: s}, sub: {job: other}}"));
    TaskSpec plain = TaskSpec.of("each", new Action.Script("s"));
    TaskSpec nested = plain.withName("sub.a").withParent("sub").withContainer(Container.of("i"));
    JobSpec expanded =
        r.spec().withTasks(List.of(plain, r.taskSpec(1), plain.withName("each.x"), nested));
    Run later =
        new Run(
            r.id(),
            r.submission(),
            expanded,
            1,
            1,
            0,
            0,
            r.state(),
            r.stop(),
            "",
            r.tasks(),
            List.of());

    assertThat(RunMessages.full(later).getDefinition().replace('"', '\''))
        .isEqualTo(
            "{'name':'j','tasks':{'each':{'for-each':['x'],'at-most':'1','script':'s'},"
                + "'sub':{'job':'other'}},'x-nested-tasks':{'sub.a':{'script':'s','container':'i'}}}");
  }

  @Test
  void aDefinitionThatWouldExceedTheClientLimitIsLeftOut() {
    var fits = RunMessages.full(script("x".repeat(2_000_000)));
    // JSON takes six bytes for a control character.
    var escaped = RunMessages.full(script("\1".repeat(700_000)));

    assertThat(fits.getDefinition()).hasSizeGreaterThan(2_000_000);
    assertThat(fits.getSerializedSize()).isLessThanOrEqualTo(4 << 20);
    assertThat(escaped.getDefinition()).isEmpty();
    assertThat(escaped.getSpec().getTasks(0).getScript().getText()).hasSize(700_000);
  }

  @Test
  void longScriptsAndManyTasksAreNotSmall() {
    assertThat(RunMessages.isSmall(script("true"))).isTrue();
    assertThat(RunMessages.isSmall(script("x".repeat(100_000)))).isFalse();
    assertThat(
            RunMessages.isSmall(
                run(parse("tasks: {a: {for-each: {from: 1, to: 201}, script: s}}"))))
        .isFalse();
  }
}
