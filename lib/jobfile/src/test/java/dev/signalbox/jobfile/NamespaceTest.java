package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NamespaceTest {
  private static JobFile.Result parse(String text, String name) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults(name, "/d"));
  }

  private static Good good(String text, String name) {
    return (Good) parse(text, name);
  }

  @Test
  void unqualifiedNamesUseTheJobsNamespace() {
    Good good =
        good(
            """
            namespace: team-a
            queue: etl
            schedule: "@daily"
            after: [orders, default/rates, team-b/prices]
            tasks:
              one: {job: load}
              two: {job: default/load}
              three: {job: team-b/load}
            """,
            "nightly");
    assertThat(good.spec().name()).isEqualTo("team-a/nightly");
    assertThat(good.spec().queue()).isEqualTo("team-a/etl");
    assertThat(good.spec().nestedJobs()).containsExactly("team-a/load", "load", "team-b/load");
    assertThat(good.schedule().after().jobs())
        .containsExactly("team-a/orders", "rates", "team-b/prices");
    assertThat(good.spec().tasks()).extracting(TaskSpec::name).contains("one", "two", "three");
  }

  @Test
  void theOnlyTaskHasThePlainName() {
    JobSpec job = good("{namespace: t, queue: default, script: x}", "a").spec();
    assertThat(job.tasks()).extracting(TaskSpec::name).containsExactly("a");
    assertThat(job.queue()).isEqualTo("default");
  }

  @ParameterizedTest
  @CsvSource({
    "team-a/x, script: y, team-a/x",
    "team-a/, '{name: z, script: y}', team-a/z",
    "team-a/x, '{namespace: team-a, name: z, script: y}', team-a/z",
    "default/x, script: y, x",
    "x, '{namespace: default, script: y}', x",
  })
  void submitterCanSupplyTheNamespace(String sent, String text, String name) {
    assertThat(good(text, sent).spec().name()).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"team-a/x", "team-a/", "default/x"})
  void aFileOfAnotherNamespaceIsRejected(String sent) {
    Bad bad = (Bad) parse("{name: z, script: y,\nnamespace: team-b}", sent);
    assertThat(bad.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.place().line()).isEqualTo(2))
        .satisfies(
            problem -> assertThat(problem.message()).contains("is team-b, but the request names"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "name: team-a/x           ; \"name\" is \"team-a/x\"",
        "namespace: a/b           ; \"namespace\" is \"a/b\"",
        "queue: a/b/c             ; or NAMESPACE/NAME",
        "{schedule: '@daily', after: a/b/c} ; \"after\" must name 1 to 100 registered jobs",
      })
  void reportsInvalidNames(String text, String message) {
    String json = text.startsWith("{") ? text.replace("}", ", script: y}") : text + "\nscript: y";
    Bad bad = (Bad) parse(json, "x");
    assertThat(bad.problems().getFirst().message()).contains(message);
  }

  @Test
  void writtenJobRoundTrips() throws JsonProcessingException {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    for (int i = 0; i < 500; i++) {
      TaskSpec task = TaskSpec.of("t", new Action.NestedJob(name(random), Map.of()));
      JobSpec job = new JobSpec(name(random), Map.of(), name(random), 0, List.of(task));
      String written = new ObjectMapper().writeValueAsString(JobWriter.document(job, 0));
      assertThat(good(written, "other").spec()).as(written).isEqualTo(job);
    }
  }

  private static String name(RandomGenerator random) {
    List<String> parts = List.of("default", "team-a", "b", "1.0", "true", "x".repeat(128));
    return FullName.in(
        parts.get(random.nextInt(parts.size())), parts.get(random.nextInt(parts.size())));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "script: y",
        "# a comment\n\n---\n  name: z\n  script: |\n    y\n",
        "{\"script\": \"y\"}",
        "\n  { script: y,\n name: z}\n",
        "namespace: t\nscript: y",
        "# é𝄞\r\nscript: y\r\nqueue: q\r\n",
        "\ufeffscript: y",
      })
  void writesTheNamespaceIntoTheJobFile(String text) {
    Good sent = good(text, "t/x");
    String written = NamespaceWriter.write(text, "t/x");
    assertThat(written).contains("namespace");
    assertThat(good(written, "x")).as(written).isEqualTo(sent);
    assertThat(NamespaceWriter.write(written, "t/x")).isEqualTo(written);
    assertThat(NamespaceWriter.write(text, "x")).isEqualTo(text);
  }
}
