package dev.signalbox.jobfile.schedule;

import dev.signalbox.jobfile.yaml.Problems;
import dev.signalbox.jobfile.yaml.TextEncoding;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.fortuna.ical4j.data.CalendarParserImpl;
import net.fortuna.ical4j.data.ContentHandler;
import net.fortuna.ical4j.data.ParserException;

/**
 * Reads an iCalendar file with ical4j's parser. It does not use ical4j's object model, which
 * rejects a file for a mistake in any property, has no line numbers, and registers each file's time
 * zones for the whole process.
 */
final class CalendarReader implements ContentHandler {
  /** The parser is recursive. Valid files have four levels at most. */
  private static final int DEPTH_MAX = 100;

  private static final Pattern LINE =
      Pattern.compile("([A-Z0-9_-]++)((?:;(?:[^\":]++|\"[^\"]*+\")*+)?):(.*)", Pattern.DOTALL);

  /** The parameters that affect dates. Others are dropped, because they may be malformed. */
  private static final Pattern PARAMETER = Pattern.compile(";(TZID|RANGE)=(\"[^\"]*+\"|[^\";]*+)");

  /** Control characters, which ical4j would drop, joining the text around them. */
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}&&[^\t]]");

  /** Components that cannot define holidays. */
  private static final Set<String> IGNORED =
      Set.of("VCALENDAR", "VTIMEZONE", "STANDARD", "DAYLIGHT", "VALARM", "VLOCATION");

  /** A line with its continuation lines joined, and the line number at which it starts. */
  private record Line(int number, StringBuilder text) {
    IllegalArgumentException invalid(String predicate) {
      return new IllegalArgumentException(
          "line " + number + ": " + Problems.quote(text.toString().strip()) + " " + predicate);
    }
  }

  private final List<Line> lines;
  private final List<CalendarComponent> calendars = new ArrayList<>();
  private final Deque<CalendarComponent> open = new ArrayDeque<>();

  /** The index of the line being parsed, advanced by ical4j's callbacks. */
  private int position;

  private String zone = "";
  private boolean range;
  private String value = "";

  private CalendarReader(List<Line> lines) {
    this.lines = lines;
  }

  /** The VCALENDARs. Throws IllegalArgumentException for an invalid or unsupported structure. */
  static List<CalendarComponent> read(byte[] content) {
    CalendarReader reader = new CalendarReader(unfold(content));
    StringBuilder text = new StringBuilder();
    reader.lines.forEach(line -> text.append(normalized(line, text.isEmpty())).append("\r\n"));
    try {
      new CalendarParserImpl(false).parse(new StringReader(text.toString()), reader);
    } catch (ParserException | IOException e) {
      throw e.getCause() instanceof IllegalArgumentException own ? own : reader.syntaxError();
    }
    return reader.calendars;
  }

  /** Joins continuation lines. Invalid UTF-8 is tolerated, because only ASCII matters. */
  private static List<Line> unfold(byte[] content) {
    String text = new String(TextEncoding.toUtf8(content), StandardCharsets.UTF_8);
    List<Line> lines = new ArrayList<>();
    int number = 0;
    for (String line : text.replace("\ufeff", "").lines().toList()) {
      number++;
      if (!lines.isEmpty() && (line.startsWith(" ") || line.startsWith("\t"))) {
        lines.getLast().text().append(line, 1, line.length());
      } else if (!line.isBlank()) {
        lines.add(new Line(number, new StringBuilder(line)));
      }
    }
    return lines;
  }

  /**
   * Normalizes a line for ical4j, which needs upper case and no spaces around component names.
   * Rejects a line without a colon, which ical4j would merge with the next line.
   */
  private static String normalized(Line line, boolean first) {
    Matcher parts = LINE.matcher(line.text().toString().strip().toUpperCase(Locale.ROOT));
    if (!parts.matches() || (first && !parts.group().equals("BEGIN:VCALENDAR"))) {
      throw line.invalid("is not " + (first ? "BEGIN:VCALENDAR" : "NAME:VALUE"));
    }
    String name = parts.group(1);
    String value = CONTROL.matcher(parts.group(3).strip()).replaceAll("?");
    if (name.equals("BEGIN") || name.equals("END")) {
      if (!value.matches("[A-Z0-9-]+")) {
        throw line.invalid("does not name a component");
      }
      return name + ":" + value;
    }
    return PARAMETER
        .matcher(parts.group(2))
        .results()
        .map(each -> ";" + each.group(1) + "=\"" + each.group(2).replaceAll("[\"\\\\]", "") + "\"")
        .collect(Collectors.joining("", name, ":" + value));
  }

  private IllegalArgumentException syntaxError() {
    if (position < lines.size()) {
      return lines
          .get(position)
          .invalid(open.isEmpty() ? "is not BEGIN:VCALENDAR" : "does not match the last BEGIN");
    }
    return new IllegalArgumentException(
        open.isEmpty()
            ? "the file is empty"
            : "END:" + open.getFirst().name() + " is missing; the file is incomplete");
  }

  private void begin(String name, List<CalendarComponent> siblings) {
    int line = lines.get(position++).number();
    siblings.add(new CalendarComponent(name, line, new ArrayList<>(), new ArrayList<>()));
    open.push(siblings.getLast());
  }

  @Override
  public void startCalendar() {
    begin("VCALENDAR", calendars);
  }

  @Override
  public void endCalendar() {
    endComponent("VCALENDAR");
  }

  @Override
  public void startComponent(String name) {
    if (!IGNORED.contains(name) && !(name.equals("VEVENT") && open.size() == 1)) {
      throw lines.get(position).invalid("is not supported in " + open.getFirst().name());
    }
    if (open.size() == DEPTH_MAX) {
      throw lines.get(position).invalid("is nested too deeply");
    }
    begin(name, open.getFirst().parts());
  }

  @Override
  public void endComponent(String name) {
    open.pop();
    position++;
  }

  @Override
  public void startProperty(String name) {
    zone = "";
    range = false;
  }

  @Override
  public void parameter(String name, String text) {
    if (name.equals("TZID")) {
      zone = text.replace("\"", "").strip();
    } else if (name.equals("RANGE")) {
      range = true;
    }
  }

  @Override
  public void propertyValue(String text) {
    value = text;
  }

  @Override
  public void endProperty(String name) {
    if (!value.isEmpty()) {
      if (name.equals("EXRULE")
          || (name.equals("RECURRENCE-ID") && range)
          || (name.equals("CALSCALE") && !value.equals("GREGORIAN"))) {
        throw lines.get(position).invalid("is not supported; list the dates instead");
      }
      open.getFirst().properties().add(new CalendarComponent.Property(name, zone, value));
    }
    position++;
  }
}
