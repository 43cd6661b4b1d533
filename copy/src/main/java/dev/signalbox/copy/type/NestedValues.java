package dev.signalbox.copy.type;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.type.SourceColumn.Origin;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import java.util.List;
import java.util.StringJoiner;

/** Writes lists, structs and maps as the text that PostgreSQL or DuckDB casts to their type. */
final class NestedValues {
  private NestedValues() {}

  static String literal(Value value, TargetType to) {
    Unfit.unless(
        to.product == Product.POSTGRES || to.product == Product.DUCKDB,
        "cannot be written to a nested column of this database");
    TypeId id = to.type.id();
    Unfit.unless(id == TypeId.LIST || !(value instanceof Value.Array), "has another structure");
    List<Value> items =
        value instanceof Value.Array array
            ? array.values()
            : NestedJson.items(Texts.of(value), to.type);
    StringJoiner text =
        (id == TypeId.LIST && to.product == Product.DUCKDB)
            ? new StringJoiner(",", "[", "]")
            : new StringJoiner(",", "{", "}");
    for (int i = 0; i < items.size(); i += id == TypeId.MAP ? 2 : 1) {
      Value item = items.get(i);
      // A PostgreSQL array type allows any dimensions, so an inner list has the array's type.
      boolean dimension = to.product == Product.POSTGRES && item instanceof Value.Array;
      text.add(
          switch (id) {
            case STRUCT ->
                quoted(to.type.fields().get(i).name()) + ":" + element(item, to.parts.get(i));
            case MAP ->
                element(item, to.parts.getFirst())
                    + "="
                    + element(items.get(i + 1), to.parts.getLast());
            default -> element(item, dimension ? to : to.parts.getFirst());
          });
    }
    return text.toString();
  }

  private static String element(Value value, TargetType to) {
    Object cell = ConversionTable.convert(value, Origin.ORDINARY, to);
    if (cell == null) {
      return "NULL";
    }
    String text = Cells.text(cell, to.product);
    return to.kind == TargetKind.NESTED ? text : quoted(text);
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
