package dev.signalbox.jobfile.schedule;

import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.TextEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A VEVENT of an iCalendar file.
 *
 * @param line where it begins
 * @param properties the values of each property, without parameters, in upper case
 */
record CalendarEvent(int line, Map<String, List<String>> properties) {
  private static final Pattern PROPERTY =
      Pattern.compile("([A-Z0-9_-]++)(;(?:[^\":]++|\"[^\"]*+\")*+)?:(.*)", Pattern.DOTALL);

  /** Components that have no days off. */
  private static final Set<String> IGNORED =
      Set.of("VCALENDAR", "VTIMEZONE", "STANDARD", "DAYLIGHT", "VALARM", "VLOCATION");

  /**
   * @throws IllegalArgumentException if the file's structure is invalid
   */
  static List<CalendarEvent> parse(byte[] content) {
    List<CalendarEvent> events = new ArrayList<>();
    Deque<String> open = new ArrayDeque<>();
    unfold(content).forEach((line, text) -> add(line, text.toString().strip(), open, events));
    if (!open.isEmpty()) {
      throw new IllegalArgumentException(
          "END:" + open.peek() + " is missing; the file is incomplete");
    }
    return events;
  }

  private static void add(int line, String text, Deque<String> open, List<CalendarEvent> events) {
    Matcher property = PROPERTY.matcher(text.toUpperCase(Locale.ROOT));
    if (!property.matches() || (open.isEmpty() && !text.equalsIgnoreCase("BEGIN:VCALENDAR"))) {
      throw invalid(line, text, "is not " + (open.isEmpty() ? "BEGIN:VCALENDAR" : "NAME:VALUE"));
    }
    String name = property.group(1);
    String value = property.group(3).strip();
    if (name.equals("BEGIN")) {
      if (value.equals("VEVENT") && open.size() == 1) {
        events.add(new CalendarEvent(line, new HashMap<>()));
      } else if (!IGNORED.contains(value)) {
        throw invalid(line, text, "is not supported in " + open.peek());
      }
      open.push(value);
    } else if (name.equals("END")) {
      if (!open.pop().equals(value)) {
        throw invalid(line, text, "does not match the last BEGIN");
      }
    } else if (name.equals("EXRULE")
        || (name.equals("RECURRENCE-ID") && property.group().contains(";RANGE="))
        || (name.equals("CALSCALE") && !value.equals("GREGORIAN"))) {
      throw invalid(line, text, "is not supported; list the dates instead");
    } else if (open.getFirst().equals("VEVENT")) {
      events.getLast().properties.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }
  }

  /**
   * Logical lines by line number. Only ASCII matters, so invalid UTF-8 in a summary is harmless.
   */
  private static Map<Integer, StringBuilder> unfold(byte[] content) {
    String text = new String(TextEncoding.toUtf8(content), StandardCharsets.UTF_8);
    Map<Integer, StringBuilder> lines = new LinkedHashMap<>();
    StringBuilder last = new StringBuilder();
    int number = 0;
    for (String line : text.replace("\ufeff", "").lines().toList()) {
      number++;
      if (!lines.isEmpty() && (line.startsWith(" ") || line.startsWith("\t"))) {
        last.append(line, 1, line.length());
      } else if (!line.isBlank()) {
        last = new StringBuilder(line);
        lines.put(number, last);
      }
    }
    return lines;
  }

  private static IllegalArgumentException invalid(int line, String text, String predicate) {
    return new IllegalArgumentException(
        "line " + line + ": " + Problems.quote(text) + " " + predicate);
  }

  List<String> all(String name) {
    return properties.getOrDefault(name, List.of());
  }

  Optional<String> get(String name) {
    if (all(name).size() > 1) {
      throw new IllegalArgumentException("it has more than one " + name);
    }
    return all(name).stream().findFirst();
  }
}
