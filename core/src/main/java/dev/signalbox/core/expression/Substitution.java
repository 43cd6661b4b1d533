package dev.signalbox.core.expression;

import dev.signalbox.core.expression.Parameters.UnknownParameterException;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the references in the texts of one task, in a single pass. A short text can name a long
 * value many times, so the total that is inserted has a limit.
 */
final class Substitution {
  /** Twice what Linux accepts for the arguments and the environment of a process. */
  private static final int INSERTED_CHARS_MAX = 4 * 1024 * 1024;

  private final Pattern references;
  private final Map<String, String> params;
  private final Map<String, String> secrets;
  private @Nullable TaskSpec expressionsOf;
  private long inserted;

  /**
   * @param references group 1 is a parameter, a variable or an output; group 2 is a secret
   */
  Substitution(Pattern references, Map<String, String> params, Map<String, String> secrets) {
    this.references = references;
    this.params = params;
    this.secrets = secrets;
  }

  /** Also evaluates expressions, if the task has them. */
  Substitution of(TaskSpec task) {
    expressionsOf = task.get(TaskOption.EXPRESSIONS) ? task : null;
    return this;
  }

  Map<String, String> in(Map<String, String> texts) throws UnknownParameterException {
    Map<String, String> resolved = new TreeMap<>();
    for (Map.Entry<String, String> text : texts.entrySet()) {
      resolved.put(text.getKey(), in(text.getValue()));
    }
    return resolved;
  }

  String in(String text) throws UnknownParameterException {
    if (!text.contains("${")) {
      return text;
    }
    Matcher matcher = (expressionsOf == null ? references : Expression.BRACES).matcher(text);
    StringBuilder resolved = new StringBuilder();
    while (matcher.find()) {
      String name = nameOf(matcher);
      String value = expressionsOf == null ? valueOf(matcher) : evaluate(matcher, expressionsOf);
      inserted += value.length();
      if (inserted > INSERTED_CHARS_MAX) {
        throw new UnknownParameterException(
            "with the value of "
                + name
                + " the task is larger than 4 MiB; pass long values as files");
      }
      matcher.appendReplacement(resolved, Matcher.quoteReplacement(value));
    }
    return matcher.appendTail(resolved).toString();
  }

  private String evaluate(Matcher braces, TaskSpec task) throws UnknownParameterException {
    Optional<Expression> expression = Expression.parse(braces.group(1), task);
    if (expression.isPresent()) {
      return expression.get().evaluate(params, task.get(TaskOption.READS)).text();
    }
    Matcher reference = references.matcher(braces.group());
    return reference.matches() ? valueOf(reference) : braces.group();
  }

  private static String nameOf(Matcher reference) {
    return reference.group(1) == null ? reference.group(2) : Parameters.key(reference.group(1));
  }

  private String valueOf(Matcher reference) throws UnknownParameterException {
    String name = nameOf(reference);
    String value = (reference.group(1) == null ? secrets : params).get(name);
    if (value == null) {
      throw new UnknownParameterException(
          Parameters.missing(name), Parameters.missing(name, params));
    }
    return value;
  }
}
