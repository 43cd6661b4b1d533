package dev.signalbox.jobfile.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.registry.Holidays;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HolidayFileTest {
  private static Holidays read(byte[] file) {
    return HolidayFile.read(file, HolidayFile.Observances.UNDECIDED, _ -> {});
  }

  private static String daysOf2026(byte[] file) {
    return LocalDate.of(2026, 1, 1)
        .datesUntil(LocalDate.of(2027, 1, 1))
        .filter(read(file)::contains)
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
        "DTSTART:20260105 DTEND:20260105 RRULE: | 01-05",
        "DTSTART:20260105 DTEND: DURATION: RDATE: EXDATE: EXRULE: RECURRENCE-ID: | 01-05",
        "DTSTART;X;;Y=\"a\",\"b\";Z=\"\\\":20260105 BEGIN;X=1:VALARM END:VALARM | 01-05",
        "DTSTART:20260101 / DTSTART:20260102 STATUS:CANCELLED | 01-01",
        "UID:a DTSTART:20200704 RRULE:FREQ=YEARLY / UID:a RECURRENCE-ID:20260704 DTSTART:20260703 | 07-03",
      })
  void eventsBecomeDays(String events, String days) {
    assertThat(daysOf2026(HolidayFiles.of(events))).isEqualTo(days);
  }

  /** ical4j gives wrong dates for these RRULEs when it expands them whole. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "20260130 | WEEKLY;BYDAY=MO,SU;BYMONTH=2;COUNT=2 | 01-30 02-01 02-02",
        "20261001 | YEARLY;BYMONTHDAY=1 | 10-01 11-01 12-01",
        "20250101 | YEARLY;BYMONTH=2;BYYEARDAY=1,32 | 02-01",
        "20250101 | MONTHLY;BYDAY=2FR;BYMONTHDAY=13 | 02-13 03-13 11-13",
        "20250101 | DAILY;BYYEARDAY=-1 | 12-31",
        "20150213 | DAILY;BYMONTH=2;BYMONTHDAY=13;BYDAY=FR | 02-13",
        "20260106 | WEEKLY;INTERVAL=2;BYDAY=TU,SU;COUNT=3 | 01-06 01-11 01-20",
        "20260106 | WEEKLY;INTERVAL=2;BYDAY=TU,SU;COUNT=3;WKST=SU; | 01-06 01-18 01-20",
      })
  void thePartsOfARuleCombine(String start, String rule, String days) {
    assertThat(daysOf2026(HolidayFiles.of("DTSTART:" + start + " RRULE:FREQ=" + rule)))
        .isEqualTo(days);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "America/New_York | 0105 | UNTIL=20260107T045959Z | 01-05 01-06",
        "America/New_York | 0105 | UNTIL=20260107T050000Z | 01-05 01-06 01-07",
        "Europe/Berlin | 0105 | UNTIL=20260106T230000Z | 01-05 01-06 01-07",
        "Europe/Berlin | 0105 | UNTIL=20260106T230000 | 01-05 01-06",
        "\"UTC+01:00\" | 0105 | UNTIL=20260106T230000Z | 01-05 01-06 01-07",
        "=Unknown | 0105 | UNTIL=20260106T230000Z | 01-05 01-06",
        "Europe/Berlin | 0105 | COUNT=3 EXDATE:20260105T230000Z | 01-05 01-07",
        "America/New_York | 0105 | COUNT=3 EXDATE:20260106T000000Z | 01-05 01-07",
        "Outlook | 0105 | UNTIL=20260106T220000Z | 01-05 01-06",
        "Outlook | 0105 | UNTIL=20260106T230000Z | 01-05 01-06 01-07",
        "Outlook | 0705 | UNTIL=20260706T215959Z | 07-05 07-06",
        "Outlook | 0705 | UNTIL=20260706T220000Z | 07-05 07-06 07-07",
      })
  void utcTimesAreReadInTheZoneOfTheEvent(String zone, String start, String end, String days) {
    String event =
        "DTSTART;TZID=%s:2026%sT000000 DURATION:P1D RRULE:FREQ=DAILY;%s"
            .formatted(zone, start, end);
    byte[] file = HolidayFiles.of(HolidayFiles.OUTLOOK_ZONE, event);
    String text = new String(file, UTF_8).replace("Outlook", "W. Europe Standard Time");
    assertThat(daysOf2026(text.getBytes(UTF_8))).isEqualTo(days);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "X-WR-TIMEZONE:America/New_York | 20260107T045959Z | 01-05 01-06",
        "X-WR-TIMEZONE:America/New_York | 20260106T000000Z | 01-05 01-06",
        "X-WR-TIMEZONE:Europe/Berlin | 20260106T235959Z | 01-05 01-06",
        HolidayFiles.OUTLOOK_ZONE + " | 20260105T230000Z | 01-05 01-06",
        "VERSION:2.0 | 20260106T230000Z | 01-05 01-06",
      })
  void anAllDayEventEndsWithADayOfTheFilesZone(String header, String until, String days) {
    String event = "DTSTART;VALUE=DATE:20260105 RRULE:FREQ=DAILY;UNTIL=" + until;
    assertThat(daysOf2026(HolidayFiles.of(header, event))).isEqualTo(days);
  }

  @Test
  void filesThatWouldTakeLongAreRejected() {
    String rules = "DTSTART:20260101" + " RRULE:FREQ=YEARLY".repeat(201);
    assertThatThrownBy(() -> daysOf2026(HolidayFiles.of(rules))).hasMessageContaining("200 RRULEs");
    String daily = "DTSTART:16000101" + " RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30".repeat(200);
    assertThatThrownBy(() -> read(HolidayFiles.of(daily))).hasMessageContaining("too often");
    String weekdays =
        IntStream.rangeClosed(1, 53)
            .mapToObj(week -> "%1$dMO,%1$dTU,%1$dWE".formatted(week))
            .collect(Collectors.joining(",", "DTSTART:20260101 RRULE:FREQ=YEARLY;BYDAY=", ""));
    assertThatThrownBy(() -> read(HolidayFiles.of(weekdays))).hasMessageContaining("of BYDAY");
    String nested = "DTSTART:20260101" + " BEGIN:VALARM".repeat(50_000);
    assertThatThrownBy(() -> daysOf2026(HolidayFiles.of(nested))).hasMessageContaining("nested");
  }

  @Test
  void aFileThatWasCutOffIsRejected() {
    String text = new String(HolidayFiles.of("DTSTART:20260101"), UTF_8);
    byte[] cut = text.substring(0, text.indexOf("END:")).getBytes(UTF_8);
    assertThatThrownBy(() -> daysOf2026(cut)).hasMessageContaining("END:VEVENT is missing");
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
        "DTSTART:20260101 RRULE:FREQ=SECONDLY | FREQ must be",
        "DTSTART:20260101 RRULE:COUNT=1 | FREQ must be",
        "DTSTART:20260101 RRULE:FREQ=DAILY;COUNT=0 | is not valid",
        "DTSTART:20260101 RRULE:FREQ=DAILY;COUNT=1;COUNT=2 | is not valid",
        "DTSTART:20260101 RRULE:FREQ=WEEKLY;BYDAY=1MO | is not valid",
        "DTSTART:20260101 RRULE:FREQ=YEARLY;BYDAY=M | is not valid",
        "DTSTART:20260101 RRULE:FREQ=YEARLY;BYMONTH=13 | is not valid",
        "DTSTART:202601\u000101 | is not a date",
        "DTSTART:20260101 END:VCALENDAR | line 4",
        "DTSTART:20260101 EXRULE:FREQ=YEARLY | line 4",
        "DTSTART:20260101 RECURRENCE-ID;RANGE=THISANDFUTURE:20260101 | not supported",
        "DTSTART:20260101 STATUS:CANCELLED | no events",
        "BEGIN:VALARM | does not match",
        "<html> | line 3",
      })
  void unsupportedContentIsRejected(String events, String message) {
    assertThatThrownBy(() -> read(HolidayFiles.of(events))).hasMessageContaining(message);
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
    assertThat(read(HolidayFiles.of(events)).lastYear()).isEqualTo(year);
  }
}
