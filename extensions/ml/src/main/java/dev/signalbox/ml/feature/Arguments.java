package dev.signalbox.ml.feature;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.ExtendedException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The arguments of a function in a COLUMN clause. Getters throw on a malformed argument. */
record Arguments(Call call) {
  private static final Map<String, String> DELIMITERS =
      Map.of("comma", ",", "space", " ", "tab", "\t", "colon", ":", "semicolon", ";");

  static Arguments of(Call call, int min, int max) {
    int count = call.arguments().size();
    if (count < min || count > max) {
      String range = min == max ? String.valueOf(min) : min + " to " + max;
      throw invalid(call, "%s takes %s arguments, not %d".formatted(call.function(), range, count));
    }
    return new Arguments(call);
  }

  static ExtendedException invalid(Expression at, String problem) {
    return new ExtendedException(ErrorCode.MODEL_INVALID_CLAUSE, problem + ".", at.offset());
  }

  Expression get(int index) {
    return call.arguments().get(index);
  }

  /** Whether the argument is given. The word {@code none} counts as omitted. */
  boolean has(int index) {
    return index < call.arguments().size()
        && !(get(index) instanceof Expression.Name(String text, _)
            && text.equalsIgnoreCase("none"));
  }

  /** A positive integer, or the product of a list of them. */
  int size(int index) {
    double product = 1;
    for (double number : numbers(index)) {
      if (number < 1 || number != Math.rint(number)) {
        throw invalid(get(index), "a size in " + call.function() + " must be a positive integer");
      }
      product *= number;
    }
    return (int) product;
  }

  /** A number, or a list of numbers that is not empty. */
  List<Double> numbers(int index) {
    List<Expression> items = items(index);
    if (items.isEmpty() || !items.stream().allMatch(Expression.Numeral.class::isInstance)) {
      throw wrong(index, "a number or a list of numbers");
    }
    return items.stream().map(item -> ((Expression.Numeral) item).value()).toList();
  }

  List<Expression> items(int index) {
    return get(index) instanceof Expression.ListOf list ? list.items() : List.of(get(index));
  }

  String word(int index) {
    return switch (get(index)) {
      case Expression.Name name -> name.text();
      case Expression.Text text -> text.value();
      default -> throw wrong(index, "a name or a string");
    };
  }

  String delimiter(int index, String fallback) {
    if (!has(index)) {
      return fallback;
    }
    String named = DELIMITERS.get(word(index).toLowerCase(Locale.ROOT));
    if (named == null && get(index) instanceof Expression.Name) {
      throw wrong(index, "a delimiter, such as COMMA or \";\"");
    }
    return named == null ? word(index) : named;
  }

  ExtendedException wrong(int index, String expected) {
    return invalid(
        get(index), "argument %d of %s must be %s".formatted(index + 1, call.function(), expected));
  }
}
