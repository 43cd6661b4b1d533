package dev.signalbox.sim;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A reference cron rule that needs no parser and finds its times by testing every minute. An empty
 * list matches any value.
 *
 * @param weekdays with Monday as 1
 */
record PlainRule(
    List<Integer> minutes,
    List<Integer> hours,
    List<Integer> days,
    List<Integer> months,
    List<Integer> weekdays) {

  String text() {
    return String.join(" ", text(minutes), text(hours), text(days), text(months), text(weekdays));
  }

  private static String text(List<Integer> numbers) {
    return numbers.isEmpty()
        ? "*"
        : String.join(",", numbers.stream().map(Object::toString).toList());
  }

  /** The local time of a zone for each minute, in minutes since 1970. */
  record Clock(long first, long[] shows) {
    static Clock of(ZoneId zone, long first, int count) {
      return new Clock(
          first,
          IntStream.range(0, count)
              .mapToLong(n -> first + n + offset(zone, (first + n) * 60))
              .toArray());
    }

    private static long offset(ZoneId zone, long second) {
      return zone.getRules().getOffset(Instant.ofEpochSecond(second)).getTotalSeconds() / 60;
    }
  }

  /**
   * Returns the due minutes. Rules for every hour follow elapsed time, and others follow local
   * time.
   */
  long[] due(Clock clock, Map<Long, int[]> calendar) {
    List<Long> due = new ArrayList<>();
    long shown = clock.shows()[0] - 1;
    for (int n = 0; n < clock.shows().length; n++) {
      long shows = clock.shows()[n];
      boolean is = hours.isEmpty() && has(shows, calendar);
      // Minutes skipped by a DST change are due now, and repeated minutes are ignored.
      for (long minute = shown + 1; !hours.isEmpty() && minute <= shows; minute++) {
        is |= has(minute, calendar);
      }
      shown = Math.max(shown, shows);
      if (is) {
        due.add(clock.first() + n);
      }
    }
    return due.stream().mapToLong(Long::longValue).toArray();
  }

  private boolean has(long minute, Map<Long, int[]> calendar) {
    int ofDay = (int) Math.floorMod(minute, 24 * 60L);
    if (!has(minutes, ofDay % 60) || !has(hours, ofDay / 60)) {
      return false;
    }
    int[] day = calendar.computeIfAbsent(Math.floorDiv(minute, 24 * 60L), PlainRule::day);
    boolean ofMonth = has(days, day[0]);
    boolean ofWeek = has(weekdays, day[2]);
    boolean either = !days.isEmpty() && !weekdays.isEmpty();
    return has(months, day[1]) && (either ? ofMonth || ofWeek : ofMonth && ofWeek);
  }

  private static int[] day(long day) {
    LocalDateTime date = LocalDateTime.ofEpochSecond(day * 24 * 3_600, 0, ZoneOffset.UTC);
    return new int[] {
      date.getDayOfMonth(), date.getMonthValue(), date.get(ChronoField.DAY_OF_WEEK)
    };
  }

  private static boolean has(List<Integer> numbers, int number) {
    return numbers.isEmpty() || numbers.contains(number);
  }
}
