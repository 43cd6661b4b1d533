package dev.signalbox.ml.run;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.ml.table.TypedRows;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.Extension;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Base64;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the selected rows as CSV. Text is always quoted, and NULL is an empty field. */
public final class CsvExport {
  private CsvExport() {}

  /** Returns the number of rows. Fails first if an INTO table cannot be written. */
  static long write(ExtendedStatement.Run statement, Path file, Extension.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
    for (Name table : statement.tables()) {
      tables.check(table);
    }
    long[] count = {0};
    try (Writer out = Files.newBufferedWriter(file)) {
      tables
          .session()
          .query(
              statement.select(),
              rows -> {
                line(out, rows.columns().stream().map(column -> header(column.name())));
                for (; rows.next(); count[0]++) {
                  tables.session().checkCancelled();
                  line(out, rows.values().stream().map(CsvExport::field));
                }
                return count[0];
              });
    }
    return count[0];
  }

  /** The same for rows that have been read. */
  public static void write(TypedRows rows, Path file) throws SQLException, IOException {
    try (Writer out = Files.newBufferedWriter(file)) {
      line(out, rows.columns().stream().map(column -> header(column.name())));
      rows.forEach(row -> line(out, row.stream().map(CsvExport::field)));
    }
  }

  private static void line(Writer out, Stream<String> fields) throws IOException {
    out.write(fields.collect(Collectors.joining(",", "", "\n")));
  }

  private static String header(String name) {
    return name.matches("\\w+") ? name : quoted(name);
  }

  private static String field(Value value) {
    return switch (value) {
      case Value.Null _ -> "";
      case Value.Bool truth -> Boolean.toString(truth.value());
      case Value.Int number -> Long.toString(number.value());
      case Value.Real number -> Double.toString(number.value());
      case Value.Text text when text.kind() == Value.Kind.DECIMAL -> text.value();
      case Value.Text text -> quoted(text.value());
      case Value.Bytes bytes -> quoted(Base64.getEncoder().encodeToString(bytes.value()));
      case Value.Array array -> quoted(json(array).toString());
    };
  }

  private static ArrayNode json(Value.Array array) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    for (Value value : array.values()) {
      switch (value) {
        case Value.Null _ -> json.addNull();
        case Value.Bool truth -> json.add(truth.value());
        case Value.Int number -> json.add(number.value());
        case Value.Real number -> json.add(number.value());
        case Value.Text text
            when text.kind() == Value.Kind.DECIMAL && !text.value().matches("NaN|-?Infinity") ->
            json.add(new BigDecimal(text.value()));
        case Value.Text text -> json.add(text.value());
        case Value.Bytes bytes -> json.add(bytes.value());
        case Value.Array inner -> json.add(json(inner));
      }
    }
    return json;
  }

  private static String quoted(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }
}
