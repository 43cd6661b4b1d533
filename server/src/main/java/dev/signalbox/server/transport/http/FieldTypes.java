package dev.signalbox.server.transport.http;

import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.signalbox.core.text.Quoting;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Checks that each JSON value has the type of its protobuf field. The protobuf parser would coerce
 * instead: a number to a string, or a one-element array to its element. Unknown fields are left to
 * that parser.
 */
final class FieldTypes {
  /** The JSON types. Null is allowed for every field. */
  private enum Type {
    TEXT("text"),
    NUMBER("a number"),
    TRUTH("true or false"),
    OBJECT("an object"),
    ARRAY("an array");

    final String words;

    Type(String words) {
      this.words = words;
    }
  }

  /**
   * The field that a JSON value belongs to.
   *
   * @param name the value's key in the document, or the key of its enclosing array
   * @param field empty if the field is unknown
   * @param whole whether the value is an entire repeated field or map, not one element
   */
  private record Slot(String name, Optional<FieldDescriptor> field, boolean whole) {}

  /**
   * An enclosing JSON object or array. {@code message} is set for a message, {@code values} for a
   * map or repeated field, and neither if the type is unknown.
   */
  private record Level(
      String name, Optional<Descriptor> message, Optional<FieldDescriptor> values) {}

  private final Deque<Level> open = new ArrayDeque<>();
  private String name = "";

  /** The document's first token must already have been consumed. */
  FieldTypes(Descriptor message) {
    open.push(new Level("", Optional.of(message), Optional.empty()));
  }

  /** Consumes a token, with its text if it is a field name. Returns the type error, if any. */
  Optional<String> take(JsonToken token, String text) {
    switch (token) {
      case FIELD_NAME -> name = text;
      case END_OBJECT, END_ARRAY -> {
        open.pop();
        // Restore the enclosing array's name for its next element.
        name = open.isEmpty() ? "" : open.element().name();
      }
      default -> {
        Slot slot = slot(open.element());
        if (token.isStructStart()) {
          open.push(slot.field().map(of -> inside(slot, of, token)).orElse(unknown()));
        }
        return slot.field().flatMap(of -> problem(slot, of, token));
      }
    }
    return Optional.empty();
  }

  private Slot slot(Level level) {
    return level.message().isPresent()
        ? new Slot(name, level.message().flatMap(message -> field(message, name)), true)
        : new Slot(name, level.values(), false);
  }

  private static Optional<FieldDescriptor> field(Descriptor message, String name) {
    return message.getFields().stream()
        .filter(field -> field.getJsonName().equals(name) || field.getName().equals(name))
        .findFirst();
  }

  private Level inside(Slot slot, FieldDescriptor field, JsonToken token) {
    boolean object = token == JsonToken.START_OBJECT;
    if (object != (type(slot, field) == Type.OBJECT)) {
      return unknown();
    }
    if (!object) {
      return new Level(slot.name(), Optional.empty(), Optional.of(field));
    }
    return slot.whole() && field.isMapField()
        ? new Level(
            slot.name(),
            Optional.empty(),
            Optional.of(field.getMessageType().findFieldByName("value")))
        : new Level(slot.name(), Optional.of(field.getMessageType()), Optional.empty());
  }

  private Level unknown() {
    return new Level(name, Optional.empty(), Optional.empty());
  }

  private static Optional<String> problem(Slot slot, FieldDescriptor field, JsonToken token) {
    Type wanted = type(slot, field);
    boolean fits =
        switch (token) {
          case VALUE_NULL -> true;
          case START_ARRAY -> wanted == Type.ARRAY;
          case START_OBJECT -> wanted == Type.OBJECT;
          // JSON strings also represent 64-bit numbers and enum values.
          case VALUE_STRING -> wanted == Type.TEXT || wanted == Type.NUMBER;
          case VALUE_TRUE, VALUE_FALSE -> wanted == Type.TRUTH;
          default -> wanted == Type.NUMBER;
        };
    String of = Quoting.quote(slot.name());
    return fits
        ? Optional.empty()
        : Optional.of(of + " takes " + wanted.words + ", not " + words(token));
  }

  private static Type type(Slot slot, FieldDescriptor field) {
    if (slot.whole() && field.isRepeated()) {
      return field.isMapField() ? Type.OBJECT : Type.ARRAY;
    }
    return switch (field.getJavaType()) {
      case BOOLEAN -> Type.TRUTH;
      case INT, LONG, FLOAT, DOUBLE, ENUM -> Type.NUMBER;
      case STRING, BYTE_STRING -> Type.TEXT;
      // Durations and times are text.
      case MESSAGE ->
          field.getMessageType().getFullName().startsWith("google.protobuf.")
              ? Type.TEXT
              : Type.OBJECT;
    };
  }

  private static String words(JsonToken token) {
    return switch (token) {
      case START_ARRAY -> Type.ARRAY.words;
      case START_OBJECT -> Type.OBJECT.words;
      case VALUE_STRING -> Type.TEXT.words;
      case VALUE_TRUE -> "true";
      case VALUE_FALSE -> "false";
      default -> Type.NUMBER.words;
    };
  }
}
