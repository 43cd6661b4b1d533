package dev.signalbox.core.expression;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A reference in SQL, such as {@code each | identifier}.
 *
 * @param expression the text of the {@link Expression}, without the filter {@code identifier}
 * @param identifier whether the value names a table, a column or another object
 */
public record SqlReference(String expression, boolean identifier) {
  private static final Pattern IDENTIFIER = Pattern.compile("\\| *identifier *$");

  /** Parses the text between the braces. */
  public static Optional<SqlReference> parse(String text) {
    Matcher filter = IDENTIFIER.matcher(text);
    boolean identifier = filter.find();
    String expression = (identifier ? text.substring(0, filter.start()) : text).stripTrailing();
    return Expression.parse(expression).map(_ -> new SqlReference(expression, identifier));
  }

  public Expression parsed() {
    return Expression.parse(expression).orElseThrow();
  }
}
