package dev.signalbox.jobfile.schedule;

import java.nio.charset.StandardCharsets;

/** Builds iCalendar files for tests. */
public final class HolidayFiles {
  /** Central European Time as Outlook defines it, with the id {@code Outlook}. */
  static final String OUTLOOK_ZONE =
      "BEGIN:VTIMEZONE TZID:Outlook"
          + " BEGIN:STANDARD DTSTART:16011028T030000 RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=10"
          + " TZOFFSETFROM:+0200 TZOFFSETTO:+0100 END:STANDARD"
          + " BEGIN:DAYLIGHT DTSTART:16010325T020000 RRULE:FREQ=YEARLY;BYDAY=-1SU;BYMONTH=3"
          + " TZOFFSETFROM:+0100 TZOFFSETTO:+0200 END:DAYLIGHT END:VTIMEZONE";

  private HolidayFiles() {}

  /** Builds a calendar from text in which spaces separate properties and " / " separates events. */
  public static byte[] of(String events) {
    return of("", events);
  }

  /** Builds a file with header lines before the first event. */
  static byte[] of(String header, String events) {
    return String.join(" ", "BEGIN:VCALENDAR", header, "BEGIN:VEVENT", events)
        .concat(" END:VEVENT END:VCALENDAR ")
        .replace("  ", " ")
        .replace(" / ", " END:VEVENT BEGIN:VEVENT ")
        .replace(" ", "\r\n")
        .getBytes(StandardCharsets.UTF_8);
  }
}
