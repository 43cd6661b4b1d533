package dev.signalbox.jobfile.schedule;

import java.time.YearMonth;
import java.util.Locale;

/**
 * The two day fields of a cron rule. As in cron, a day must match both if either starts with {@code
 * *}, and otherwise at least one.
 *
 * @param days the days of the month, as a bit mask
 * @param last whether the month's last day matches
 * @param weekdays a bit mask, with Sunday as 0
 * @param counted days such as the second Monday: bit {@code 6 * weekday + n}, where n = 0 is the
 *     last
 * @param both whether a day must match both fields
 */
record CronDays(long days, boolean last, long weekdays, long counted, boolean both) {
  private static final int WEEK = 7;
  private static final int COUNTS = 6;
  private static final int COUNT_MAX = 5;

  static CronDays read(String ofMonth, String ofWeek) {
    long days = 0;
    boolean last = false;
    for (String item : ofMonth.split(",", -1)) {
      boolean isLast = item.equalsIgnoreCase("L");
      last |= isLast;
      days |= isLast ? 0 : CronField.DAY.read(item);
    }
    long weekdays = 0;
    long counted = 0;
    for (String item : ofWeek.split(",", -1)) {
      int hash = item.indexOf('#');
      boolean isLast = item.length() > 1 && item.toUpperCase(Locale.ROOT).endsWith("L");
      if (hash < 0 && !isLast) {
        weekdays |= CronField.WEEKDAY.read(item);
        continue;
      }
      String weekday = item.substring(0, isLast ? item.length() - 1 : hash);
      int count = isLast ? 0 : count(item.substring(hash + 1));
      counted |= 1L << (COUNTS * (CronField.WEEKDAY.number(weekday, 0) % WEEK) + count);
    }
    weekdays |= weekdays >> WEEK;
    boolean both = ofMonth.startsWith("*") || ofWeek.startsWith("*");
    return new CronDays(days, last, weekdays, counted, both);
  }

  private static int count(String text) {
    if (!text.matches("[1-" + COUNT_MAX + "]")) {
      throw new IllegalArgumentException(
          "\"#"
              + text
              + "\" is invalid: the weekday's occurrence in the month must be 1 to "
              + COUNT_MAX);
    }
    return Integer.parseInt(text);
  }

  /** The matching days of the month, as a bit mask. */
  long in(YearMonth month) {
    int length = month.lengthOfMonth();
    int before = month.atDay(1).getDayOfWeek().getValue() - 1;
    long byWeek = 0;
    for (int day = 1; day <= length; day++) {
      int weekday = (before + day) % WEEK;
      int count = (day - 1) / WEEK + 1;
      if (has(weekdays, weekday)
          || has(counted, COUNTS * weekday + count)
          || (day + WEEK > length && has(counted, COUNTS * weekday))) {
        byWeek |= 1L << day;
      }
    }
    long byMonth = (days | (last ? 1L << length : 0)) & ((2L << length) - 1);
    return both ? byMonth & byWeek : byMonth | byWeek;
  }

  private static boolean has(long bits, int n) {
    return (bits >>> n & 1) == 1;
  }
}
