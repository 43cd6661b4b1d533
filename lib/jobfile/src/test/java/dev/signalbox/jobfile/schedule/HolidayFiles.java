package dev.signalbox.jobfile.schedule;

import java.nio.charset.StandardCharsets;

/** Builds iCalendar files for tests. */
public final class HolidayFiles {
  private HolidayFiles() {}

  /** Spaces separate properties, and a slash between spaces separates events. */
  public static byte[] of(String events) {
    String text = "BEGIN:VCALENDAR BEGIN:VEVENT " + events + " END:VEVENT END:VCALENDAR ";
    return text.replace(" / ", " END:VEVENT BEGIN:VEVENT ")
        .replace(" ", "\r\n")
        .getBytes(StandardCharsets.UTF_8);
  }
}
