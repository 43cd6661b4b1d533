package dev.signalbox.jobfile.template;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Assets;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.run.TaskFiles;
import dev.signalbox.core.validation.Variables;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a job's assets are rendered for a run. */
class RunAssetsTest {
  private static final Map<String, String> INPUTS =
      Map.of(
          "day", "2026-01-31",
          "evil", "{{ 7 * 7 }}",
          "vars.bucket", "s3://b",
          "tasks.a.rows", "3",
          "tick", "2026-02-01T03:00:00Z",
          "window_start", "2026-01-31T00:00:00Z");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static TaskFiles made(Map<String, String> files) {
    Map<String, byte[]> all = new TreeMap<>();
    files.forEach((name, text) -> all.put(name, bytes(text)));
    TaskSpec task = TaskSpec.of("t", new Action.Script("true"));
    JobSpec job = JobSpec.of("team-a/load", task).withAssets(Assets.of(all));
    return RunAssets.of(
        Run.submitted(new RunId(7), Submission.of(job).withParams(INPUTS), 1, 1_000), 0);
  }

  private static Optional<String> problem(String template) {
    var request = new TemplateRequest(true, Map.of("q.j2", bytes(template)), Map.of(), 0);
    return TemplatePool.SHARED.run(request).stream()
        .filter(result -> result.status() != TemplateResult.Status.OK)
        .map(TemplateResult::text)
        .findFirst();
  }

  private static String rendered(String template) {
    TaskFiles files = made(Map.of("q.sql.j2", template, "lib/part.sql", "of {{ params.day }}"));
    assertThat(files.problem()).isEmpty();
    return new String(files.files().get("q.sql"), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "{{ params.day }} {{ vars.bucket }} # 2026-01-31 s3://b",
        "{{ params.evil }} # {{ 7 * 7 }}",
        "{{ run.id }} {{ run.job }} {{ run.namespace }} # r7 load team-a",
        "{{ tick }} {{ window.start }} # 2026-02-01T03:00:00Z 2026-01-31T00:00:00Z",
        "{% for part in params.day.split('-') %}{{ part }};{% endfor %} # 2026;01;31;",
        "{{ params.shop | default('all') }} # all",
        "FROM t {% if true %}WHERE{% endif %} # FROM t WHERE",
        "{{ 'ab.cd'.split('.')[1] }} # cd",
        "{{ range(1440) | length }} # 1440",
        "{% if params.shop is defined %}a{% else %}b{% endif %} # b",
        "{% macro m(a, b=false) %}{{ a }}{% if b %}!{% endif %}{% endmacro %}{{ m(a=1) }} # 1",
        "{% for k, v in {'a': True}.items() %}{{ k }}{{ loop.index }}{% endfor %} # a1",
        "{% include 'lib/part.sql' %} # of 2026-01-31",
      })
  void templateReadsTheRunsValues(String template, String file) {
    assertThat(rendered(template)).isEqualTo(file);
  }

  @Test
  void plainFilesAreUnchanged() {
    TaskFiles files = made(Map.of("a.txt", "{{ x }}\n", "b.j2", "b\n"));
    assertThat(files.files()).containsOnlyKeys("a.txt", "b");
    assertThat(files.files().get("a.txt")).isEqualTo(bytes("{{ x }}\n"));
    assertThat(files.files().get("b")).isEqualTo(bytes("b\n"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "{{ params.dya }} # q.j2:2: \"params.dya\" has no value",
        "{% if params.dya == 'x' %}{% endif %} # q.j2:2: \"dya\" has no value",
        "{{ 'a' ~ parms.day }} # q.j2:2: \"parms\" has no value",
        "{% for a in range(50000) %}x{% endfor %} # 20000",
        "{{ secrets.db }} # q.j2:2: \"secrets.db\" has no value",
        "{{ tasks.a.rows }} # q.j2:2: \"tasks.a.rows\" has no value",
        "{% include '/etc/passwd' %} # there is no asset /etc/passwd",
        "{{ params.day.getClass() }} # q.j2:2: ",
        "{% for a in range(900) %}{% for b in range(900) %}x{% endfor %}{% endfor %} # 20000 steps",
      })
  void reportsRenderErrorsWithTheirPosition(String template, String why) {
    TaskFiles files = made(Map.of("q.j2", "first\n" + template));
    assertThat(files.files()).isEmpty();
    assertThat(files.problem()).startsWith("SB-TEMPLATE-422: ").contains(why);
  }

  @Test
  void limitsRenderedSize() {
    String doubled = "{% set a = 'xxxxxxxx' %}" + "{% set a = a ~ a %}".repeat(20) + "{{ a }}";
    assertThat(made(Map.of("q.j2", doubled)).problem()).startsWith("SB-TEMPLATE-422: q.j2:1: ");
    Map<String, String> many = new TreeMap<>();
    for (int i = 0; i < 3; i++) {
      many.put(
          i + ".j2",
          "{% set a = 'xxxxxxxx' %}" + "{% set a = a ~ a %}".repeat(16) + "{{ a }}{{ a }}");
    }
    assertThat(made(many).problem()).contains("exceed 2 MiB in total");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{% for x in %}",
        "{{ 1 + }}",
        "{% nope %}",
        "{{ 'a' | ipaddr }}",
        "{% if x",
        "{% if 0 %}{{ 1 + }}{% endif %}"
      })
  void findsTemplateErrorsBeforeAnyRun(String slip) {
    assertThat(problem("first\n" + slip).orElseThrow()).startsWith("q.j2:2: ");
  }

  @Test
  void validationAcceptsRunTimeValues() {
    String good = "{{ params.n | int + 1 }}{% for x in vars.l.split(',') %}{{ x }}{% endfor %}";
    assertThat(problem(good)).isEmpty();
  }

  @Test
  void aLineEndAfterATagStays() {
    assertThat(rendered("-- {% if true %}a{% endif %}\nWHERE")).isEqualTo("-- a\nWHERE");
  }

  @Test
  void aRunGetsTheVariablesThatAnyOfItsFilesNameIfTheyAreSet() {
    Assets assets =
        Assets.of(
            Map.of(
                "s.sh",
                bytes("echo $SIGNALBOX_VAR_a"),
                "part.sql",
                bytes("{{ vars['b'] }}"),
                "q.j2",
                bytes("{{ vars.unset | default('x') }}")));
    JobSpec job = JobSpec.of("j", TaskSpec.of("t", new Action.Script("true"))).withAssets(assets);
    Variables found =
        Variables.of(
            job,
            Map.of(),
            name -> Optional.of(name).filter(n -> !n.equals("unset")),
            ValueRules.CURRENT);
    assertThat(found.values().texts()).containsOnlyKeys("vars.a", "vars.b");
  }
}
