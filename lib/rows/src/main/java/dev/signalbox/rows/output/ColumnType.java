package dev.signalbox.rows.output;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The logical type of a column, which means the same for every database. Its text form is part of
 * the API and of stored results.
 *
 * @param precision the precision of a decimal; 0 if its values may have any number of digits
 * @param fields the element of a list, the key and value of a map, or the fields of a struct
 */
public record ColumnType(TypeId id, int precision, int scale, List<Field> fields) {
  /** Only the fields of a struct can have names. */
  public record Field(String name, ColumnType type) {}

  public ColumnType {
    fields = List.copyOf(fields);
  }

  public static ColumnType of(TypeId id) {
    return new ColumnType(id, 0, 0, List.of());
  }

  /** The type is unconstrained if the scale is not between 0 and the precision. */
  public static ColumnType decimal(int precision, int scale) {
    return (scale >= 0 && scale <= precision)
        ? new ColumnType(TypeId.DECIMAL, precision, scale, List.of())
        : of(TypeId.DECIMAL);
  }

  public static ColumnType list(ColumnType element) {
    return new ColumnType(TypeId.LIST, 0, 0, List.of(new Field("", element)));
  }

  public static ColumnType map(ColumnType key, ColumnType value) {
    return new ColumnType(TypeId.MAP, 0, 0, List.of(new Field("", key), new Field("", value)));
  }

  public static ColumnType struct(List<Field> fields) {
    return new ColumnType(TypeId.STRUCT, 0, 0, fields);
  }

  /** Parses a type's text form, or a type name of DuckDB, PostgreSQL or MySQL. Never fails. */
  public static ColumnType parse(String name) {
    return TypeNames.parse(name, 0);
  }

  /** The element of a list, or the value of a map. */
  public ColumnType element() {
    return fields.getLast().type();
  }

  @Override
  public String toString() {
    return switch (id) {
      case DECIMAL -> precision == 0 ? "DECIMAL" : "DECIMAL(" + precision + "," + scale + ")";
      case LIST -> element() + "[]";
      case STRUCT, MAP ->
          fields.stream().map(ColumnType::text).collect(Collectors.joining(", ", id + "(", ")"));
      default -> id.name();
    };
  }

  private static String text(Field field) {
    return (field.name().isEmpty() ? "" : '"' + field.name().replace("\"", "\"\"") + "\" ")
        + field.type();
  }
}
