package dev.signalbox.jobfile.schedule;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Year;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.fortuna.ical4j.model.Recur;

/**
 * Expands one file's single-value RRULEs, such as {@code FREQ=MONTHLY;BYDAY=4TH}, with ical4j at a
 * bounded cost. Results are cached for the 14 year layouts (first weekday, leap or not).
 */
final class RuleParts {
  /** The limit on periods and days visited. 200 endless weekly rules need about 1,500,000. */
  private static final int STEPS_MAX = 2_000_000;

  /** Limits distinct BYDAY rules, which ical4j expands slowly. There are 77 monthly ones. */
  private static final int WEEKDAY_RULES_MAX = 150;

  /** Years with the same first weekday and length have the same calendar. */
  private record YearKind(DayOfWeek firstDay, int length) {
    static YearKind of(int year) {
      return new YearKind(LocalDate.of(year, 1, 1).getDayOfWeek(), Year.of(year).length());
    }
  }

  private final Map<YearKind, Map<String, BitSet>> expanded = new HashMap<>();
  private final Set<String> weekdayRules = new HashSet<>();
  private int steps;

  /**
   * The days that match at least one rule of each list.
   *
   * @throws IllegalArgumentException if the file has too many different rules
   */
  Selection select(List<List<String>> parts) {
    parts.stream()
        .flatMap(List::stream)
        .filter(rule -> rule.contains(";BYDAY="))
        .forEach(weekdayRules::add);
    if (weekdayRules.size() > WEEKDAY_RULES_MAX) {
      throw new IllegalArgumentException(
          "a file can have " + WEEKDAY_RULES_MAX + " different values of BYDAY");
    }
    return new Selection(parts);
  }

  final class Selection {
    private final List<List<String>> parts;
    private final Map<YearKind, BitSet> byKind = new HashMap<>();

    private Selection(List<List<String>> parts) {
      this.parts = parts;
    }

    /**
     * The days of a period, in order. Both bounds are included.
     *
     * @throws IllegalArgumentException if the file's rules have too many periods and days
     */
    List<LocalDate> between(LocalDate first, LocalDate last) {
      List<LocalDate> found = new ArrayList<>();
      for (int year = first.getYear(); year <= last.getYear(); year++) {
        BitSet days = ofYear(year);
        int from = year == first.getYear() ? first.getDayOfYear() : 1;
        int to = year == last.getYear() ? last.getDayOfYear() : days.length();
        for (int day = days.nextSetBit(from);
            day > 0 && day <= to;
            day = days.nextSetBit(day + 1)) {
          found.add(LocalDate.ofYearDay(year, day));
        }
      }
      steps += 1 + found.size();
      if (steps > STEPS_MAX) {
        throw new IllegalArgumentException(
            "the file's RRULEs repeat too often; start them later, or end them with UNTIL");
      }
      return found;
    }

    private BitSet ofYear(int year) {
      return byKind.computeIfAbsent(YearKind.of(year), _ -> intersect(parts, year));
    }
  }

  private BitSet intersect(List<List<String>> parts, int year) {
    Map<String, BitSet> known = expanded.computeIfAbsent(YearKind.of(year), _ -> new HashMap<>());
    BitSet days = new BitSet();
    days.set(1, Year.of(year).length() + 1);
    for (List<String> rules : parts) {
      BitSet any = new BitSet();
      rules.forEach(rule -> any.or(known.computeIfAbsent(rule, _ -> expand(rule, year))));
      days.and(any);
    }
    return days;
  }

  private static BitSet expand(String rule, int year) {
    BitSet days = new BitSet();
    new Recur<LocalDate>(rule, false)
        .getDates(LocalDate.of(year, 1, 1), LocalDate.of(year, 12, 31))
        .forEach(day -> days.set(day.getDayOfYear()));
    return days;
  }
}
