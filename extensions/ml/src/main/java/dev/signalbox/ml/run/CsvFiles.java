package dev.signalbox.ml.run;

import dev.signalbox.sql.child.ExtendedSql;
import dev.signalbox.sql.child.TableFiles;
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
    return CsvExport.write(statement, file, context);
  }

  @Override
  public long importTables(
      ExtendedStatement.Run statement, List<Path> files, ExtendedSql.Context context)
      throws SQLException, IOException {
    return CsvImport.load(statement, files, context);
  }
}
