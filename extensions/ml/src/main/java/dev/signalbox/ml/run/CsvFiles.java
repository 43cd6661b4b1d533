package dev.signalbox.ml.run;

import dev.signalbox.copy.file.CsvWriter;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.child.TableFiles;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

/** The entry point of this package, which the SQL process loads by name. */
public final class CsvFiles implements TableFiles {
  @Override
  public long exportRows(ExtendedStatement.Run statement, Path file, ExtendedSql.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
    // Fails before the query runs if an INTO table cannot be written.
    for (Name table : statement.tables()) {
      tables.check(table);
    }
    long[] count = {0};
    tables
        .session()
        .query(
            statement.select(),
            rows -> {
              List<String> names = rows.columns().stream().map(Column::name).toList();
              try (CsvWriter csv = new CsvWriter(file, names)) {
                for (; rows.next(); count[0]++) {
                  tables.session().checkCancelled();
                  csv.add(rows.values());
                }
              }
              return count[0];
            });
    return count[0];
  }

  @Override
  public long importTables(
      ExtendedStatement.Run statement, List<Path> files, ExtendedSql.Context context)
      throws SQLException, IOException {
    return CsvImport.load(statement, files, context);
  }
}
