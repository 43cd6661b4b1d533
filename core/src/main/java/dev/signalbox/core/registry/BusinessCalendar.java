package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.List;

/**
 * The days on which a schedule may run. A business day is neither on the weekend nor a holiday.
 *
 * @param positions selects business days of each month: 1 is the first, and -1 the last; empty for
 *     all
 * @param daysAfter the schedule runs this many calendar days after each selected day
 */
public record BusinessCalendar(
    List<DayOfWeek> weekend, Holidays holidays, List<Integer> positions, int daysAfter) {
  public static final BusinessCalendar NONE =
      new BusinessCalendar(List.of(), Holidays.NONE, List.of(), 0);

  public BusinessCalendar {
    weekend = List.copyOf(weekend);
    positions = List.copyOf(positions);
  }

  public boolean isNone() {
    return equals(NONE);
  }

  public boolean runsOn(LocalDate runDay) {
    LocalDate day = runDay.minusDays(daysAfter);
    return isBusinessDay(day)
        && (positions.isEmpty()
            || positions.contains(position(day, -1))
            || positions.contains(-position(day, 1)));
  }

  /** Whether a holiday is the only reason that a schedule for all business days does not run. */
  public boolean skipsForHoliday(LocalDate runDay) {
    LocalDate day = runDay.minusDays(daysAfter);
    return positions.isEmpty() && holidays.contains(day) && !weekend.contains(day.getDayOfWeek());
  }

  private boolean isBusinessDay(LocalDate day) {
    return !weekend.contains(day.getDayOfWeek()) && !holidays.contains(day);
  }

  /** Counts the business days from this one to the start (step -1) or end (step 1) of its month. */
  private int position(LocalDate day, int step) {
    int count = 0;
    for (LocalDate each = day; each.getMonth() == day.getMonth(); each = each.plusDays(step)) {
      count += isBusinessDay(each) ? 1 : 0;
    }
    return count;
  }

  /** A readable form, such as {@code on business day 3, last}. */
  @Override
  public String toString() {
    List<String> selected = positions.stream().map(n -> n == -1 ? "last" : n.toString()).toList();
    return (daysAfter == 0 ? "on" : daysAfter + "d after")
        + (selected.isEmpty() ? " business days" : " business day " + String.join(", ", selected));
  }

  void write(ByteWriter out) {
    out.varint(weekend.size());
    weekend.forEach(day -> out.u8(day.getValue() - 1));
    out.varint(positions.size());
    positions.forEach(out::zigzag);
    holidays.write(out);
    out.varint(daysAfter);
  }

  static BusinessCalendar read(ByteReader in) {
    List<DayOfWeek> weekend = in.list(from -> from.oneOf(DayOfWeek.values()));
    List<Integer> positions = in.list(ByteReader::zigzagInt);
    return new BusinessCalendar(weekend, Holidays.read(in), positions, in.count(Integer.MAX_VALUE));
  }
}
