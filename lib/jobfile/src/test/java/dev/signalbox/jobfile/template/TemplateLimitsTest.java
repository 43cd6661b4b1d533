package dev.signalbox.jobfile.template;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.template.TemplateProcess.Limits;
import dev.signalbox.jobfile.template.TemplateResult.Status;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class TemplateLimitsTest {
  /** A template whose regex backtracks for longer than any test runs, without allocating. */
  private static final String ENDLESS = "{{ 'a'.repeat(60).matches('(.*a){40}b') }}";

  /** Templates named 0.j2, 1.j2 and so on. */
  private static TemplateRequest request(boolean syntaxOnly, String... templates) {
    Map<String, byte[]> files = new TreeMap<>();
    for (String template : templates) {
      files.put(files.size() + ".j2", template.getBytes(StandardCharsets.UTF_8));
    }
    return new TemplateRequest(syntaxOnly, files, Map.of("params.n", "2000000000"), 0);
  }

  private static List<String> rendered(TemplatePool pool, String... templates) {
    return pool.run(request(false, templates)).stream().map(TemplateResult::text).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{{ 'x' | center(params.n | int) }}", "{{ 'x'.repeat(params.n | int) | length }}"})
  void aTemplateThatNeedsTooMuchMemoryIsNamedAndEndsTheRequest(String template) {
    assertThat(rendered(TemplatePool.SHARED, "first", template, "third"))
        .containsExactly("first", "1.j2: it needs more than 128 MiB of memory");
  }

  @Test
  void anEndlessTemplateIsStoppedOnceAndTheNextIsRendered() {
    var pool = new TemplatePool(new Limits(128, Duration.ofSeconds(2), Duration.ofMinutes(2)));
    List<TemplateResult> results = pool.run(request(false, ENDLESS));
    assertThat(results)
        .containsExactly(
            new TemplateResult(
                "0.j2",
                Status.OVER_LIMIT,
                "0.j2: the job's templates need more than 2 s of CPU time"));
    assertThat(pool.run(request(false, ENDLESS))).isSameAs(results);
    assertThat(rendered(pool, "{{ 1 + 1 }}")).containsExactly("2");
  }

  @Test
  void theStartOfTheProcessDoesNotCountAsTheJobsCpuTime() {
    var pool = new TemplatePool(new Limits(128, Duration.ofMillis(300), Duration.ofMinutes(2)));
    assertThat(rendered(pool, "{{ 2 + 2 }}")).containsExactly("4");
  }

  @Test
  void aJobWithADeeplyNestedTemplateIsRejected() {
    String deep = "{% if true %}".repeat(20_000) + "{% endif %}".repeat(20_000);
    String job = "script: x\nassets: {deep.j2: '" + deep + "'}";
    var result =
        JobFile.parse(job.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("j", "/"));
    assertThat(((JobFile.Result.Bad) result).problems())
        .extracting(problem -> problem.show("j"))
        .containsExactly("j:2:10: SB-TEMPLATE-400: deep.j2: it is nested too deeply");
  }

  @Test
  void aCheckReportsEveryTemplateThatHasAnError() {
    assertThat(TemplatePool.SHARED.run(request(true, "{{ 1 + }}", "good", "{% nope %}")))
        .extracting(TemplateResult::status)
        .containsExactly(Status.INVALID, Status.OK, Status.INVALID);
  }

  @Test
  void theLargestOrdinaryTemplateIsWithinTheLimits() {
    String line = "é".repeat(40) + "{{ params.n | upper }}\n";
    assertThat(rendered(TemplatePool.SHARED, line.repeat(9_000)))
        .containsExactly(("é".repeat(40) + "2000000000\n").repeat(9_000));
  }

  @Test
  void aProcessThatCannotStartIsNotBlamedOnTheTemplate() {
    var pool = new TemplatePool(new Limits(1, Duration.ofSeconds(5), Duration.ofMinutes(2)));
    TemplateResult result = pool.run(request(false, "x")).getFirst();
    assertThat(result.status()).isEqualTo(Status.UNAVAILABLE);
    assertThat(result.text()).contains("the template process exited with code 1: Error");
  }
}
