package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForEachTest {
  private static JobFile.Result parse(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("job", "/d"));
  }

  private static JobSpec good(String text) {
    return ((Good) parse(text)).spec();
  }

  @Test
  void aRangeIsAListOfNumbers() {
    assertThat(good("tasks: {a: {for-each: {from: 9, to: 11}, script: x}}").tasks())
        .extracting(TaskSpec::name)
        .containsExactly("a.9", "a.10", "a.11");
  }

  @Test
  void referencedListsAreExpandedAtRunTime() throws JsonProcessingException {
    JobSpec job =
        good(
            """
            params: {shops: "north,south"}
            tasks:
              list: {script: x}
              load: {needs: list, for-each: "${tasks.list.files}", at-most: 3, script: x}
              tell: {for-each: "${params.shops}", script: x}
              once: {for-each: [a, b], at-most: 1, script: x}
            """);
    assertThat(job.tasks())
        .extracting(TaskSpec::fanOut)
        .containsExactly(
            FanOut.NONE,
            FanOut.over("tasks.list.files", 3),
            FanOut.over("params.shops", 0),
            FanOut.of(List.of("a", "b"), 1));
    String written = new ObjectMapper().writeValueAsString(JobWriter.document(job, 0));
    assertThat(good(written)).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {for-each: {from: 3, to: 1}, script: x}             ; "to" is less than "from"
          {for-each: {from: 3}, script: x}                    ; needs both "from" and "to"
          {for-each: '${tasks.list.files}', script: x}        ; refers to an unknown task
          {for-each: files, script: x}                        ; must be a list of strings
          {at-most: 3, script: x}                             ; "at-most" of task "a" requires "for-each"
          {for-each: [a], at-most: 0, script: x}              ; 1 to 10000
          """)
  void reportsErrorsWithTheirPosition(String task, String message) {
    Bad bad = (Bad) parse("tasks:\n  a: " + task);
    assertThat(bad.problems())
        .anySatisfy(
            problem -> {
              assertThat(problem.message()).contains(message);
              assertThat(problem.place().line()).isEqualTo(2);
            });
  }
}
