package dev.signalbox.sql.extended;

import java.util.List;

/** A value, a column function or a formula. Its offset is in chars of the program's text. */
public sealed interface Expression {
  int offset();

  record Numeral(double value, int offset) implements Expression {}

  /** A quoted string, without its quotes and escapes. */
  record Text(String value, int offset) implements Expression {}

  /** An identifier, as written. It may have dots, and includes {@code True} and {@code False}. */
  record Name(String text, int offset) implements Expression {}

  /** {@code [a, b]}. */
  record ListOf(List<Expression> items, int offset) implements Expression {
    public ListOf {
      items = List.copyOf(items);
    }
  }

  /** A function call. The name is in upper case. */
  record Call(String function, List<Expression> arguments, int offset) implements Expression {
    public Call {
      arguments = List.copyOf(arguments);
    }
  }

  /** A unary operation. A negated number is a {@link Numeral} instead. */
  record Unary(String operator, Expression operand, int offset) implements Expression {}

  /** A binary operation. The offset is that of the operator. */
  record Binary(Expression left, String operator, Expression right, int offset)
      implements Expression {}
}
