package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NestedJobTest {
  private static JobFile.Result parse(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", "/d"));
  }

  private static JobSpec good(String text) {
    return ((Good) parse(text)).spec();
  }

  @Test
  void aTaskRunsAnotherJob() throws JsonProcessingException {
    JobSpec job =
        good(
            """
            defaults: {env: {A: b}, timeout: 5m, retries: 3}
            tasks:
              north: {job: load, params: {region: north, limit: 5}}
              south: {job: load, params: {rows: "${tasks.north.rows}"}, needs: north, when: all-done}
              each: {for-each: [x, y], job: load, params: {region: "${each}"}}
            hooks:
              on-failure: {job: alert}
            """);
    assertThat(job.tasks())
        .extracting(TaskSpec::action)
        .containsExactly(
            new Action.NestedJob("load", Map.of("region", "north", "limit", "5")),
            new Action.NestedJob("load", Map.of("rows", "${tasks.north.rows}")),
            new Action.NestedJob("load", Map.of("region", "x")),
            new Action.NestedJob("load", Map.of("region", "y")),
            new Action.NestedJob("alert", Map.of()));
    String written = new ObjectMapper().writeValueAsString(JobWriter.document(job, 0));
    assertThat(good(written)).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '\0',
      textBlock =
          """
          tasks: {a: {job: x, script: y}}                         ; "job" of task "a" conflicts with "script"
          tasks: {a: {job: x, timeout: 5m}}                       ; "timeout" of task "a" cannot be used with "job"
          tasks: {a: {script: x, params: {b: 1}}}                 ; "params" of task "a" requires "job"
          tasks: {a: {job: no name}}                              ; it must be a name
          tasks: {a: {job: x, params: {r: '${tasks.b.v}'}}}       ; refers to an unknown task
          tasks: {b: {script: x}, a: {job: x, needs: b, when: always}} ; use all-done
          hooks: {always: {job: x}, before: {script: y}}          ; cannot use "job"
          job: x                                                  ; move it into a task under "tasks"
          """)
  void reportsErrorsWithTheirPosition(String document, String message) {
    String rest = document.startsWith("hooks") ? "script: x\n" : "timeout: 1h\n";
    Bad bad = (Bad) parse(rest + document);
    assertThat(bad.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains(message))
        .satisfies(problem -> assertThat(problem.place().line()).isEqualTo(2));
  }
}
