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
 * A rule of cron that is known by its numbers instead of being read. Its times are found by going
 * through all minutes. An empty list is any number.
 *
 * @param weekdays with Monday as 1
 */
record PlainRule(
    List<Integer> minutes,
    List<Integer> hours,
    List<Integer> days,
    List<Integer> months,
    List<Integer> weekdays) {

  /** As people write it. */
  String text() {
    return String.join(" ", text(minutes), text(hours), text(days), text(months), text(weekdays));
  }

  private static String text(List<Integer> numbers) {
    return numbers.isEmpty()
        ? "*"
        : String.join(",", numbers.stream().map(Object::toString).toList());
  }

  /** A clock of some place: what it shows in each minute, as minutes since 1970 there. */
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

  /** The minutes in which it is due: as time passes if it is for every hour, else by the clock. */
  long[] due(Clock clock, Map<Long, int[]> calendar) {
    List<Long> due = new ArrayList<>();
    long shown = clock.shows()[0] - 1;
    for (int n = 0; n < clock.shows().length; n++) {
      long shows = clock.shows()[n];
      boolean is = hours.isEmpty() && has(shows, calendar);
      // What the clock leaves out counts now, and what it shows once more does not count.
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
