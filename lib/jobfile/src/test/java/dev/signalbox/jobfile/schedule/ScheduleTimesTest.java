package dev.signalbox.jobfile.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.schedule.Plan;
import dev.signalbox.core.schedule.Tick;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScheduleTimesTest {
  private static ScheduleTimes times(String zone, long everyMs, String... cron) {
    return new ScheduleTimes(
        new Schedule(
            List.of(cron),
            everyMs,
            zone,
            0,
            Long.MAX_VALUE,
            Schedule.CatchUp.LATEST,
            0,
            Schedule.Overlap.QUEUE));
  }

  private static List<String> after(ScheduleTimes times, String from, int count) {
    return times.after(Instant.parse(from).toEpochMilli(), count).ticks().stream()
        .map(tick -> Instant.ofEpochMilli(tick.timeMs()).toString())
        .toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 3 * * *        | 2026-01-01T03:00:00Z | 2026-01-02T03:00:00Z
          */15 * * * *     | 2026-01-01T00:15:00Z | 2026-01-01T00:30:00Z
          */20 * * * * *   | 2026-01-01T00:00:20Z | 2026-01-01T00:00:40Z
          0 12 * * MON-FRI | 2026-01-01T12:00:00Z | 2026-01-02T12:00:00Z
          0 0 * * 0        | 2026-01-04T00:00:00Z | 2026-01-11T00:00:00Z
          0 0 * * 7        | 2026-01-04T00:00:00Z | 2026-01-11T00:00:00Z
          0 0 13 * 5       | 2026-01-02T00:00:00Z | 2026-01-09T00:00:00Z
          0 0 29 2 *       | 2028-02-29T00:00:00Z | 2032-02-29T00:00:00Z
          0 0 L * *        | 2026-01-31T00:00:00Z | 2026-02-28T00:00:00Z
          @hourly          | 2026-01-01T01:00:00Z | 2026-01-01T02:00:00Z
          @monthly         | 2026-02-01T00:00:00Z | 2026-03-01T00:00:00Z
          """)
  void rulesMeanWhatCronMeans(String rule, String first, String second) {
    assertThat(after(times("UTC", 0, rule), "2026-01-01T00:00:00Z", 2))
        .containsExactly(first, second);
  }

  @Test
  void skippedDstHourRunsLateAndRepeatedHourRunsOnce() {
    ScheduleTimes daily = times("Europe/Berlin", 0, "30 2 * * *");
    // On 29 March 2026 the clocks go from 02:00 to 03:00, on 25 October from 03:00 back to 02:00.
    assertThat(after(daily, "2026-03-28T12:00:00Z", 2))
        .containsExactly("2026-03-29T01:00:00Z", "2026-03-30T00:30:00Z");
    assertThat(after(daily, "2026-10-24T12:00:00Z", 2))
        .containsExactly("2026-10-25T00:30:00Z", "2026-10-26T01:30:00Z");
  }

  @Test
  void hourlyRuleNeitherPausesNorDoublesAcrossDst() {
    ScheduleTimes hourly = times("Europe/Berlin", 0, "15 * * * *");
    assertThat(after(hourly, "2026-03-29T00:00:00Z", 3))
        .containsExactly("2026-03-29T00:15:00Z", "2026-03-29T01:15:00Z", "2026-03-29T02:15:00Z");
    assertThat(after(hourly, "2026-10-24T23:30:00Z", 3))
        .containsExactly("2026-10-25T00:15:00Z", "2026-10-25T01:15:00Z", "2026-10-25T02:15:00Z");
  }

  @Test
  void multiHourRuleFollowsLocalTime() {
    ScheduleTimes times = times("Europe/Berlin", 0, "0 */6 * * *");
    assertThat(after(times, "2026-10-24T22:00:00Z", 2))
        .containsExactly("2026-10-25T05:00:00Z", "2026-10-25T11:00:00Z");
    assertThat(after(times, "2026-03-28T23:00:00Z", 2))
        .containsExactly("2026-03-29T04:00:00Z", "2026-03-29T10:00:00Z");
  }

  @Test
  void windowDateIsCorrectAcrossDst() {
    ScheduleTimes times = times("Europe/Berlin", 0, "0 0 * * *");
    List<Tick> ticks = times.after(Instant.parse("2025-10-24T22:00:00Z").toEpochMilli(), 3).ticks();
    assertThat(ticks)
        .extracting(tick -> tick.params().get("window_date"))
        .containsExactly("2025-10-25", "2025-10-26", "2025-10-27");
    assertThat(ticks.get(1).params())
        .containsEntry("tick", "2025-10-27T00:00:00+01:00")
        .containsEntry("window_start", "2025-10-26T00:00:00+02:00");
  }

  @Test
  void severalRulesMergeIntoTicksWithIntervals() {
    ScheduleTimes times = times("Europe/Berlin", 0, "0 6 * * *", "0 18 * * *");
    List<Tick> ticks = times.after(Instant.parse("2026-01-01T00:00:00Z").toEpochMilli(), 2).ticks();
    assertThat(ticks.getFirst().params())
        .containsEntry("tick", "2026-01-01T06:00:00+01:00")
        .containsEntry("window_start", "2025-12-31T18:00:00+01:00");
    assertThat(ticks.getLast().fromMs()).isEqualTo(ticks.getFirst().timeMs());
  }

  @ParameterizedTest
  @CsvSource({
    "0 0 * * *, 2023-11-10T06:00:00Z, 2023-11-10T00:00:00Z, 2023-11-11T00:00:00Z",
    "0 0 * * 1, 2023-11-08T00:00:00Z, 2023-11-06T00:00:00Z, 2023-11-13T00:00:00Z",
    "0 0 * * *, 2023-11-10T00:00:00Z, 2023-11-09T00:00:00Z, 2023-11-10T00:00:00Z",
  })
  void arbitraryTimeGetsItsEnclosingInterval(String rule, String time, String from, String to) {
    Tick tick = times("UTC", 0, rule).at(Instant.parse(time).toEpochMilli());
    assertThat(Instant.ofEpochMilli(tick.fromMs())).hasToString(from);
    assertThat(Instant.ofEpochMilli(tick.toMs())).hasToString(to);
  }

  /** Checks which upstream scheduled times an 08:00 run for the previous day depends on. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0 6 * * *    |  1 | 2023-12-15T06:00:00Z | 2023-12-15T06:00:00Z
          0 8 * * *    |  1 | 2023-12-15T08:00:00Z | 2023-12-15T08:00:00Z
          0 * * * *    | 24 | 2023-12-14T09:00:00Z | 2023-12-15T08:00:00Z
          0 18,0 * * * |  2 | 2023-12-14T18:00:00Z | 2023-12-15T00:00:00Z
          """)
  void dependsOnUpstreamTicksWithinTheWindow(String rule, int count, String first, String last) {
    Tick tick =
        times("UTC", 0, "0 8 * * *").at(Instant.parse("2023-12-15T08:00:00Z").toEpochMilli());
    List<Tick> needed = times("UTC", 0, rule).between(tick.fromMs() + 1, tick.toMs(), 100);
    assertThat(needed).hasSize(count);
    assertThat(Instant.ofEpochMilli(needed.getFirst().timeMs())).hasToString(first);
    assertThat(Instant.ofEpochMilli(needed.getLast().timeMs())).hasToString(last);
  }

  @Test
  void findsOnlyTheNewestMissedTickAndSlightlyLateOnes() {
    long nowMs = Instant.parse("2026-01-10T00:00:30Z").toEpochMilli();
    Plan daily = plan("0 0 * * *");
    assertThat(first(daily, nowMs)).isEqualTo("2026-01-10T00:00:00Z");
    assertThat(first(daily, nowMs + 3_600_000)).isEqualTo("2026-01-10T00:00:00Z");
    assertThat(first(plan("*/20 * * * * *"), nowMs)).isEqualTo("2026-01-09T23:59:40Z");
  }

  private static Plan plan(String rule) {
    Schedule schedule =
        new Schedule(
            List.of(rule),
            0,
            "UTC",
            0,
            Long.MAX_VALUE,
            Schedule.CatchUp.LATEST,
            0,
            Schedule.Overlap.QUEUE);
    return Plan.begin("job", schedule, false, Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
  }

  private static String first(Plan plan, long nowMs) {
    Tick tick = new ScheduleTimes(plan.schedule()).next(plan, nowMs, 3).ticks().getFirst();
    return Instant.ofEpochMilli(tick.timeMs()).toString();
  }

  @Test
  void excludedDaysHaveNoTickAndJoinTheNextWindow() {
    Schedule daily =
        plan("0 6 * * *").schedule().withExceptAndJitter(List.of("2026-12-25", "2026-12-26"), 0);
    long fromMs = Instant.parse("2026-12-24T12:00:00Z").toEpochMilli();
    Tick next = new ScheduleTimes(daily).after(fromMs, 1).ticks().getFirst();
    assertThat(next.text()).isEqualTo("2026-12-27T06:00:00Z");
    assertThat(Instant.ofEpochMilli(next.fromMs())).hasToString("2026-12-24T06:00:00Z");
  }

  @Test
  void aSpanIsCountedFromItsStart() {
    assertThat(after(times("UTC", 90_000), "2026-01-01T00:00:00Z", 2))
        .containsExactly("2026-01-01T00:01:30Z", "2026-01-01T00:03:00Z");
  }

  @Test
  void rejectsInvalidRules() {
    for (String bad : List.of("61 * * * *", "* * *", "every day", "", "0 0 31 2 * * * *")) {
      assertThatThrownBy(() -> times("UTC", 0, bad)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(after(times("UTC", 0, "0 0 31 2 *"), "2026-01-01T00:00:00Z", 1)).isEmpty();
  }
}
