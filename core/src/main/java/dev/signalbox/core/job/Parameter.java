package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.codec.TaggedFields;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.text.Spans;
import dev.signalbox.core.value.ValueType;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The declaration of a job parameter, apart from its default. Without a default, it is required.
 * Empty {@code choices} allow any value.
 */
public record Parameter(
    String name, Type type, List<String> choices, String help, Constraints constraints) {
  public static final int CHOICES_MAX = 100;
  public static final int HELP_BYTES_MAX = 1_024;
  private static final TaggedFields.Schema FIELDS = new TaggedFields.Schema();
  private static final TaggedFields.Field CONSTRAINTS = FIELDS.field(1, Feature.EXPRESSIONS);

  /** All values are strings. The type determines which strings are valid. */
  public enum Type {
    TEXT("a text"),
    INTEGER("a whole number"),
    NUMBER("a number such as 2.5"),
    BOOLEAN("true or false"),
    DATE("a date such as 2026-01-31"),
    LIST("a JSON array such as [\"a\", \"b\"]"),
    OBJECT("a JSON object such as {\"a\": 1}"),
    TIME("a time of day such as 09:30"),
    DATETIME("a time such as 2026-01-31T09:30:00Z"),
    DURATION("a duration such as 1h30m");

    private final String form;

    Type(String form) {
      this.form = form;
    }

    /** Describes the valid values, with an example. */
    public String form() {
      return form;
    }

    /** The spelling in job files. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** The type that its values have in references. */
    public ValueType valueType() {
      return switch (this) {
        case TEXT -> ValueType.PARAMETER_TEXT;
        case DATE, DATETIME -> ValueType.TEXT;
        case TIME -> ValueType.TIME_OF_DAY;
        case DURATION -> ValueType.DURATION;
        case INTEGER, NUMBER -> ValueType.NUMBER;
        case BOOLEAN -> ValueType.BOOLEAN;
        case LIST, OBJECT -> ValueType.JSON;
      };
    }

    /** Like {@link #valueType}, but merges all text types, as feature levels below 5 require. */
    public ValueType basicValueType() {
      return valueType().isText() ? ValueType.TEXT : valueType();
    }

    public boolean isJson() {
      return this == LIST || this == OBJECT;
    }

    /** Parses a time or duration into milliseconds. Empty if the value is invalid. */
    OptionalLong millis(String value) {
      if (this == DURATION) {
        return Spans.parse(value);
      }
      try {
        return OptionalLong.of(
            this == TIME
                ? LocalTime.parse(value).toNanoOfDay() / 1_000_000
                : OffsetDateTime.parse(value).toInstant().toEpochMilli());
      } catch (DateTimeException | ArithmeticException e) {
        return OptionalLong.empty();
      }
    }

    private boolean fits(String value) {
      return switch (this) {
        case TEXT -> true;
        case INTEGER -> value.matches("-?[0-9]{1,18}");
        case NUMBER -> value.matches("-?[0-9]{1,300}(\\.[0-9]{1,300})?");
        case BOOLEAN -> value.equals("true") || value.equals("false");
        case DATE -> isDate(value);
        case TIME, DATETIME, DURATION -> millis(value).isPresent();
        case LIST -> JsonArray.items(value).isPresent();
        case OBJECT -> value.strip().startsWith("{") && JsonArray.isJson(value);
      };
    }

    private static boolean isDate(String value) {
      try {
        return value.length() == 10 && LocalDate.parse(value).getYear() >= 0;
      } catch (DateTimeException e) {
        return false;
      }
    }
  }

  public Parameter {
    choices = Bounds.copy(choices);
  }

  public Parameter(String name, Type type, List<String> choices, String help) {
    this(name, type, choices, help, Constraints.NONE);
  }

  /** Describes the expected form if the value is invalid. Empty if it is valid. */
  public Optional<String> problem(String value) {
    if (constraints.nullable() && value.equals(type.isJson() ? "null" : "")) {
      return Optional.empty();
    }
    List<String> items =
        type == Type.LIST ? JsonArray.items(value).orElse(List.of()) : List.of(value);
    String each = type == Type.LIST ? "a list whose items are each " : "";
    if (!choices.isEmpty() && !items.stream().allMatch(this::isChoice)) {
      return Optional.of(each + "one of " + String.join(", ", choices));
    }
    if (!type.fits(value)) {
      return Optional.of(type.form);
    }
    if (!items.stream().allMatch(constraints.items()::fits)) {
      return Optional.of(each + constraints.items().form);
    }
    return items.stream().allMatch(constraints::matches)
        ? constraints.rangeProblem(type, value)
        : Optional.of(each + "a match for " + constraints.pattern());
  }

  /** JSON values are compared regardless of field order and whitespace. */
  private boolean isChoice(String value) {
    return type.isJson()
        ? choices.stream().map(JsonArray::canonical).anyMatch(JsonArray.canonical(value)::equals)
        : choices.contains(value);
  }

  void write(ByteWriter out) {
    if (type.compareTo(Type.DATE) > 0 || !constraints.equals(Constraints.NONE)) {
      new TaggedFields().put(CONSTRAINTS, constraints::write).write(out);
    }
    out.string(name).u8(type.ordinal()).strings(choices, choices.size()).string(help);
  }

  static List<Parameter> read(ByteReader in, int count) {
    List<Parameter> parameters = new ArrayList<>();
    while (parameters.size() < count) {
      Constraints constraints =
          TaggedFields.read(in, FIELDS)
              .get(CONSTRAINTS)
              .map(Constraints::read)
              .orElse(Constraints.NONE);
      parameters.add(
          new Parameter(
              in.string(), in.oneOf(Type.values()), in.strings(), in.string(), constraints));
    }
    return parameters;
  }
}
