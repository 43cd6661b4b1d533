package dev.signalbox.ml.run;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.ml.table.RowWriter;
import dev.signalbox.ml.table.TableColumn;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.column.ValueText;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.tabular.TableFileException;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replaces a table with a CSV file, which it reads twice: for the types, and for the rows. */
final class CsvImport {
  /** Skips no lines, because TO RUN requires the header to be the first line. */
  private static final FileFormat FORMAT = FileFormat.NONE.withSkip(0);

  private CsvImport() {}

  /** Replaces all INTO tables in one transaction, and returns their number of rows. */
  static long load(ExtendedStatement.Run statement, List<Path> files, ExtendedSql.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
    long count = 0;
    // A failure ends the SQL program, whose connection then rolls back.
    context.database().control("begin");
    for (int i = 0; i < files.size(); i++) {
      Name table = statement.tables().get(i);
      try {
        FileRows rows = new FileRows(files.get(i), FileKind.CSV, FORMAT, context.cancellation());
        rows.complete();
        List<TableColumn> columns =
            rows.columns(Product.OTHER, false).stream()
                .map(column -> new TableColumn(column.name(), type(column)))
                .toList();
        count += tables.replace(table, columns, out -> write(rows, columns, out));
      } catch (TableFileException e) {
        throw new ExtendedException(
            ErrorCode.TO_RUN_INVALID_CSV,
            "the image's CSV file for \"%s\": %s. No table was changed."
                .formatted(table.text(), e.getMessage()),
            table.offset());
      }
    }
    context.database().control("commit");
    return count;
  }

  /** Ambiguous values, and integers that are too wide, stay text. */
  private static TableColumn.Type type(SourceColumn column) {
    ColumnType type = column.type();
    return switch (column.doubt().isEmpty() ? type.id() : TypeId.VARCHAR) {
      case BOOLEAN -> TableColumn.Type.BOOLEAN;
      case BIGINT -> TableColumn.Type.BIGINT;
      case DOUBLE -> TableColumn.Type.DOUBLE;
      case DECIMAL -> type.scale() == 0 ? TableColumn.Type.TEXT : TableColumn.Type.DOUBLE;
      default -> TableColumn.Type.TEXT;
    };
  }

  private static void write(FileRows rows, List<TableColumn> columns, RowWriter out)
      throws SQLException, IOException {
    rows.read(
        columns.stream().map(column -> column.asResult().logicalType().id()).toList(),
        false,
        row -> {
          @Nullable Object[] values = new Object[row.size()];
          for (int i = 0; i < values.length; i++) {
            values[i] = row.get(i) instanceof Value.Null ? null : value(row.get(i), columns.get(i));
          }
          out.add(values);
        });
  }

  private static Object value(Value value, TableColumn column) {
    String text = ValueText.of(value);
    return switch (column.type()) {
      case BOOLEAN -> Boolean.valueOf(text);
      case BIGINT -> Long.valueOf(text);
      case DOUBLE -> Double.valueOf(text);
      case KEY, TEXT -> text;
    };
  }
}
