package dev.signalbox.core.expression;

import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The values that the references of one task or event can read.
 *
 * @param values keyed by their {@link ValueNames}
 * @param declared the parameters that have a type
 * @param zone the time zone of the run's schedule; null without one, or if its offset is fixed
 * @param rules the rules of the task or event
 */
public record Scope(
    Values values, List<Parameter> declared, @Nullable TimeZoneRules zone, ValueRules rules) {

  /** Values without declarations or a time zone, under the current rules. */
  public static Scope of(Values values) {
    return new Scope(values, List.of(), null, ValueRules.CURRENT);
  }

  Optional<TypedValue> find(String name) {
    return values
        .find(name)
        .map(value -> new TypedValue(value.text(), rules.typeOf(this, name, value.type())));
  }

  Optional<Parameter.Type> declaration(String name) {
    return declared.stream()
        .filter(each -> each.name().equals(name))
        .map(Parameter::type)
        .findFirst();
  }
}
