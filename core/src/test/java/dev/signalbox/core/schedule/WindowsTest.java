package dev.signalbox.core.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.registry.CalendarSpan;
import dev.signalbox.core.registry.Window;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WindowsTest {
  private static CalendarSpan span(String text) {
    return CalendarSpan.parse(text).orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({
    "OPTIMUS_1, 2020-07-10T06:33:22Z, 48h 24h DAY, 2020-07-09T00:00 2020-07-11T00:00",
    "OPTIMUS_1, 2020-07-10T06:33:22Z, 168h 0 WEEK, 2020-07-05T00:00 2020-07-12T00:00",
    "OPTIMUS_1, 2021-02-25T06:33:22Z, 720h 0 MONTH, 2021-02-01T00:00 2021-02-28T00:00",
    "OPTIMUS_1, 2021-02-25T06:33:22Z, 720h -720h MONTH, 2021-01-01T00:00 2021-01-31T00:00",
    "OPTIMUS_2, 2022-07-05T02:10:10Z, 24h 0 HOUR, 2022-07-04T02:00 2022-07-05T02:00",
    "OPTIMUS_2, 2022-07-05T02:10:10Z, 24h 0 WEEK, 2022-07-03T00:00 2022-07-04T00:00",
    "OPTIMUS_2, 2022-07-05T02:10:10Z, 24h30m 0 DAY, 2022-07-03T23:30 2022-07-05T00:00",
    "OPTIMUS_2, 2022-07-05T02:10:10Z, 1M24h 0 MONTH, 2022-05-30T00:00 2022-07-01T00:00",
    "OPTIMUS_2, 2022-07-05T02:10:10Z, 1M -1M MONTH, 2022-05-01T00:00 2022-06-01T00:00",
    "CALENDAR, 2023-11-10T10:20:50Z, 2h 0 HOUR, 2023-11-10T08:00 2023-11-10T10:00",
    "CALENDAR, 2023-11-10T10:20:50Z, 1w 0 WEEK, 2023-10-30T00:00 2023-11-06T00:00",
    "CALENDAR, 2023-11-10T10:20:50Z, 3M 0 MONTH, 2023-08-01T00:00 2023-11-01T00:00",
    "CALENDAR, 2023-11-10T10:20:50Z, 1w 3d WEEK, 2023-11-02T00:00 2023-11-09T00:00",
    "CALENDAR, 2023-11-10T10:20:50Z, 3d 0 NONE, 2023-11-07T10:20:50 2023-11-10T10:20:50",
    "CALENDAR, 2023-03-31T00:00:00Z, 1M 0 DAY, 2023-02-28T00:00 2023-03-31T00:00",
  })
  void computesTheIntervalForEachWindowModel(
      Window.Model model, String due, String sizeShiftAndUnit, String expected) {
    String[] words = sizeShiftAndUnit.split(" ", -1);
    Window window =
        new Window(model, span(words[0]), span(words[1]), Window.Unit.valueOf(words[2]));
    Windows.Interval interval = Windows.of(window, ZonedDateTime.parse(due));
    assertThat(interval.from().toLocalDateTime() + " " + interval.to().toLocalDateTime())
        .isEqualTo(expected);
  }

  @Test
  void dayLengthFollowsTheScheduleTimeZone() {
    ZonedDateTime due = ZonedDateTime.parse("2026-03-30T01:00:00Z");
    Window day = new Window(Window.Model.CALENDAR, span("1d"), CalendarSpan.NONE, Window.Unit.DAY);
    Windows.Interval interval =
        Windows.of(day, due.withZoneSameInstant(ZoneId.of("Europe/Berlin")));
    assertThat(interval.from().toInstant()).hasToString("2026-03-28T23:00:00Z");
    assertThat(interval.to().toInstant()).hasToString("2026-03-29T22:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({"1d, 1d", "3M, 3M", "-1M24h, -1M86400s", "1w, 7d", "0, 0", "2y, 24M"})
  void aSpanIsReadAndWritten(String text, String written) {
    assertThat(span(text)).hasToString(written);
    assertThat(span(written)).isEqualTo(span(text));
  }
}
