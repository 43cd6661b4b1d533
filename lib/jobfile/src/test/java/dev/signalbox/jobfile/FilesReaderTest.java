package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.jobfile.JobFile.Result.Bad;
import dev.signalbox.jobfile.JobFile.Result.Good;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FilesReaderTest {
  private static JobFile.Result parse(String text, String directory) {
    return JobFile.parse(
        text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("j", directory));
  }

  private static JobSpec job(String text, String directory) {
    JobFile.Result result = parse(text, directory);
    assertThat(result).isInstanceOf(Good.class);
    return ((Good) result).spec();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {assets: {a: b}, script: cat a}                           ; ''; ''    ; .
          {assets: {a: b}, script: cat a}                           ; /d; /d    ; ''
          {script: git clone x .}                                   ; ''; ''    ; ''
          {assets: {a: b}, script: ln -s $SIGNALBOX_ASSETS/a .}     ; ''; ''    ; ''
          {assets: {a: b}, script: ls $SIGNALBOX_ASSETS, workdir: .}; ''; ''    ; .
          {assets: {a: b}, script: x, workdir: sub}                 ; ''; ''    ; sub
          {assets: {a: b}, script: x, workdir: /srv}                ; ''; /srv  ; ''
          {assets: {a: b}, script: x, container: i}                 ; ''; ''    ; ''
          {assets: {a: b}, script: x, container: i, workdir: .}     ; /d; ''    ; .
          """)
  void assetsAreCopiedOnlyWhereNoEarlierJobCountsOnTheDirectory(
      String text, String directory, String workdir, String workspace) {
    TaskSpec task = job(text, directory).tasks().getFirst();
    assertThat(task.workdir()).isEqualTo(workdir);
    assertThat(task.files().workspace()).isEqualTo(workspace);
  }

  @Test
  void eachItemHasItsOwnArtifacts() {
    String text =
        """
        tasks:
          make: {for-each: [x, y], script: a, artifacts: "${each}.csv"}
          use: {needs: make, script: b, artifacts-from: make}
        """;
    assertThat(job(text, "").tasks())
        .map(task -> task.files().artifacts().toString())
        .containsExactly("[x.csv]", "[y.csv]", "[]");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          {script: x, artifacts: /tmp/a}                                     ; inside the working
          {script: x, artifacts: [../a]}                                     ; inside the working
          {script: x, workdir: ../a}                                         ; outside the file's
          {wait-for: {file: /a}, artifacts: a}                               ; cannot be used with
          {sql: {file: a.sql}}                                               ; is not an asset
          {sql: {file: a}, assets: {a: b}, container: i, datasource: 'x:y'}  ; runs on a server
          {tasks: {a: {script: x}, b: {script: x, needs: a, artifacts-from: a}}}     ; no upstream task
          {tasks: {a: {script: x, artifacts: f}, b: {script: x, artifacts-from: a}}} ; no upstream task
          """)
  void mistakesAreExplained(String text, String message) {
    assertThat(parse(text, ""))
        .isInstanceOfSatisfying(
            Bad.class, bad -> assertThat(bad.problems().getFirst().message()).contains(message));
  }
}
