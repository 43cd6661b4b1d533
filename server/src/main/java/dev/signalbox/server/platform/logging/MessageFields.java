package dev.signalbox.server.platform.logging;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.MessageFormatter;

/**
 * Finds the {@code key=value} pairs of a log message. It reads the message's template, so an
 * argument that contains quotes or {@code key=value} cannot add a field.
 */
final class MessageFields {
  private static final Pattern PAIR =
      Pattern.compile("(?<=^| )([a-zA-Z][\\w-]*)=(?:\"([^\"]*)\"|([^ ]*))");

  private MessageFields() {}

  static Map<String, String> of(String template, Object @Nullable [] arguments) {
    Object[] all = arguments == null ? new Object[0] : arguments;
    Map<String, String> fields = new LinkedHashMap<>();
    Matcher pair = PAIR.matcher(template);
    while (pair.find()) {
      int first = Math.min(all.length, placeholders(template.substring(0, pair.start())));
      String value = pair.group(2) == null ? pair.group(3) : pair.group(2);
      Object[] remaining = Arrays.copyOfRange(all, first, all.length);
      fields.putIfAbsent(pair.group(1), MessageFormatter.basicArrayFormat(value, remaining));
    }
    return fields;
  }

  private static int placeholders(String text) {
    return (text.length() - text.replace("{}", "").length()) / 2;
  }
}
