package dev.signalbox.jobfile.template;

import com.hubspot.jinjava.el.JinjavaInterpreterResolver;
import com.hubspot.jinjava.interpret.JinjavaInterpreter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import jinjava.javax.el.CompositeELResolver;
import jinjava.javax.el.ELContext;
import org.jspecify.annotations.Nullable;

/**
 * Fixes two silent differences from Jinja: Jinjava detects an undefined name only if it is printed
 * directly, and its {@code split} takes a regular expression.
 */
final class StrictResolver extends CompositeELResolver {
  private final Map<String, Integer> missing = new LinkedHashMap<>();

  StrictResolver() {
    add(JinjavaInterpreterResolver.DEFAULT_RESOLVER_READ_ONLY);
  }

  /** The names that were read and had no value, each with the first line that read it. */
  Map<String, Integer> missing() {
    return missing;
  }

  /** Whether the template handles an undefined name with {@code default} or {@code is defined}. */
  static boolean isOptional(String name, String template) {
    String guard = "(\\.\\w+)*(['\"]])?\\s*(\\|\\s*d(efault)?|is\\s+(not\\s+)?(un)?defined)\\b";
    return Pattern.compile("\\b" + Pattern.quote(name) + guard).matcher(template).find();
  }

  /** Called when a top-level name resolves to null. Records it as missing if it is undefined. */
  @Nullable Object withoutValue(String name) {
    if (!name.equalsIgnoreCase("none")
        && !JinjavaInterpreter.getCurrent().getContext().containsKey(name)) {
      miss(name);
    }
    return null;
  }

  @Override
  public @Nullable Object getValue(ELContext context, Object base, Object property) {
    if (base instanceof Map<?, ?> map
        && property instanceof String name
        && !map.containsKey(name)) {
      miss(name);
    }
    return super.getValue(context, base, property);
  }

  private void miss(String name) {
    missing.putIfAbsent(name, JinjavaInterpreter.getCurrent().getLineNumber());
  }

  @Override
  public @Nullable Object invoke(
      ELContext context, Object base, Object method, Class<?>[] types, Object[] arguments) {
    // Jinjava first looks a method up as a map key, which getValue records as undefined.
    missing.remove(String.valueOf(method));
    if (base instanceof String text && "split".equals(method) && arguments.length > 0) {
      context.setPropertyResolved(true);
      int parts =
          arguments.length > 1 && arguments[1] instanceof Number cuts ? cuts.intValue() + 1 : -1;
      return List.of(text.split(Pattern.quote(String.valueOf(arguments[0])), parts));
    }
    return super.invoke(context, base, method, types, arguments);
  }
}
