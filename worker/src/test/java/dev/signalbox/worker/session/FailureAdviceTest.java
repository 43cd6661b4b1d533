package dev.signalbox.worker.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.run.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureAdviceTest {
  private static final TaskSpec TASK = TaskSpec.of("a", new Action.Script("x"));

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          cat: data.csv: No such file or directory => data.csv
          there is no program './tool.sh' on this worker => tool.sh
          /data/attempt/script: 1: ./load.sh: not found => load.sh
          sh: 0: cannot open bin/load.sh: No such file => bin/load.sh
          python3: can't open file '/data/attempt/work/etl.py': [Errno 2] No such file or directory => etl.py
          FileNotFoundError: [Errno 2] No such file or directory: 'in/a.json' => in/a.json
          IO Error: No files found that match the pattern "in/*.csv" => PATH
          """)
  void aTaskWithItsOwnDirectoryIsToldHowToSendAMissingFile(String error, String file) {
    Outcome failed = Outcome.exited(1).because(error);
    assertThat(FailureAdvice.of(TASK).addTo(failed).message())
        .contains(error, "assets: [" + file + "]");
    assertThat(FailureAdvice.of(TASK.withWorkdir("/jobs")).addTo(failed)).isEqualTo(failed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      textBlock =
          """
          1 => cat: /srv/data.csv: No such file or directory
          1 => drop:in/data.csv: No such file
          1 => cannot copy into raw.fx: the file "inbox:fx/2026-10-04.csv" does not exist
          1 => data.csv has 3 invalid rows
          127 => sh: 1: psql: not found
          0 => cat: data.csv: No such file or directory
          141 => ''
          """)
  void otherOutcomesAreUnchanged(int code, String error) {
    Outcome outcome = Outcome.exited(code).because(error);
    assertThat(FailureAdvice.of(TASK).addTo(outcome)).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({
    "SB-EXEC-040: error: Failed to fetch Caused by: invalid peer certificate: UnknownIssuer, true",
    "SB-EXEC-040: [SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed, true",
    "SB-EXEC-040: No matching distribution found for certificates, false",
    "curl: certificate verify failed, false"
  })
  void anInstallerThatDistrustsItsIndexIsToldHowToGetTheCa(String error, boolean advised) {
    String message = FailureAdvice.of(TASK).addTo(Outcome.exited(1).because(error)).message();
    assertThat(message.contains("SSL_CERT_FILE")).isEqualTo(advised);
  }

  @Test
  void aBrokenPipeThatStopsAScriptIsExplained() {
    var advice = FailureAdvice.of(TASK.with(TaskOption.STOP_ON_ERROR, true));
    assertThat(advice.addTo(Outcome.exited(141)).message())
        .contains("exit code 141", "closed its pipe early");
  }
}
