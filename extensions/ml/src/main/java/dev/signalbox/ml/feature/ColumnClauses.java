package dev.signalbox.ml.feature;

import dev.signalbox.ml.read.ColumnNames;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.extended.Expression;
import dev.signalbox.sql.extended.Expression.Binary;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.ListOf;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Text;
import dev.signalbox.sql.extended.Expression.Unary;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement.ColumnClause;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The COLUMN clauses of a statement, with their names and patterns matched to a query. */
public final class ColumnClauses {
  private final List<Column> columns;
  private final int label;
  private final List<Expression> expressions = new ArrayList<>();
  private final Set<Integer> categories = new TreeSet<>();

  /** {@code label} is the label's column. Throws if a name or pattern matches no column. */
  public ColumnClauses(List<ColumnClause> clauses, List<Column> columns, int label) {
    this.columns = columns;
    this.label = label;
    for (ColumnClause clause : clauses) {
      Name target = clause.target().orElse(null);
      if (target != null && !target.text().equalsIgnoreCase("feature_columns")) {
        throw Arguments.invalid(
            target, "the estimator has no input \"" + target.text() + "\". Remove the FOR clause");
      }
      clause.columns().forEach(column -> expressions.addAll(expand(column, false)));
    }
  }

  /** The clauses' text, independent of spacing, quotes and the case of functions. */
  public static String normalForm(List<ColumnClause> clauses) {
    return normalList(clauses.stream().flatMap(clause -> clause.columns().stream()).toList());
  }

  private static String normalList(List<Expression> items) {
    return items.stream().map(ColumnClauses::normal).collect(Collectors.joining(", "));
  }

  private static String normal(Expression expression) {
    return switch (expression) {
      case Name name -> name.text();
      case Text text -> text.value();
      case Numeral number ->
          BigDecimal.valueOf(number.value()).stripTrailingZeros().toPlainString();
      case ListOf list -> "[" + normalList(list.items()) + "]";
      case Call call -> call.function() + "(" + normalList(call.arguments()) + ")";
      case Unary _, Binary _ -> throw notAColumn(expression);
    };
  }

  /** The columns whose values may become categories, and so must not be rounded. */
  public Set<Integer> categoryColumns() {
    return categories;
  }

  /** The expanded expressions, in which each column is a {@link Name} spelled as in the query. */
  List<Expression> expressions() {
    return expressions;
  }

  /** Expands column patterns, by copying the enclosing expression for each matching column. */
  private List<Expression> expand(Expression expression, boolean inCategory) {
    return switch (expression) {
      // The parser returns a Name for a standalone string and for *, so names may be patterns too.
      case Name(String text, int offset) ->
          expand(new Text(text.equals("*") ? ".*" : text, offset), inCategory);
      case Text text ->
          matches(text).stream().map(name -> resolve(name, text, inCategory)).toList();
      case ListOf list ->
          List.of(
              new ListOf(
                  list.items().stream().flatMap(item -> expand(item, inCategory).stream()).toList(),
                  list.offset()));
      case Call call -> expandCall(call, inCategory);
      case Numeral _, Unary _, Binary _ -> throw notAColumn(expression);
    };
  }

  private List<Expression> expandCall(Call call, boolean inCategory) {
    if (call.arguments().isEmpty()) {
      throw Arguments.invalid(call, call.function() + " needs a column as its first argument");
    }
    boolean category = inCategory || !call.function().equals("DENSE");
    List<Expression> calls = new ArrayList<>();
    for (Expression first : expand(call.arguments().getFirst(), category)) {
      List<Expression> arguments = new ArrayList<>(call.arguments());
      arguments.set(0, first);
      calls.add(new Call(call.function(), arguments, call.offset()));
    }
    return calls;
  }

  private Expression resolve(String name, Expression at, boolean inCategory) {
    int position;
    try {
      position = ColumnNames.require(columns, name, "which the COLUMN clause names");
    } catch (ExtendedException e) {
      throw e.at(at.offset());
    }
    if (position == label) {
      throw Arguments.invalid(at, "\"" + name + "\" is the label, so it cannot be a feature");
    }
    if (inCategory) {
      categories.add(position);
    }
    return new Name(columns.get(position).name(), at.offset());
  }

  /** A string is a column's name, or else a regular expression for whole names. */
  private List<String> matches(Text text) {
    if (ColumnNames.find(columns, text.value()).isPresent()) {
      return List.of(text.value());
    }
    Pattern pattern;
    try {
      pattern = Pattern.compile(text.value(), Pattern.CASE_INSENSITIVE);
    } catch (PatternSyntaxException e) {
      throw Arguments.invalid(
          text,
          "\"%s\" is not a column or a valid regular expression: %s"
              .formatted(text.value(), e.getDescription()));
    }
    List<String> names =
        IntStream.range(0, columns.size())
            .filter(position -> position != label)
            .mapToObj(position -> columns.get(position).name())
            .filter(pattern.asMatchPredicate())
            .toList();
    // If nothing matches, return the pattern as a name, so the caller reports an unknown column.
    return names.isEmpty() ? List.of(text.value()) : names;
  }

  static ExtendedException notAColumn(Expression expression) {
    return Arguments.invalid(
        expression,
        "expected a column, a quoted pattern or a column function. Compute values in the SELECT");
  }
}
