package dev.signalbox.core.expression;

import dev.signalbox.core.text.JsonArray;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A parameter, output or item. A string is its plain text, and any other value is its JSON. */
public record TypedValue(String text, ValueType type) {
  public static Optional<TypedValue> find(Map<String, String> values, String name) {
    return Optional.ofNullable(values.get(name))
        .map(text -> new TypedValue(text, ValueType.of(values, name)));
  }

  /** The text must be valid JSON. */
  public static TypedValue ofJson(String json) {
    String text = json.strip();
    return text.startsWith("\"")
        ? new TypedValue(JsonArray.items("[" + text + "]").orElseThrow().getFirst(), ValueType.TEXT)
        : new TypedValue(text, Operand.isNumber(text) ? ValueType.NUMBER : ValueType.JSON);
  }

  /** The same value, typed if it has no type and is a JSON array or object. */
  public TypedValue structured() {
    return type == ValueType.UNKNOWN && JsonArray.fields(text).isPresent() ? ofJson(text) : this;
  }

  /** Sets the value, and its hidden type. */
  public void putInto(Map<String, String> values, String name) {
    values.put(name, text);
    values.remove(ValueType.key(name));
    if (type != ValueType.UNKNOWN) {
      values.put(ValueType.key(name), type.name());
    }
  }

  /** A value without a type is a string unless it is a JSON number, boolean, array or object. */
  public String json() {
    return switch (type) {
      case TEXT -> JsonArray.quoted(text);
      case LIST -> JsonArray.of(List.of(text.split(",", -1)));
      case UNKNOWN, NUMBER, BOOLEAN, JSON ->
          JsonArray.isJson(text) && !text.strip().startsWith("\"")
              ? text.strip()
              : JsonArray.quoted(text);
    };
  }

  public boolean isNullOrEmpty() {
    return text.isEmpty() || isNull();
  }

  boolean isNull() {
    return type == ValueType.JSON && text.equals("null");
  }

  /** A field of an object, or the item of a list at an index from 0. */
  Optional<TypedValue> field(String name) {
    return JsonArray.fields(json()).map(fields -> fields.get(name)).map(TypedValue::ofJson);
  }
}
