package dev.signalbox.core.value;

import dev.signalbox.core.text.JsonArray;
import java.util.List;
import java.util.Optional;

/** A parameter, task output or loop item. {@code text} is plain for a string, and else JSON. */
public record TypedValue(String text, ValueType type) {
  public static TypedValue untyped(String text) {
    return new TypedValue(text, ValueType.UNKNOWN);
  }

  /** The text must be valid JSON. */
  public static TypedValue ofJson(String json) {
    String text = json.strip();
    return text.startsWith("\"")
        ? new TypedValue(JsonArray.items("[" + text + "]").orElseThrow().getFirst(), ValueType.TEXT)
        : new TypedValue(text, Numbers.isNumber(text) ? ValueType.NUMBER : ValueType.JSON);
  }

  /** Gives an untyped JSON array or object the type JSON. Other values are unchanged. */
  public TypedValue structured() {
    return type == ValueType.UNKNOWN && isStructure() ? ofJson(text) : this;
  }

  public boolean isStructure() {
    return JsonArray.fields(text).isPresent();
  }

  /** The value as JSON. Untyped text is quoted, unless it is a number, boolean, array or object. */
  public String json() {
    return switch (type) {
      case TEXT, TIME_OF_DAY, DURATION, RUN_TIME -> JsonArray.quoted(text);
      case PARAMETER_TEXT -> isStructure() ? text.strip() : JsonArray.quoted(text);
      case NULL -> "null";
      case LIST -> JsonArray.of(List.of(text.split(",", -1)));
      case UNKNOWN, NUMBER, BOOLEAN, JSON ->
          JsonArray.isJson(text) && !text.strip().startsWith("\"")
              ? text.strip()
              : JsonArray.quoted(text);
    };
  }

  /** Like {@link #json}, but a number or boolean is never a string: 007 is 7, and empty is null. */
  public String exactJson() {
    if (type != ValueType.NUMBER && type != ValueType.BOOLEAN) {
      return json();
    }
    return text.isEmpty()
        ? "null"
        : new TypedValue(text.replaceFirst("^(-?)0+(?=[0-9])", "$1"), type).json();
  }

  /** Whether this is a string, such as "12", whose text alone would read as another JSON value. */
  public boolean isTextLikeJson() {
    return type == ValueType.TEXT && JsonArray.isJson(text);
  }

  public boolean isNullOrEmpty() {
    return text.isEmpty() || isNull();
  }

  public boolean isNull() {
    return type == ValueType.JSON && text.equals("null");
  }

  /** A field of an object, or the item of a list at an index from 0. */
  public Optional<TypedValue> field(String name) {
    return JsonArray.fields(json()).map(fields -> fields.get(name)).map(TypedValue::ofJson);
  }
}
