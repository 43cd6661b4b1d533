package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.text.BoundedRegex;
import dev.signalbox.core.text.JsonArray;
import java.math.BigDecimal;
import java.util.Optional;

/**
 * Limits on a parameter's values. An empty string means no limit.
 *
 * @param min the minimum number or date; for other types, the minimum length
 * @param max the maximum value or length
 * @param pattern a {@link BoundedRegex} for the value, or for each item of a list
 * @param items the type of each item of a list
 * @param nullable the value may also be empty, or null for a list or an object
 */
public record Constraints(
    String min, String max, String pattern, Parameter.Type items, boolean nullable) {
  public static final Constraints NONE = new Constraints("", "", "", Parameter.Type.TEXT, false);

  boolean matches(String value) {
    return pattern.isEmpty() || BoundedRegex.matches(pattern, value);
  }

  /** Describes the allowed range if the value, already of the right type, is outside it. */
  Optional<String> rangeProblem(Parameter.Type type, String value) {
    String form =
        switch (type) {
          case TEXT -> "a text of %s characters";
          case LIST -> "a list of %s items";
          case OBJECT -> "an object with %s fields";
          case INTEGER, NUMBER, BOOLEAN, DATE, TIME, DATETIME, DURATION -> "%s";
        };
    if (!min.isEmpty() && compare(type, value, min) < 0) {
      return Optional.of(form.formatted("at least " + min));
    }
    return !max.isEmpty() && compare(type, value, max) > 0
        ? Optional.of(form.formatted("at most " + max))
        : Optional.empty();
  }

  private static int compare(Parameter.Type type, String value, String limit) {
    return switch (type) {
      case TEXT -> Long.compare(value.codePoints().count(), Long.parseLong(limit));
      case LIST, OBJECT ->
          Long.compare(JsonArray.fields(value).orElseThrow().size(), Long.parseLong(limit));
      case INTEGER, NUMBER -> new BigDecimal(value).compareTo(new BigDecimal(limit));
      case TIME, DATETIME, DURATION ->
          Long.compare(type.millis(value).orElseThrow(), type.millis(limit).orElseThrow());
      case BOOLEAN, DATE -> value.compareTo(limit);
    };
  }

  void write(ByteWriter out) {
    out.string(min).string(max).string(pattern).u8(items.ordinal()).bool(nullable);
  }

  static Constraints read(ByteReader in) {
    return new Constraints(
        in.string(), in.string(), in.string(), in.oneOf(Parameter.Type.values()), in.bool());
  }
}
