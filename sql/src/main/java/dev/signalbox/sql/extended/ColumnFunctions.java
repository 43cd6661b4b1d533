package dev.signalbox.sql.extended;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.ListOf;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import java.util.Arrays;
import java.util.List;

/** Checks the functions of a COLUMN clause. Whether they fit the data is checked in training. */
final class ColumnFunctions {
  /** The first parameter is the input column, and any second one is numeric. */
  private enum Signature {
    DENSE(1, 4, "column[, shape, delimiter, type]"),
    SPARSE(2, 6, "column, shape[, delimiter, type, pair_delimiter, key_type]"),
    CATEGORY_ID(2, 3, "column, size[, delimiter]"),
    SEQ_CATEGORY_ID(2, 3, "column, size[, delimiter]"),
    CATEGORY_HASH(2, 3, "column, size[, delimiter]"),
    WEIGHTED_CATEGORY(1, 1, "category"),
    EMBEDDING(1, 4, "category[, size, combiner, initializer]"),
    INDICATOR(1, 1, "category"),
    CROSS(2, 2, "[column, column], size"),
    BUCKET(2, 2, "column, [boundary, …]");

    private final int min;
    private final int max;
    private final String parameters;

    Signature(int min, int max, String parameters) {
      this.min = min;
      this.max = max;
      this.parameters = parameters;
    }

    void require(boolean condition, String problem, Expression at) {
      if (!condition) {
        throw error(problem + ". Write " + name() + "(" + parameters + ").", at);
      }
    }
  }

  private ColumnFunctions() {}

  static void check(Expression column) {
    if (column instanceof Call call) {
      check(call, signature(call));
    } else if (!(column instanceof Name || column instanceof Expression.Text)) {
      throw error(
          "expected a column's name or a column function. Compute other values in the SELECT.",
          column);
    }
  }

  private static void check(Call call, Signature signature) {
    List<Expression> arguments = call.arguments();
    signature.require(
        arguments.size() >= signature.min && arguments.size() <= signature.max,
        "wrong number of arguments",
        call);
    if (signature == Signature.CROSS) {
      List<Expression> parts = Attributes.items(arguments.getFirst());
      signature.require(parts.size() >= 2, "expected at least two columns", arguments.getFirst());
      parts.forEach(ColumnFunctions::check);
    } else {
      check(arguments.getFirst());
    }
    if (arguments.size() > 1 && !(signature.min == 1 && isNone(arguments.get(1)))) {
      checkNumbers(arguments.get(1), signature);
    }
  }

  private static boolean isNone(Expression argument) {
    return argument instanceof Name name && name.text().equalsIgnoreCase("none");
  }

  private static void checkNumbers(Expression argument, Signature signature) {
    signature.require(
        !(argument instanceof ListOf list && list.items().isEmpty()),
        "the list is empty",
        argument);
    double previous = Double.NEGATIVE_INFINITY;
    for (Expression item : Attributes.items(argument)) {
      double number = item instanceof Numeral numeral ? numeral.value() : Double.NaN;
      if (signature == Signature.BUCKET) {
        signature.require(number > previous, "expected increasing numbers", item);
      } else {
        signature.require(
            number >= 1 && number == Math.rint(number), "expected a positive integer", item);
      }
      previous = number;
    }
  }

  private static Signature signature(Call call) {
    List<String> names = Arrays.stream(Signature.values()).map(Signature::name).toList();
    if (names.contains(call.function())) {
      return Signature.valueOf(call.function());
    }
    // NUMERIC was the name of DENSE in early versions of SQLFlow.
    String meant = call.function().equals("NUMERIC") ? "DENSE" : call.function();
    throw error(
        "unknown column function %s.%s\nThe column functions are %s."
            .formatted(
                Scanner.quoted(call.function()),
                Nearest.hint(meant, names),
                String.join(", ", names)),
        call);
  }

  private static ExtendedException error(String message, Expression at) {
    return new ExtendedException(ErrorCode.SQL_UNSUPPORTED_FUNCTION, message, at.offset());
  }
}
