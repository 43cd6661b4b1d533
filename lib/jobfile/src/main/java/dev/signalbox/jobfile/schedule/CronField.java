package dev.signalbox.jobfile.schedule;

import java.util.List;
import java.util.Locale;

/**
 * A cron field and its range. Parsed values are bit masks, where bit n stands for the number n. The
 * names start at {@code first}.
 */
record CronField(String what, int first, int last, List<String> names) {
  static final CronField SECOND = new CronField("second", 0, 59, List.of());
  static final CronField MINUTE = new CronField("minute", 0, 59, List.of());
  static final CronField HOUR = new CronField("hour", 0, 23, List.of());
  static final CronField DAY = new CronField("day of the month", 1, 31, List.of());
  static final CronField MONTH =
      new CronField(
          "month",
          1,
          12,
          List.of(
              "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"));

  /** Sunday is 0, and 7 as well. */
  static final CronField WEEKDAY =
      new CronField(
          "day of the week", 0, 7, List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"));

  /** Reads a list such as {@code 1,5-20/5} or {@code *}. */
  long read(String text) {
    long bits = 0;
    for (String item : text.split(",", -1)) {
      bits |= item(item);
    }
    return bits;
  }

  private long item(String item) {
    int slash = item.indexOf('/');
    String range = slash < 0 ? item : item.substring(0, slash);
    int step = slash < 0 ? 1 : number(item.substring(slash + 1), 1);
    int dash = range.indexOf('-');
    int from = first;
    int to = last;
    if (dash > 0) {
      from = number(range.substring(0, dash), first);
      to = number(range.substring(dash + 1), first);
      // At the end of a range such as FRI-SUN, Sunday is 7.
      to = to == 0 && from > 0 && last == 7 ? 7 : to;
    } else if (!range.equals("*")) {
      from = number(range, first);
      // An open range of weekdays ends on Saturday: 1/2 does not include Sunday.
      to = slash < 0 ? from : last == 7 ? Math.max(from, 6) : last;
    }
    if (to < from) {
      throw new IllegalArgumentException(what + " " + range + " ends before it begins");
    }
    long bits = 0;
    for (int n = from; n <= to; n += step) {
      bits |= 1L << n;
    }
    return bits;
  }

  /** Reads a number or its name. */
  int number(String text, int min) {
    int name = names.indexOf(text.toUpperCase(Locale.ROOT));
    if (name >= 0) {
      return first + name;
    }
    boolean digits = text.matches("[0-9]{1,2}");
    if (!digits || Integer.parseInt(text) < min || Integer.parseInt(text) > last) {
      throw new IllegalArgumentException(
          what + " \"" + text + "\" is not a number from " + min + " to " + last);
    }
    return Integer.parseInt(text);
  }

  /** The nearest set bit at or above {@code from} (below, if {@code step} is -1), or -1. */
  static int nearest(long bits, int from, int step) {
    if (from < 0 || from >= Long.SIZE) {
      return -1;
    }
    long left = step > 0 ? bits >>> from << from : bits << (63 - from) >>> (63 - from);
    if (left == 0) {
      return -1;
    }
    return step > 0 ? Long.numberOfTrailingZeros(left) : 63 - Long.numberOfLeadingZeros(left);
  }

  /** The lowest set bit, or the highest if {@code step} is negative. */
  static int edge(long bits, int step) {
    return nearest(bits, step > 0 ? 0 : 63, step);
  }
}
