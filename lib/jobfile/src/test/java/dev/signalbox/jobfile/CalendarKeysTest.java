package dev.signalbox.jobfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.jobfile.schedule.HolidayFiles;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CalendarKeysTest {
  private static final byte[] FILE = HolidayFiles.of("DTSTART:20260101 / DTSTART:20260130");
  private static final Map<String, byte[]> FILES =
      Map.of(
          "h.ics",
          FILE,
          "google.ics",
          HolidayFiles.of(
              "DTSTART:20260101 DESCRIPTION:Public / DTSTART:20260102 DESCRIPTION:Observance\\nTo"),
          "zone.ics",
          HolidayFiles.of(
              "DTSTART;TZID=Mars:20260105T000000 DURATION:P1D"
                  + " RRULE:FREQ=DAILY;UNTIL=20260106T230000Z"));

  private static JobFile.Result parse(String keys, String more) {
    String text = "script: x\nschedule: {cron: '@daily', " + keys + "}\n" + more;
    return JobFile.parse(
        text.getBytes(UTF_8), new JobFile.Defaults("a", "", AssetSource.of(FILES)));
  }

  private static ScheduleTimes times(String keys, String more) {
    return new ScheduleTimes(((JobFile.Result.Good) parse(keys, more)).schedule());
  }

  private static long ms(String day) {
    return Instant.parse(day + "T00:00:00Z").toEpochMilli();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "calendar: h.ics | 01-02 01-05 01-06",
        "calendar: h.ics, timezone: Asia/Tokyo | 01-02 01-05 01-06",
        "calendar: [h.ics, 2026-01-05] | 01-02 01-06 01-07",
        "calendar: {weekend: [Friday, sat]} | 01-01 01-04 01-05",
        "calendar: {holidays: h.ics, weekend: []} | 01-02 01-03 01-04",
        "calendar: h.ics, business-day: 3 | 01-06 02-04 03-04",
        "calendar: h.ics, business-day: [last, -2] | 01-28 01-29 02-26",
        "business-day: 1, except: [2026-02-02] | 01-01 03-02 04-01",
        "calendar: google.ics | 01-05 01-06 01-07",
        "calendar: {holidays: google.ics, observances: holidays} | 01-05 01-06 01-07",
        "calendar: {holidays: google.ics, observances: business-days} | 01-02 01-05 01-06",
        "calendar: h.ics, days-after: 1 | 01-01 01-03 01-06",
      })
  void aCalendarSelectsDays(String keys, String days) {
    assertThat(times(keys, "").between(ms("2026-01-01"), Long.MAX_VALUE, 3))
        .map(tick -> tick.text().substring(5, 10))
        .containsExactly(days.split(" "));
  }

  private static List<String> hints(String keys) {
    return JobHints.of((JobFile.Result.Good) parse(keys, ""));
  }

  @Test
  void observancesCauseAHintUntilTheJobSaysWhatTheyAre() {
    assertThat(hints("calendar: google.ics"))
        .singleElement()
        .asString()
        .contains("google.ics", "2026-01-02", "observances: business-days");
    assertThat(JobHints.mayApply("schedule: {cron: '@daily', calendar: google.ics}")).isTrue();
    assertThat(hints("calendar: {holidays: google.ics, observances: holidays}")).isEmpty();
    assertThat(hints("calendar: {holidays: google.ics, observances: business-days}")).isEmpty();
    assertThat(hints("calendar: h.ics")).isEmpty();
  }

  @Test
  void anUnknownTimeZoneCausesAHintIfARuleNeedsIt() {
    assertThat(hints("calendar: zone.ics")).singleElement().asString().contains("MARS", "line 2");
  }

  @Test
  void theDefaultWindowCoversTheDaysOff() {
    assertThat(times("calendar: h.ics", "").latest(ms("2026-02-02")).fromMs())
        .isEqualTo(ms("2026-01-29"));
  }

  @Test
  void aCalendarCanBeInTheDocument() {
    String assets = "assets: {i.ics: {base64: " + Base64.getEncoder().encodeToString(FILE) + "}}";
    assertThat(times("calendar: i.ics", assets).skipped(ms("2026-01-02"), ms("2026-03-01")))
        .containsOnlyKeys(LocalDate.of(2026, 1, 30));
  }

  @Test
  void theFileIsStoredWithoutChangingTheTasks() {
    JobSpec job = ((JobFile.Result.Good) parse("calendar: h.ics", "")).spec();
    assertThat(job.assets().files()).containsOnlyKeys("h.ics");
    assertThat(job.tasks()).isEqualTo(((JobFile.Result.Good) parse("", "")).spec().tasks());
  }

  @Test
  void theWarningComesBeforeTheCalendarRunsOut() {
    ScheduleTimes times = times("calendar: h.ics", "");
    assertThat(times.calendarWarning(ms("2026-10-01"))).isEmpty();
    assertThat(times.calendarWarning(ms("2026-12-01")).orElseThrow())
        .contains("runs out after 2026");
    assertThat(times("calendar: h.ics, end: 2026-12-31", "").calendarWarning(ms("2026-12-01")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "calendar: other.ics | cannot be read",
        "calendar: ../h.ics | is not a path below",
        "calendar: US | local .ics files",
        "calendar: 2026-02-30 | invalid calendar",
        "calendar: {weekend: s} | days such as",
        "business-day: 0 | 1 to 31",
        "business-day: [] | 1 to 31",
        "business-day: 24 | never runs",
        "days-after: 1 | requires",
      })
  void mistakesAreReported(String keys, String message) {
    assertThat(((JobFile.Result.Bad) parse(keys, "")).problems())
        .singleElement()
        .asString()
        .contains(message);
  }
}
