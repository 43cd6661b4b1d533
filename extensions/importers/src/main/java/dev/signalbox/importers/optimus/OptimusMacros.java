package dev.signalbox.importers.optimus;

import dev.signalbox.core.expression.SecretReferences;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates text with Optimus macros (Go templates) into two forms: job file references, and a
 * Jinja asset template. Templates are more expressive, but cannot read secrets.
 */
final class OptimusMacros {
  private static final Pattern MACRO =
      Pattern.compile("\\{\\{(-\\s)?\\s*(.*?)\\s*(\\s-)?}}", Pattern.DOTALL);

  private static final Pattern OF_TASK = Pattern.compile("\\.(?:task\\.|TASK__)(\\w+)");

  /** A brace that could start a Jinja tag. */
  private static final Pattern BRACE = Pattern.compile("\\{(?:[{%#]|\\z)");

  private final StringBuilder references = new StringBuilder();
  private final StringBuilder template = new StringBuilder();
  private final Set<String> unknown = new TreeSet<>();
  private final Set<String> secrets = new TreeSet<>();
  private boolean needsTemplate;
  private boolean isTemplate;

  private OptimusMacros() {}

  /** {@code task} is the config of the job's main task, which hooks may reference. */
  static OptimusMacros read(String text, Map<String, String> task) {
    OptimusMacros macros = new OptimusMacros();
    macros.add(text, task);
    return macros;
  }

  private void add(String text, Map<String, String> task) {
    Matcher macro = MACRO.matcher(text);
    int from = 0;
    boolean strip = false;
    while (macro.find()) {
      String before = text.substring(from, macro.start());
      before = strip ? before.stripLeading() : before;
      literal(macro.group(1) == null ? before : before.stripTrailing());
      macro(macro.group(), macro.group(2), task);
      strip = macro.group(3) != null;
      from = macro.end();
    }
    literal(strip ? text.substring(from).stripLeading() : text.substring(from));
  }

  private void literal(String text) {
    references.append(text);
    template.append(BRACE.matcher(text).replaceAll("{{ '$0' }}"));
  }

  private void macro(String whole, String expression, Map<String, String> task) {
    Matcher ofTask = OF_TASK.matcher(expression);
    if (ofTask.matches() && task.containsKey(ofTask.group(1))) {
      add(task.get(ofTask.group(1)), Map.of());
      return;
    }
    if (expression.startsWith("/*")) {
      isTemplate = true;
      return;
    }
    Optional<OptimusValue> value = OptimusValue.read(expression);
    if (value.isEmpty()) {
      unknown.add(whole);
      literal(whole);
      return;
    }
    String reference = value.get().reference();
    needsTemplate |= reference.isEmpty();
    references.append("${").append(reference).append('}');
    if (value.get().isSecret()) {
      secrets.add(reference.substring(reference.indexOf('.') + 1));
      template.append(BRACE.matcher(whole).replaceAll("{{ '$0' }}"));
    } else {
      isTemplate = true;
      template.append("{{ ").append(value.get().printed()).append(" }}");
    }
  }

  /** Whether an asset with this text must become a template, instead of being copied. */
  boolean isTemplate() {
    return isTemplate;
  }

  /** Whether {@code ${...}} references can express the whole text, without a Jinja template. */
  boolean isReferences() {
    return !needsTemplate;
  }

  /** The text with its macros translated to {@code ${...}} references. */
  String references() {
    return references.toString();
  }

  /** The text as a Jinja template. Secret macros are left unchanged. */
  String template() {
    return template.toString();
  }

  /** The macros without an equivalent, which are left unchanged. */
  Set<String> unknown() {
    return unknown;
  }

  Set<String> secrets() {
    return secrets;
  }

  /** Whether the text is a secret and nothing else. */
  boolean isSecret() {
    return secrets.size() == 1
        && references().equals(SecretReferences.to(secrets.iterator().next()));
  }
}
