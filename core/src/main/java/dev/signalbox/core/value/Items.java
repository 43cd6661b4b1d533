package dev.signalbox.core.value;

import dev.signalbox.core.text.JsonArray;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Splits a parameter or a task output into the items of a {@code for-each}. */
public final class Items {
  private Items() {}

  /** A value is not a valid list. The message continues the phrase "the value …". */
  public static final class InvalidListException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidListException(String message) {
      super(message);
    }
  }

  public static List<String> of(String value, ValueType type) throws InvalidListException {
    if (ResultFiles.isPath(value)) {
      throw new InvalidListException("is a table, or a list that is too long for an output");
    }
    if (type.isText() && type != ValueType.PARAMETER_TEXT) {
      return value.isEmpty() ? List.of() : List.of(value);
    }
    if (type == ValueType.LIST) {
      return withoutEmpty(List.of(value.split(",", -1)));
    }
    if (new TypedValue(value, type).isNull()) {
      throw new InvalidListException("is null; give it a default, such as :-[]");
    }
    // Wrap a single JSON object in an array, so that it becomes one item.
    Optional<List<String>> array =
        JsonArray.items(value.strip().startsWith("{") ? "[" + value + "]" : value);
    if (array.isPresent()) {
      return withoutEmpty(array.get());
    }
    if (value.strip().matches("(?s)\\[\\s*[\"'{].*")) {
      throw new InvalidListException(
          "is not a valid JSON array; write one such as [\"a\", \"b\"], or a,b");
    }
    return commaSeparated(value);
  }

  /** Makes a JSON array of one text, and gives an untyped array its type. */
  public static TypedValue typed(TypedValue value) {
    if (value.type() == ValueType.TEXT
        && !value.text().isEmpty()
        && !ResultFiles.isPath(value.text())) {
      return TypedValue.ofJson(JsonArray.of(List.of(value.text())));
    }
    return value.structured();
  }

  /** Like {@link #of}, but refuses to guess whether the commas of a text separate items. */
  public static List<String> exact(TypedValue value) throws InvalidListException {
    if (value.text().contains(",") && !value.isStructure() && value.type() != ValueType.LIST) {
      throw new InvalidListException(
          "is text with commas, not a list; write a JSON array, such as [\"a\", \"b\"]");
    }
    return of(value.text(), value.type());
  }

  public static List<String> commaSeparated(String value) {
    return Arrays.stream(value.split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }

  /** Dropping an empty item would hide a mistake; running it would make "a/${each}" mean "a/". */
  private static List<String> withoutEmpty(List<String> items) throws InvalidListException {
    int empty = items.indexOf("");
    if (empty >= 0) {
      throw new InvalidListException(
          "has an empty or null item at position " + (empty + 1) + "; filter it out or replace it");
    }
    return items;
  }
}
