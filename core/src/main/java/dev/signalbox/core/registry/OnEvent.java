package dev.signalbox.core.registry;

import dev.signalbox.core.expression.Condition;
import dev.signalbox.core.expression.EarlyVariables;
import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.expression.Scope;
import dev.signalbox.core.expression.ValueNames;
import dev.signalbox.core.expression.ValueRules;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The event and the webhook that start a job.
 *
 * @param event the event's name; empty if the job has none
 * @param condition a {@link Condition} on the fields of the event or webhook; may be empty
 */
public record OnEvent(String event, String condition, @Nullable Webhook webhook) {
  public static final OnEvent NONE = new OnEvent("", "", null);

  /** Whether there is no event. There may still be a webhook. */
  public boolean isNone() {
    return event.isEmpty();
  }

  /** The parameters of a run for these fields. A job that declares parameters gets only those. */
  public static Map<String, String> paramsFor(JobSpec job, Map<String, String> fields) {
    Set<String> declared = new TreeSet<>(job.params().keySet());
    job.parameters().forEach(parameter -> declared.add(parameter.name()));
    Map<String, String> params = new TreeMap<>(fields);
    if (!declared.isEmpty()) {
      params.keySet().retainAll(declared);
    }
    return params;
  }

  /** The namespace variables that the condition reads. */
  public List<String> variables() {
    return Condition.references(condition, false).stream()
        .map(Expression::path)
        .filter(ValueNames::isVariable)
        .map(ValueNames::nameOfVariable)
        .toList();
  }

  /**
   * Whether the condition holds for an event with these fields. It reads what a run of the job
   * would read, except that a comparison with a missing parameter is false.
   *
   * @param variables looks up a variable by its full name
   * @throws ExpressionException if a variable is missing, or a value cannot be compared
   */
  public boolean holdsFor(JobSpec job, Values fields, Function<String, Optional<String>> variables)
      throws ExpressionException {
    if (condition.isEmpty()) {
      return true;
    }
    String namespace = FullName.namespace(job.name());
    Values.Builder values = Values.NONE.edit();
    job.params()
        .forEach(
            (name, text) ->
                values.putText(name, EarlyVariables.replace(text, namespace, variables)));
    // Drop dotted names, or a sender could override a variable with a field "vars.NAME".
    values.putAll("", fields.filter(name -> !name.contains(".")));
    for (String name : variables()) {
      variables
          .apply(FullName.in(namespace, name))
          .ifPresent(text -> values.putText(ValueNames.variable(name), text));
    }
    return Resolver.plain(new Scope(values.build(), job.parameters(), null, ValueRules.CURRENT))
        .holdsIfPresent(condition);
  }
}
