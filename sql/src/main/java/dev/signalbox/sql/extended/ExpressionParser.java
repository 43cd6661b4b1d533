package dev.signalbox.sql.extended;

import dev.signalbox.sql.extended.Expression.Binary;
import dev.signalbox.sql.extended.Expression.Call;
import dev.signalbox.sql.extended.Expression.ListOf;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.Expression.Numeral;
import dev.signalbox.sql.extended.Expression.Text;
import dev.signalbox.sql.extended.Expression.Unary;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Parses one expression. Its limits keep the tree shallow enough for recursive code. */
final class ExpressionParser {
  static final int DEPTH_MAX = 32;
  static final int OPERATORS_MAX = 500;

  /** By rising precedence. An operator precedes its prefixes, so that the longest match wins. */
  private static final List<List<String>> OPERATORS =
      List.of(
          List.of("OR"),
          List.of("AND"),
          List.of("<=", ">=", "<>", "!=", "==", "=", "<", ">"),
          List.of("+", "-"),
          List.of("*", "/", "%"));

  private static final Map<String, String> SYNONYMS = Map.of("<>", "!=", "==", "=");

  private final Scanner in;
  private final String punctuation;
  private int depth;
  private int operators;

  private ExpressionParser(Scanner in, String punctuation) {
    this.in = in;
    this.punctuation = punctuation;
  }

  /** Parses an attribute's value or a column function. */
  static Expression value(Scanner in) {
    return new ExpressionParser(in, Scanner.NAME).binary(0);
  }

  /** Parses the objective or a constraint of TO MAXIMIZE or TO MINIMIZE. */
  static Expression formula(Scanner in) {
    return new ExpressionParser(in, Scanner.VARIABLE).binary(0);
  }

  private Expression binary(int level) {
    if (level == OPERATORS.size()) {
      return unary();
    }
    Expression left = binary(level + 1);
    while (true) {
      int offset = in.offset();
      Optional<String> operator = operator(level);
      if (operator.isEmpty()) {
        return left;
      }
      if (++operators > OPERATORS_MAX) {
        throw Scanner.error(
            "the expression has more than " + OPERATORS_MAX + " operators.", offset);
      }
      left = new Binary(left, operator.get(), binary(level + 1), offset);
    }
  }

  private Optional<String> operator(int level) {
    for (String operator : OPERATORS.get(level)) {
      boolean word = Character.isLetter(operator.charAt(0));
      if (word ? in.acceptWord(operator) : in.acceptOperator(operator)) {
        return Optional.of(SYNONYMS.getOrDefault(operator, operator));
      }
    }
    return Optional.empty();
  }

  private Expression unary() {
    int offset = in.offset();
    if (++depth > DEPTH_MAX) {
      throw Scanner.error("the expression is nested more than " + DEPTH_MAX + " deep.", offset);
    }
    Expression result;
    if (in.acceptOperator("-")) {
      Expression operand = unary();
      result =
          operand instanceof Numeral number
              ? new Numeral(0 - number.value(), offset)
              : new Unary("-", operand, offset);
    } else if (in.acceptOperator("+")) {
      result = unary();
    } else if (in.acceptWord("NOT")) {
      result = new Unary("NOT", unary(), offset);
    } else {
      result = primary(offset);
    }
    depth--;
    return result;
  }

  private Expression primary(int offset) {
    if (in.acceptOperator("(")) {
      Expression inner = binary(0);
      in.symbol(")");
      return inner;
    }
    if (in.acceptOperator("[")) {
      return new ListOf(items("]"), offset);
    }
    Optional<Numeral> number = in.acceptNumber();
    if (number.isPresent()) {
      return number.get();
    }
    Optional<Text> text = in.acceptQuoted("\"'");
    if (text.isPresent()) {
      return text.get();
    }
    Name name =
        in.acceptQuoted("`")
            .map(quoted -> new Name(quoted.value(), offset))
            .or(() -> in.acceptName(punctuation))
            .orElseThrow(() -> in.unexpected("a name, a number or a string"));
    return in.acceptOperator("(")
        ? new Call(name.text().toUpperCase(Locale.ROOT), items(")"), offset)
        : name;
  }

  private List<Expression> items(String close) {
    List<Expression> items = new ArrayList<>();
    if (!in.acceptOperator(close)) {
      do {
        items.add(binary(0));
      } while (in.acceptSymbol(","));
      in.symbol(close);
    }
    return items;
  }
}
