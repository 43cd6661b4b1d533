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
  /** A property of a component. {@code zone} is its TZID parameter, or empty. */
  record Property(String name, String zone, String value) {}

  List<Property> all(String property) {
    return properties.stream().filter(each -> each.name().equals(property)).toList();
  }

  List<String> values(String property) {
    return all(property).stream().map(Property::value).toList();
  }

  /** Finds a property. Throws {@link IllegalArgumentException} if it is repeated. */
  Optional<Property> find(String property) {
    List<Property> found = all(property);
    if (found.size() > 1) {
      throw new IllegalArgumentException("it has more than one " + property);
    }
    return found.stream().findFirst();
  }

  /** Gets a property. Throws {@link IllegalArgumentException} if it is missing or repeated. */
  Property require(String property) {
    return find(property).orElseThrow(() -> new IllegalArgumentException("it has no " + property));
  }

  List<CalendarComponent> parts(String kind) {
    return parts.stream().filter(part -> part.name().equals(kind)).toList();
  }
}
