package dev.signalbox.jobfile.yaml;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Changes the text of a YAML or JSON document, and keeps its comments and layout. */
public final class YamlEdits {
  private static final Pattern LINE_BREAK = Pattern.compile("\\R");

  private YamlEdits() {}

  /** Adds a first entry to the map that starts at {@code map}. The value must be valid JSON. */
  public static String insert(String text, Problem.Place map, String key, String value) {
    int at = offset(text, map);
    if (text.startsWith("{", at)) {
      String rest = text.substring(at + 1);
      return text.substring(0, at + 1)
          + "\"%s\": %s".formatted(key, value)
          + (rest.stripLeading().startsWith("}") ? "" : ", ")
          + rest;
    }
    return text.substring(0, at)
        + key
        + ": "
        + value
        + (text.contains("\r\n") ? "\r\n" : "\n")
        + " ".repeat(map.column() - 1)
        + text.substring(at);
  }

  public static int offset(String text, Problem.Place place) {
    int at = 0;
    Matcher lineBreak = LINE_BREAK.matcher(text);
    for (int line = 1; line < place.line() && lineBreak.find(); line++) {
      at = lineBreak.end();
    }
    return text.offsetByCodePoints(at, place.column() - 1);
  }
}
