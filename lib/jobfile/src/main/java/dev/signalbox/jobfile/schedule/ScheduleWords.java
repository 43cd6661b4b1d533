package dev.signalbox.jobfile.schedule;

import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.text.Spans;
import java.time.DayOfWeek;
import java.time.LocalTime;
import java.time.Month;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Describes a schedule in English. A rule without a short, exact description stays in cron. */
public final class ScheduleWords {
  private static final int LISTED_MAX = 4;

  private ScheduleWords() {}

  /** Returns text such as {@code weekdays at 03:00 UTC}; empty without a schedule or trigger. */
  public static String of(Schedule schedule) {
    List<String> causes = new ArrayList<>();
    if (!schedule.isNone()) {
      causes.add(times(schedule));
    }
    if (!schedule.on().isNone()) {
      causes.add("on the event " + schedule.on().event());
    }
    if (schedule.on().webhook() != null) {
      causes.add("on a webhook");
    }
    if (!schedule.datasets().trigger().isNone()) {
      causes.add("on updates of " + schedule.datasets().trigger());
    }
    return String.join(", or ", causes);
  }

  private static String times(Schedule schedule) {
    List<String> rules =
        schedule.cron().stream().map(rule -> rule(rule).orElse("cron " + rule)).toList();
    int excepted = schedule.except().size();
    String words = String.join("; ", rules);
    // These intervals need no time zone, because all zone offsets are multiples of 15 minutes.
    boolean anyZone = words.matches("every (minute|(3|5|15) minutes)");
    return (rules.isEmpty()
            ? "every " + Spans.text(schedule.everyMs())
            : words + (anyZone ? "" : " " + schedule.timezone()))
        + (schedule.calendar().isNone() ? "" : " " + schedule.calendar())
        + (excepted == 0 ? "" : ", except on " + excepted + (excepted == 1 ? " day" : " days"));
  }

  private static Optional<String> rule(String rule) {
    List<String> fields = CronSyntax.fields(CronRule.NAMES.getOrDefault(rule.strip(), rule));
    if (fields.size() != 5) {
      return Optional.empty();
    }
    Optional<String> days = days(fields.get(2), fields.get(3), fields.get(4));
    return clock(values(CronField.MINUTE, fields.get(0)), values(CronField.HOUR, fields.get(1)))
        .flatMap(clock -> days.map(day -> join(day, clock)));
  }

  private static String join(String days, String clock) {
    if (clock.startsWith("at ")) {
      return days + " " + clock;
    }
    return days.equals("daily") ? clock : days + ", " + clock;
  }

  private static Optional<String> clock(List<Integer> minutes, List<Integer> hours) {
    if (minutes.size() * hours.size() <= LISTED_MAX) {
      return Optional.of(
          "at " + list(hours.stream().flatMap(h -> minutes.stream().map(m -> time(h, m)))));
    }
    String first = time(hours.getFirst(), minutes.getFirst());
    String span = " from " + first + " to " + time(hours.getLast(), minutes.getLast());
    int hourStep = hours.size() == 1 ? 1 : step(hours);
    if (minutes.size() == 1 && hourStep > 0) {
      String every = hourStep == 1 ? "hourly" : "every " + hourStep + " hours";
      return Optional.of(every + (hours.size() == 24 ? " at " + first.substring(2) : span));
    }
    if (hourStep != 1 || step(minutes) * minutes.size() != 60) {
      return Optional.empty();
    }
    String every = minutes.size() == 60 ? "every minute" : "every " + step(minutes) + " minutes";
    return Optional.of(every + (hours.size() == 24 && minutes.getFirst() == 0 ? "" : span));
  }

  private static Optional<String> days(String day, String month, String weekday) {
    String months =
        month.equals("*")
            ? "each month"
            : list(values(CronField.MONTH, month).stream().map(each -> name(Month.of(each))));
    if (day.equals("*") && weekday.matches("[^#Ll?]+")) {
      return Optional.of(weekdays(weekday) + (month.equals("*") ? "" : " in " + months));
    }
    if (!weekday.equals("*") || !day.matches("L|\\d+(,\\d+){0,3}")) {
      return Optional.empty();
    }
    return Optional.of(
        (day.equals("L")
                ? "the last day"
                : "day " + list(values(CronField.DAY, day).stream().map(String::valueOf)))
            + " of "
            + months);
  }

  private static String weekdays(String field) {
    List<DayOfWeek> days =
        values(CronField.WEEKDAY, field).stream()
            .map(DayOfWeek.SUNDAY::plus)
            .distinct()
            .sorted()
            .toList();
    if (days.size() == 7) {
      return "daily";
    }
    return days.size() == 5 && days.getLast() == DayOfWeek.FRIDAY
        ? "weekdays"
        : list(days.stream().map(day -> name(day) + "s"));
  }

  private static List<Integer> values(CronField field, String text) {
    return BitSet.valueOf(new long[] {field.read(text)}).stream().boxed().toList();
  }

  /** The distance between two or more values, or 0 if it varies. */
  private static int step(List<Integer> values) {
    int step = values.get(1) - values.getFirst();
    return IntStream.range(1, values.size())
            .allMatch(i -> values.get(i) - values.get(i - 1) == step)
        ? step
        : 0;
  }

  private static String time(int hour, int minute) {
    return LocalTime.of(hour, minute).toString();
  }

  private static String name(Enum<?> value) {
    return value.name().charAt(0) + value.name().substring(1).toLowerCase(Locale.ROOT);
  }

  private static String list(Stream<String> items) {
    String all = String.join(", ", items.toList());
    int last = all.lastIndexOf(',');
    return last < 0 ? all : all.substring(0, last) + " and" + all.substring(last + 1);
  }
}
