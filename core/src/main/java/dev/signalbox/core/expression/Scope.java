package dev.signalbox.core.expression;

import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.value.TimeZoneRules;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The values that the references of one task or event can read.
 * @param values keyed by their {@link ValueNames}
 * @param declared the parameters that have a type
 * @param zone the time zone of the run's schedule; null without one, or if its offset is fixed
 * @param level the feature level whose rules apply
 */
public record Scope(
    Values values, List<Parameter> declared, @Nullable TimeZoneRules zone, FeatureLevel level) {
  private static final List<String> RUN_TIMES =
      List.of("run.time", "tick", "window_start", "window_end");

  /** Values without declarations or a time zone, at the current level. */
  public static Scope of(Values values) {
    return new Scope(values, List.of(), null, FeatureLevel.CURRENT);
  }

  boolean isTyped() {
    return level.has(Feature.TYPED_VALUES);
  }

  Optional<TypedValue> find(String name) {
    return values.find(name).map(value -> new TypedValue(value.text(), typeOf(name, value.type())));
  }

  private ValueType typeOf(String name, ValueType stored) {
    if (!isTyped()) {
      // Approvals stored the type BOOLEAN at earlier feature levels too, but it was ignored there.
      return stored == ValueType.BOOLEAN ? ValueType.UNKNOWN : stored;
    }
    if (zone != null && RUN_TIMES.contains(name)) {
      return ValueType.RUN_TIME;
    }
    return declaration(name).map(Parameter.Type::valueType).orElse(stored);
  }

  /**
   * Gives a default, or an item of a list, its declared type where its text does not show it.
   *
   * @param depth how many fields of the named value the reference selects
   */
  TypedValue withDeclaredType(String name, int depth, TypedValue value) {
    return declared.stream()
        .filter(each -> isTyped() && each.name().equals(name) && depth <= 1)
        .map(each -> (depth == 0 ? each.type() : each.constraints().items()).valueType())
        .filter(type -> type == ValueType.DURATION || type == ValueType.TIME_OF_DAY)
        .findFirst()
        .map(type -> new TypedValue(value.text(), type))
        .orElse(value);
  }

  Optional<Parameter.Type> declaration(String name) {
    return declared.stream()
        .filter(each -> each.name().equals(name))
        .map(Parameter::type)
        .findFirst();
  }
}
