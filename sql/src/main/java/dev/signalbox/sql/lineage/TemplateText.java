package dev.signalbox.sql.lineage;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The SQL of a Jinja template with all of its branches, without rendering it. */
final class TemplateText {
  private static final Pattern TAG =
      Pattern.compile("(?s)\\{#.*?(#}|\\z)|\\{\\{.*?(}}|\\z)|\\{%.*?(%}|\\z)");
  private static final Pattern INCLUDE = Pattern.compile("\\{%[-+]?\\s*include\\s*['\"]([^'\"]+)");
  private static final Pattern CONDITIONAL_NAME =
      Pattern.compile(
          "(?i)(\\b(?:into|table|view|update|from|join)\\s++(?:[\\w.]++(?=\\{%[^%]*+%}\\w))?)(?=\\{%-?\\s*if\\b)");

  private TemplateText() {}

  /** Returns a template's SQL with includes inlined, each only once to prevent cycles. */
  static String of(String name, Map<String, byte[]> files) {
    return take(name, new HashMap<>(files));
  }

  private static String take(String name, Map<String, byte[]> unused) {
    byte[] file = unused.remove(name);
    if (file == null) {
      return TableUse.UNKNOWN;
    }
    String text =
        CONDITIONAL_NAME
            .matcher(new String(file, StandardCharsets.UTF_8))
            .replaceAll("$1" + TableUse.UNKNOWN);
    return TAG.matcher(text)
        .replaceAll(
            tag -> {
              Matcher include = INCLUDE.matcher(tag.group());
              if (include.lookingAt()) {
                return Matcher.quoteReplacement(take(include.group(1), unused));
              }
              return tag.group().startsWith("{{") ? TableUse.UNKNOWN : " ";
            });
  }
}
