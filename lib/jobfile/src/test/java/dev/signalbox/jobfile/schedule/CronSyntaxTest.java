package dev.signalbox.jobfile.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.jobfile.JobFile;
import dev.signalbox.jobfile.JobFileTest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CronSyntaxTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0  3 * * mon-fri           | 0  3 * * mon-fri
          */60 */24 * * *            | 0 0 * * *
          5-50/100,7 0 * */13 *      | 5,7 0 * 1 *
          0 0 */45 * */8             | 0 0 */31 * */7
          0 0 12 ? * MON             | 0 0 12 * * MON
          005 0 * January Monday-friday | 05 0 * Jan Mon-fri
          0 7 * * sun-sun            | 0 7 * * 0
          """)
  void extensionsAreStoredInPlainSyntax(String written, String stored) {
    JobFile.Result job = JobFileTest.parse("{script: x, schedule: '" + written + "'}");
    assertThat(job).isInstanceOf(JobFile.Result.Good.class);
    assertThat(((JobFile.Result.Good) job).schedule().cron()).containsExactly(stored);
  }

  /** In these cases, 5 January 2026 is a Monday, and 11 January is a Sunday. */
  @ParameterizedTest
  @CsvSource({
    "0-0, 2026-01-05, 2026-01-11",
    "1/2, 2026-01-10, 2026-01-12",
    "5-0, 2026-01-11, 2026-01-11"
  })
  void storedWeekdayRangesIncludeSundayOnlyWhereCronDoes(String days, String from, String next) {
    assertThat(
            CronRule.parse("0 7 * * " + days)
                .after(Instant.parse(from + "T00:00:00Z"), ZoneOffset.UTC))
        .contains(Instant.parse(next + "T07:00:00Z"));
  }

  @Test
  void aRandomRangeIsStableForAJobAndCoversTheRange() {
    List<String> rules =
        IntStream.range(0, 50).mapToObj(n -> CronSyntax.normalize("2~4 * * * *", "j" + n)).toList();
    assertThat(rules).containsOnly("2 * * * *", "3 * * * *", "4 * * * *");
    assertThat(CronSyntax.normalize("~ ~ * * *", "j"))
        .isEqualTo(CronSyntax.normalize("~ ~ * * *", "j"));
  }

  @ParameterizedTest
  @CsvSource({
    "30~5 * * * *, ends before it begins",
    "0-99/60 * * * *, is not a number",
    "0 0 15W * *, nearest weekday",
    "@every 5m, {every: 10m}",
    "CRON_TZ=UTC 0 3 * * *, timezone"
  })
  void unsupportedSyntaxIsRejectedWithItsCause(String rule, String cause) {
    assertThatThrownBy(() -> CronSyntax.normalize(rule, "j")).hasMessageContaining(cause);
  }
}
