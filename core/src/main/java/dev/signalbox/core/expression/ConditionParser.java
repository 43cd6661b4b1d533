package dev.signalbox.core.expression;

import dev.signalbox.core.expression.Condition.Operator;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the text of a {@link Condition}: comparisons, joined by {@code && || !} and brackets. */
final class ConditionParser {
  /** The maximum nesting depth of parentheses and {@code !}. */
  private static final int DEPTH_MAX = 50;

  private static final Pattern SPACE = Pattern.compile("\\s*");
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?(?![A-Za-z0-9_.])");
  private static final Pattern NAME =
      Pattern.compile("(" + Expression.PLAIN + ")(?![A-Za-z0-9_.-])");
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_.-]+");
  private static final Pattern PATH =
      Pattern.compile("[\\w.-]+(?:" + Expression.QUOTED + "[\\w.-]*)*+");

  private final String text;
  private final boolean expressions;
  private int at;
  private int depth;

  ConditionParser(String text, boolean expressions) {
    this.text = text;
    this.expressions = expressions;
  }

  Condition condition() throws ExpressionException {
    Condition all = either();
    if (at < text.length()) {
      throw unexpected("&&, || or a comparison such as ==");
    }
    return all;
  }

  private Condition either() throws ExpressionException {
    Condition left = both();
    while (take(Operator.OR)) {
      left = new Condition.Binary(Operator.OR, left, both());
    }
    return left;
  }

  private Condition both() throws ExpressionException {
    Condition left = comparison();
    while (take(Operator.AND)) {
      left = new Condition.Binary(Operator.AND, left, comparison());
    }
    return left;
  }

  private Condition comparison() throws ExpressionException {
    Condition left = part();
    for (Operator operator : Operator.values()) {
      if (operator.compares() && take(operator)) {
        return new Condition.Binary(operator, left, part());
      }
    }
    return left;
  }

  private Condition part() throws ExpressionException {
    depth++;
    if (depth > DEPTH_MAX) {
      throw new ExpressionException("nested more than " + DEPTH_MAX + " levels deep");
    }
    Condition part = take("!") ? new Condition.Not(part()) : take("(") ? bracket() : value();
    depth--;
    return part;
  }

  private Condition bracket() throws ExpressionException {
    Condition inner = either();
    if (!take(")")) {
      throw unexpected("a closing parenthesis");
    }
    return inner;
  }

  private Condition value() throws ExpressionException {
    skipSpace();
    char first = at < text.length() ? text.charAt(at) : 0;
    if (first == '"' || first == '\'') {
      int end = text.indexOf(first, at + 1);
      if (end < 0) {
        throw new ExpressionException("a string has no closing " + first);
      }
      String quoted = text.substring(at + 1, end);
      at = end + 1;
      skipSpace();
      return new Condition.Literal(new TypedValue(quoted, ValueType.TEXT));
    }
    Optional<String> number = take(NUMBER);
    if (number.isPresent()) {
      return new Condition.Literal(new TypedValue(number.get(), ValueType.NUMBER));
    }
    int before = at;
    Optional<Condition> name =
        (expressions ? expression() : take(NAME).flatMap(Expression::plain))
            .map(Condition.Reference::new);
    if (name.isPresent()) {
      return name.get();
    }
    at = before;
    Optional<String> word = take(WORD);
    if (word.equals(Optional.of("true")) || word.equals(Optional.of("false"))) {
      return new Condition.Literal(new TypedValue(word.get(), ValueType.BOOLEAN));
    }
    at = before;
    throw unexpected("params.NAME, vars.NAME, tasks.NAME.VALUE, a number, or a quoted string");
  }

  private Optional<Expression> expression() {
    return take(Expression.BRACES)
        .map(braces -> braces.substring(2, braces.length() - 1))
        .or(() -> take(PATH))
        .flatMap(Expression::parse);
  }

  private boolean take(Operator operator) {
    return take(operator.sign);
  }

  private boolean take(String sign) {
    skipSpace();
    if (!text.startsWith(sign, at)) {
      return false;
    }
    at += sign.length();
    skipSpace();
    return true;
  }

  private Optional<String> take(Pattern pattern) {
    Matcher found = pattern.matcher(text).region(at, text.length());
    if (!found.lookingAt()) {
      return Optional.empty();
    }
    at = found.end();
    skipSpace();
    return Optional.of(found.group());
  }

  private void skipSpace() {
    Matcher space = SPACE.matcher(text).region(at, text.length());
    at = space.lookingAt() ? space.end() : at;
  }

  private ExpressionException unexpected(String wanted) {
    String found = at < text.length() ? Quoting.quote(text.substring(at)) : "the end";
    return new ExpressionException("expected " + wanted + ", but found " + found);
  }
}
