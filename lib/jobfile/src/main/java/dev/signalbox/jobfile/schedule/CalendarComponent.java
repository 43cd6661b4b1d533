package dev.signalbox.jobfile.schedule;

import java.util.List;
import java.util.Optional;

/**
 * A component of an iCalendar file, such as a VEVENT. All text is in upper case.
 *
 * @param line where it begins
 * @param properties those that have a value, because publishers write empty lines such as {@code
 *     RRULE:} for what an event lacks
 */
record CalendarComponent(
    String name, int line, List<Property> properties, List<CalendarComponent> parts) {
  /**
   * @param zone the parameter TZID; empty if there is none
   */
  record Property(String name, String zone, String value) {}

  List<Property> all(String property) {
    return properties.stream().filter(each -> each.name().equals(property)).toList();
  }

  List<String> values(String property) {
    return all(property).stream().map(Property::value).toList();
  }

  /**
   * @throws IllegalArgumentException if the property is repeated
   */
  Optional<Property> find(String property) {
    List<Property> found = all(property);
    if (found.size() > 1) {
      throw new IllegalArgumentException("it has more than one " + property);
    }
    return found.stream().findFirst();
  }

  /**
   * @throws IllegalArgumentException if the property is missing or repeated
   */
  Property require(String property) {
    return find(property).orElseThrow(() -> new IllegalArgumentException("it has no " + property));
  }

  List<CalendarComponent> parts(String kind) {
    return parts.stream().filter(part -> part.name().equals(kind)).toList();
  }
}
