package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.RunLimits;
import dev.signalbox.core.job.RunLimits.WhenFull;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConcurrencyKeysTest {
  private static JobFile.Result read(String text) {
    return JobFile.parse(text.getBytes(StandardCharsets.UTF_8), new JobFile.Defaults("f", "/d"));
  }

  private static JobSpec job(String concurrency) {
    String text = "script: x\nparams: {who: a}\nconcurrency: " + concurrency;
    return ((JobFile.Result.Good) read(text)).spec();
  }

  @Test
  void acceptsALimitAKeyOrBoth() {
    assertThat(job("3").limits()).isEqualTo(new RunLimits("", 3, WhenFull.WAIT));
    assertThat(job("\"${params.who}\"").limits())
        .isEqualTo(new RunLimits("${params.who}", 1, WhenFull.WAIT));
    assertThat(job("{key: \"${params.who}\", at-most: 2, when-full: refuse}").limits())
        .isEqualTo(new RunLimits("${params.who}", 2, WhenFull.REFUSE));
  }

  @Test
  void concurrencyRoundTrips() throws Exception {
    JobSpec job = job("{key: \"${params.who}\", at-most: 2, when-full: replace}");
    String written = new ObjectMapper().writeValueAsString(JobWriter.document(job, 0));
    assertThat(((JobFile.Result.Good) read(written)).spec()).isEqualTo(job);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          0                         ; an integer from 1 to 1000000
          many                      ; an integer from 1 to 1000000
          {when-full: drop}         ; wait, replace, refuse
          {key: ""}                 ; is empty
          {key: "${tasks.a.rows}"}  ; only parameters
          """)
  void reportsInvalidConcurrency(String concurrency, String told) {
    var bad = (JobFile.Result.Bad) read("script: x\nconcurrency: " + concurrency);
    assertThat(bad.problems()).singleElement().asString().contains(told);
  }
}
