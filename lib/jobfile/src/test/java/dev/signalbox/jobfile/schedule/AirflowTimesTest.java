package dev.signalbox.jobfile.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.registry.Schedule;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests fixed cases. The Airflow provider's test_import_times.py compares generated cases with
 * Airflow itself.
 */
class AirflowTimesTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 2 * * *       | 2025-10-25T00:00 2025-10-26T01:00 2025-10-27T01:00
          30 2 * * *      | 2026-03-28T01:30 2026-03-29T01:30 2026-03-30T00:30
          0,30 2 * * *    | 2026-03-28T01:30 2026-03-29T01:00 2026-03-30T00:00
          30 * * * *      | 2025-10-25T23:30 2025-10-26T00:30 2025-10-26T01:30 2025-10-26T02:30
          0 * * * MON-FRI | 2026-03-27T22:00 2026-03-29T23:00 2026-03-30T00:00
          0 * * * MON-FRI | 2025-10-24T21:00 2025-10-26T22:00 2025-10-26T23:00
          """)
  void theTimesAreTheSameFromAnyPointAndInBothDirections(String cron, String inUtc) {
    CronRule rule = CronRule.parse(cron, Schedule.Dst.AIRFLOW);
    List<Instant> times =
        Stream.of(inUtc.split(" ", -1)).map(each -> Instant.parse(each + ":00Z")).toList();
    for (int i = 1; i < times.size(); i++) {
      Instant last = times.get(i - 1);
      Instant next = times.get(i);
      for (Instant time = last; time.isBefore(next); time = time.plusSeconds(599)) {
        assertThat(rule.after(time, BERLIN)).as("after %s", time).contains(next);
        assertThat(rule.before(time.plusSeconds(1), BERLIN)).as("up to %s", time).contains(last);
      }
      assertThat(rule.before(next, BERLIN)).contains(last);
    }
  }
}
