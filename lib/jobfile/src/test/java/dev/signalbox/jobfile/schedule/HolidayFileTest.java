package dev.signalbox.jobfile.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HolidayFileTest {
  private static String daysOf2026(byte[] file) {
    return LocalDate.of(2026, 1, 1)
        .datesUntil(LocalDate.of(2027, 1, 1))
        .filter(HolidayFile.read(file)::contains)
        .map(day -> day.toString().substring(5))
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DTSTART;VALUE=DATE:20261224 DTEND;VALUE=DATE:20261227 | 12-24 12-25 12-26",
        "DTSTART:20261224 DTEND:20261224 | 12-24",
        "DTSTART:20251231 DURATION:P2D BEGIN:VALARM DURATION:PT5M END:VALARM | 01-01",
        "DTSTART;TZID=\"UTC+01:00\":20260501T000000 DTEND:20260502T235959 | 05-01 05-02",
        "DTSTART:17760704 RRULE:FREQ=YEARLY | 07-04",
        "DTSTART:20201126 RRULE:FREQ=YEARLY;BYMONTH=11;BYDAY=4TH | 11-26",
        "DTSTART:20200525 RRULE:FREQ=YEARLY;BYMONTH=5;BYDAY=-1MO | 05-25",
        "DTSTART:20200525 RRULE:FREQ=YEARLY;BYMONTH=5;BYDAY=MO;BYSETPOS=-1 | 05-25",
        "DTSTART:20260131 RRULE:FREQ=MONTHLY;COUNT=3 EXDATE:20260331 RDATE:20260601 | 01-31 05-31 06-01",
        "DTSTART:20260102 RRULE:FREQ=WEEKLY;INTERVAL=2;UNTIL=20260116 | 01-02 01-16",
        "DTSTART:20260101 / DTSTART:20260102 STATUS:CANCELLED | 01-01",
        "UID:a DTSTART:20200704 RRULE:FREQ=YEARLY / UID:a RECURRENCE-ID:20260704 DTSTART:20260703 | 07-03",
      })
  void eventsBecomeDays(String events, String days) {
    assertThat(daysOf2026(HolidayFiles.of(events))).isEqualTo(days);
  }

  @Test
  void encodingsLineEndsAndFoldsDoNotMatter() {
    String text =
        "\ufeff"
            + new String(HolidayFiles.of("dtstart:20261225"), UTF_8).replace("2026", "20\r\n 26");
    assertThat(daysOf2026(text.getBytes(UTF_8))).isEqualTo("12-25");
    assertThat(daysOf2026(text.replace("\r", "").getBytes(StandardCharsets.UTF_16LE)))
        .isEqualTo("12-25");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DTSTART:20261224T130000 | the event in line 2: 20261224T130000 has a time of day",
        "DTSTART:20260230 | Invalid date",
        "DTSTART:20260203 DTEND:20260202 | must end after it starts",
        "SUMMARY:a | no DTSTART",
        "DTSTART:20260101 RRULE:FREQ=YEARLY;BYWEEKNO=1 | BYWEEKNO",
        "DTSTART:20260101 RRULE:FREQ=YEARLY;INTERVAL=0 | is not valid",
        "DTSTART:20260101 EXRULE:FREQ=YEARLY | line 4",
        "DTSTART:20260101 RECURRENCE-ID;RANGE=THISANDFUTURE:20260101 | not supported",
        "DTSTART:20260101 STATUS:CANCELLED | no events",
        "BEGIN:VALARM | does not match",
        "<html> | line 3",
      })
  void unsupportedContentIsRejected(String events, String message) {
    assertThatThrownBy(() -> HolidayFile.read(HolidayFiles.of(events)))
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DTSTART:20261225 / DTSTART:20270101 | 2026",
        "DTSTART:20261225 RRULE:FREQ=YEARLY;COUNT=3 | 2028",
        "DTSTART:20201225 RRULE:FREQ=YEARLY / DTSTART:20220919 | 2099",
        "DTSTART:20201225 RRULE:FREQ=YEARLY / SUMMARY:Easter DTSTART:20260405 RDATE:20270328 | 2027",
      })
  void aFileRunsOutWithItsListedDates(String events, int year) {
    assertThat(HolidayFile.read(HolidayFiles.of(events)).lastYear()).isEqualTo(year);
  }
}
