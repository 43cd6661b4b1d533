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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitForKeysTest {
  private static JobFile.Result parse(String text, String directory) {
    return JobFile.parse(
        text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", directory));
  }

  private static JobSpec good(String text) {
    return ((Good) parse(text, "/d")).spec();
  }

  @Test
  void waitsForAFileOrAnHttpResponse() throws JsonProcessingException {
    JobSpec job =
        good(
            """
            defaults: {env: {A: b}, timeout: 5m, retries: 3, workdir: /w, runs-on: files}
            tasks:
              file: {wait-for: {file: in/a.csv}, timeout: 6h}
              url: {wait-for: {url: "https://h/${params.day}", contains: done, every: 1m}}
              each: {for-each: [x], wait-for: {file: "${params.dir}/${each}"}}
            """);
    assertThat(job.tasks())
        .extracting(TaskSpec::action)
        .containsExactly(
            new Action.Probe("/d/in/a.csv", "", "", 30_000),
            new Action.Probe("", "https://h/${params.day}", "done", 60_000),
            new Action.Probe("${params.dir}/x", "", "", 30_000));
    assertThat(job.tasks())
        .extracting(TaskSpec::timeoutMs)
        .containsExactly(21_600_000L, 300_000L, 300_000L);
    assertThat(job.tasks())
        .allMatch(task -> task.runsOn().contains("files") && task.env().isEmpty());
    String written = new ObjectMapper().writeValueAsString(JobWriter.document(job, 0));
    assertThat(good(written)).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '\0',
      textBlock =
          """
          wait-for: {file: /a}, script: x               ; "wait-for" of task "a" conflicts with "script"
          wait-for: {file: /a}, container: x            ; "container" of task "a" cannot be used with "wait-for"
          wait-for: {file: /a}, retries: 1              ; "retries" of task "a" cannot be used with "wait-for"
          wait-for: {file: /a, url: 'http://h'}         ; must have one of file, url
          wait-for: {every: 1m}                         ; must have one of file, url
          wait-for: {file: a}                           ; use an absolute path
          wait-for: {file: /a, contains: x}             ; "contains" of "wait-for" of task "a" requires "url"
          wait-for: {file: /a, every: 10ms}             ; must be at least 1s
          wait-for: {url: 'ftp://h/a'}                  ; it must be a URL such as https://host/path
          wait-for: {url: 'https://u:p@h/a'}            ; without a user or a password
          wait-for: {url: 'https://u:p@h/a'}            ; "https://…@h/a"
          wait-for: /a                                  ; must be
          """)
  void reportsErrorsWithTheirPosition(String task, String message) {
    Bad bad = (Bad) parse("tasks:\n  a: {" + task + "}\n", "");
    assertThat(bad.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains(message))
        .satisfies(problem -> assertThat(problem.place().line()).isEqualTo(2));
  }
}
