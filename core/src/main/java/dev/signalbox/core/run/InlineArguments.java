package dev.signalbox.core.run;

import dev.signalbox.core.expression.Expression;
import dev.signalbox.core.expression.ExpressionException;
import dev.signalbox.core.expression.Resolver;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.util.Optional;
import java.util.regex.Matcher;

/** Gives an inline job's undeclared parameters the types of the values that its caller passes. */
final class InlineArguments {
  private InlineArguments() {}

  static Values typed(Values params, Action.NestedJob call, Resolver caller) {
    Values.Builder typed = params.edit();
    call.params()
        .forEach(
            (name, text) -> {
              Matcher reference = Expression.BRACES.matcher(text);
              if (reference.matches()
                  && params.find(name).filter(own -> own.type() == ValueType.UNKNOWN).isPresent()) {
                value(reference.group(1), caller).ifPresent(value -> typed.put(name, value));
              }
            });
    return typed.build();
  }

  /** An untyped parameter or variable is text. Other untyped values are what they look like. */
  private static Optional<TypedValue> value(String reference, Resolver caller) {
    try {
      return caller
          .value(reference)
          .map(
              value ->
                  value.type() != ValueType.UNKNOWN || reference.matches("(params|vars)\\..*")
                      ? value
                      : value.text().matches("true|false|-?(0|[1-9][0-9]{0,17})(\\.[0-9]*[1-9])?")
                          ? TypedValue.ofJson(value.text())
                          : value.structured());
    } catch (ExpressionException e) {
      throw new IllegalStateException("the arguments have been resolved before", e);
    }
  }
}
