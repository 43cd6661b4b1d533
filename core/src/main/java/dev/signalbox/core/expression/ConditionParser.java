package dev.signalbox.core.expression;

import dev.signalbox.core.expression.Condition.ConditionException;
import dev.signalbox.core.text.Quoting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the text of a {@link Condition}: comparisons, joined by {@code && || !} and brackets. */
final class ConditionParser {
  /** Brackets and {@code !} within each other. */
  private static final int DEPTH_MAX = 50;

  private static final Pattern SPACE = Pattern.compile("\\s*");
  private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?(?![A-Za-z0-9_.])");
  private static final Pattern NAME =
      Pattern.compile(
          "("
              + Parameters.OF_RUN
              + "|"
              + Parameters.OF_NAMESPACE
              + "|"
              + Parameters.OF_TASK
              + ")(?![A-Za-z0-9_.-])");
  private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_.-]+");

  /** What stands between two parts; longer ones first, for some begin alike. */
  enum Token {
    AND("&&"),
    OR("||"),
    EQUAL("=="),
    UNEQUAL("!="),
    AT_MOST("<="),
    AT_LEAST(">="),
    LESS("<"),
    MORE(">");

    private final String text;

    Token(String text) {
      this.text = text;
    }
  }

  private final String text;

  /** The tasks that expressions may read; null if the operands are plain references. */
  private final @Nullable List<String> sources;

  private final List<Expression> expressions = new ArrayList<>();
  private int at;
  private int depth;

  ConditionParser(String text, @Nullable List<String> sources) {
    this.text = text;
    this.sources = sources;
  }

  List<Expression> expressions() throws ConditionException {
    condition();
    return expressions;
  }

  Condition condition() throws ConditionException {
    Condition all = either();
    if (at < text.length()) {
      throw unexpected("&&, || or a comparison such as ==");
    }
    return all;
  }

  private Condition either() throws ConditionException {
    Condition left = both();
    while (take(Token.OR)) {
      left = new Condition.Pair(Token.OR, left, both());
    }
    return left;
  }

  private Condition both() throws ConditionException {
    Condition left = comparison();
    while (take(Token.AND)) {
      left = new Condition.Pair(Token.AND, left, comparison());
    }
    return left;
  }

  private Condition comparison() throws ConditionException {
    Condition left = part();
    for (Token token : Token.values()) {
      if (token != Token.AND && token != Token.OR && take(token)) {
        return new Condition.Pair(token, left, part());
      }
    }
    return left;
  }

  private Condition part() throws ConditionException {
    depth++;
    if (depth > DEPTH_MAX) {
      throw new ConditionException("nested more than " + DEPTH_MAX + " levels deep");
    }
    Condition part = take("!") ? new Condition.Not(part()) : take("(") ? bracket() : value();
    depth--;
    return part;
  }

  private Condition bracket() throws ConditionException {
    Condition inner = either();
    if (!take(")")) {
      throw unexpected("a closing parenthesis");
    }
    return inner;
  }

  private Condition value() throws ConditionException {
    skipSpace();
    char first = at < text.length() ? text.charAt(at) : 0;
    if (first == '"' || first == '\'') {
      int end = text.indexOf(first, at + 1);
      if (end < 0) {
        throw new ConditionException("a string has no closing " + first);
      }
      String quoted = text.substring(at + 1, end);
      at = end + 1;
      skipSpace();
      return new Condition.Literal(quoted, ValueType.TEXT);
    }
    Optional<String> number = take(NUMBER);
    if (number.isPresent()) {
      return new Condition.Literal(number.get(), ValueType.NUMBER);
    }
    int before = at;
    Optional<Condition> name =
        sources == null ? take(NAME).map(Condition.Reference::new) : expression(sources);
    if (name.isPresent()) {
      return name.get();
    }
    at = before;
    Optional<String> word = take(WORD);
    if (word.equals(Optional.of("true")) || word.equals(Optional.of("false"))) {
      return new Condition.Literal(word.get(), ValueType.BOOLEAN);
    }
    at = before;
    throw unexpected("params.NAME, vars.NAME, tasks.NAME.VALUE, a number, or a quoted string");
  }

  private Optional<Condition> expression(List<String> tasks) {
    Optional<Expression> found =
        take(Expression.BRACES)
            .map(braces -> braces.substring(2, braces.length() - 1))
            .or(() -> take(WORD))
            .flatMap(Expression::parse)
            .filter(each -> !each.root().equals("each"));
    found.ifPresent(expressions::add);
    return found.map(each -> new Condition.Computed(each, tasks));
  }

  private boolean take(Token token) {
    return take(token.text);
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

  private ConditionException unexpected(String wanted) {
    String found = at < text.length() ? Quoting.quote(text.substring(at)) : "the end";
    return new ConditionException("expected " + wanted + ", but found " + found);
  }
}
