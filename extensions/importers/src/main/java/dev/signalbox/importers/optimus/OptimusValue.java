package dev.signalbox.importers.optimus;

import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.text.Spans;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An Optimus macro as a job file reference, such as {@code params.tick}, and as a Jinja expression.
 * Either is empty if it cannot express the macro.
 */
record OptimusValue(Kind kind, String reference, String jinja) {
  enum Kind {
    TEXT,
    /** A timestamp string, as in run parameters. */
    TIME,
    /** A parsed date-time that supports arithmetic. */
    MOMENT,
    LIST
  }

  private static final Pattern WORD =
      Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*)\"|`([^`]*)`|([^\\s|\"`]+)|\\|");

  private static final OptimusValue START =
      new OptimusValue(Kind.TIME, "params.window_start", "window.start");
  private static final OptimusValue TICK = new OptimusValue(Kind.TIME, "params.tick", "tick");

  private static final Map<String, OptimusValue> OF_RUN =
      Map.of(
          "DSTART",
          START,
          "DEND",
          new OptimusValue(Kind.TIME, "params.window_end", "window.end"),
          "EXECUTION_TIME",
          TICK,
          "SCHEDULED_AT",
          TICK);

  private static final String ISO = "|strtotime(\"yyyy-MM-dd'T'HH:mm:ssXXX\")";

  /** Maps Go time layout elements to strftime directives. */
  private static final Map<String, String> LAYOUT =
      Map.ofEntries(
          Map.entry("2006", "%Y"),
          Map.entry("January", "%B"),
          Map.entry("Jan", "%b"),
          Map.entry("Monday", "%A"),
          Map.entry("Mon", "%a"),
          Map.entry("01", "%m"),
          Map.entry("02", "%d"),
          Map.entry("15", "%H"),
          Map.entry("03", "%I"),
          Map.entry("04", "%M"),
          Map.entry("05", "%S"),
          Map.entry("06", "%y"),
          Map.entry("PM", "%p"),
          Map.entry("Z07:00", "Z"),
          Map.entry("MST", "UTC"));

  private static final Pattern LAYOUT_PART =
      Pattern.compile("2006|January|Jan|Monday|Mon|Z07:00|0[1-6]|15|PM|MST");

  /** Translates the expression between a macro's braces. Empty if it has no equivalent. */
  static Optional<OptimusValue> read(String expression) {
    Optional<OptimusValue> value = Optional.empty();
    List<String> words = new ArrayList<>();
    Matcher word = WORD.matcher(expression + " |");
    while (word.find()) {
      if (!word.group().equals("|")) {
        words.add(word.group());
        continue;
      }
      value = command(words, value);
      if (value.isEmpty()) {
        return value;
      }
      words.clear();
    }
    return value.filter(v -> v.kind != Kind.LIST);
  }

  /** Translates one command of a Go pipeline. The piped value is its last argument. */
  private static Optional<OptimusValue> command(List<String> words, Optional<OptimusValue> piped) {
    if (words.isEmpty()) {
      return Optional.empty();
    }
    if (words.size() == 1 && piped.isEmpty()) {
      return operand(words.getFirst());
    }
    List<String> rest = new ArrayList<>(words.subList(1, words.size()));
    if (words.getFirst().equals("list") && piped.isEmpty()) {
      List<String> items =
          rest.stream()
              .map(OptimusValue::operand)
              .flatMap(Optional::stream)
              .map(v -> v.jinja)
              .toList();
      boolean known = items.size() == rest.size() && !items.contains("");
      return known
          ? Optional.of(new OptimusValue(Kind.LIST, "", "[" + String.join(", ", items) + "]"))
          : Optional.empty();
    }
    return (piped.isPresent() ? piped : operand(rest.removeLast()))
        .filter(value -> !value.jinja.isEmpty())
        .flatMap(
            value ->
                value.filtered(words.getFirst(), rest.stream().map(OptimusValue::plain).toList()));
  }

  private static Optional<OptimusValue> operand(String word) {
    if (word.startsWith("\"") || word.startsWith("`")) {
      return Optional.of(text(quoted(plain(word))));
    }
    String name = word.replaceFirst("^\\.(inst\\.)?", "");
    if (!word.startsWith(".")) {
      return Optional.empty();
    }
    if (OF_RUN.containsKey(name)) {
      return Optional.ofNullable(OF_RUN.get(name));
    }
    Matcher scoped = Pattern.compile("(proj\\.|GLOBAL__|secret\\.)(.+)").matcher(name);
    if (!scoped.matches() || !Bounds.isVariable(scoped.group(2))) {
      return Optional.empty();
    }
    return scoped.group(1).equals("secret.")
        ? Optional.of(new OptimusValue(Kind.TEXT, "secrets." + scoped.group(2), ""))
        : Optional.of(
            new OptimusValue(Kind.TEXT, "vars." + scoped.group(2), "vars." + scoped.group(2)));
  }

  private static OptimusValue text(String jinja) {
    return new OptimusValue(Kind.TEXT, "", jinja);
  }

  private static String plain(String word) {
    boolean quoted = word.startsWith("\"") || word.startsWith("`");
    String text = quoted ? word.substring(1, word.length() - 1) : word;
    return word.startsWith("\"") ? text.replaceAll("\\\\(.)", "$1") : text;
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }

  private Optional<OptimusValue> filtered(String filter, List<String> words) {
    String first = words.isEmpty() ? "" : words.getFirst();
    String known = filter + "/" + words.size() + "/" + kind;
    return switch (known) {
      case "Date/0/TIME" ->
          Optional.of(
              equals(START)
                  ? new OptimusValue(Kind.TEXT, "params.window_date", "window.date")
                  : text(jinja + "[:10]"));
      case "toDate/1/TIME" -> Optional.of(new OptimusValue(Kind.MOMENT, "", jinja + ISO));
      case "date/1/MOMENT" -> format(first).map(form -> text(jinja + form));
      case "date_modify/1/MOMENT" ->
          moved(first).map(by -> new OptimusValue(Kind.MOMENT, "", jinja + by));
      case "unixEpoch/0/MOMENT" -> Optional.of(text("(" + jinja + "|unixtimestamp / 1000)|int"));
      case "trunc/1/TEXT", "trunc/1/TIME" ->
          first.matches("\\d{1,9}")
              ? Optional.of(text("(" + jinja + ")[:" + first + "]"))
              : Optional.empty();
      case "replace/2/TEXT", "replace/2/TIME" ->
          Optional.of(
              text(jinja + "|replace(" + quoted(first) + ", " + quoted(words.getLast()) + ")"));
      case "join/1/LIST" -> Optional.of(text(jinja + "|join(" + quoted(first) + ")"));
      default -> Optional.empty();
    };
  }

  private static Optional<String> format(String layout) {
    String rest = LAYOUT_PART.matcher(layout).replaceAll("");
    String form = LAYOUT_PART.matcher(layout).replaceAll(part -> LAYOUT.get(part.group()));
    return rest.matches(".*[0-9%].*")
        ? Optional.empty()
        : Optional.of("|datetimeformat(" + quoted(form) + ")");
  }

  private static Optional<String> moved(String by) {
    OptionalLong ms = Spans.parse(by.replaceFirst("^[-+]", ""));
    String filter = by.startsWith("-") ? "|minus_time(" : "|plus_time(";
    return ms.isPresent()
        ? Optional.of(filter + ms.getAsLong() / 1_000 + ", 'seconds')")
        : Optional.empty();
  }

  boolean isSecret() {
    return jinja.isEmpty();
  }

  /** The Jinja expression that prints the value. Date-times use Go's default format. */
  String printed() {
    return kind == Kind.MOMENT ? jinja + "|datetimeformat('%Y-%m-%d %H:%M:%S +0000 UTC')" : jinja;
  }
}
