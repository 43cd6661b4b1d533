package dev.signalbox.ml.run;

import dev.signalbox.copy.file.CsvWriter;
import dev.signalbox.ml.table.Tables;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedStatement;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;

final class CsvExport {
  private CsvExport() {}

  /** Returns the number of rows. Fails first if an INTO table cannot be written. */
  static long write(ExtendedStatement.Run statement, Path file, ExtendedSql.Context context)
      throws SQLException, IOException {
    Tables tables = new Tables(context);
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
}
