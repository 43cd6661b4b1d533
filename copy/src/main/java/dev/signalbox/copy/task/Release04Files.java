package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.tabular.Release04Csv;
import dev.signalbox.tabular.TableFileException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Loads CSV files for the jobs that were, or may have been, written for release 0.4. */
final class Release04Files {
  private Release04Files() {}

  /** Whether release 0.4 could run this load: its only text format was CSV without options. */
  static boolean covers(CopyOrder order) {
    return order.rules().mayBeOld()
        && order.format().equals(FileFormat.NONE)
        && order.spec().load().toLowerCase(Locale.ROOT).endsWith(".csv");
  }

  static TypedRows read(Path file, TypedRows rows, Cancellation cancellation)
      throws IOException, SQLException {
    try (Release04Csv csv = new Release04Csv(file)) {
      rows.begin(csv.header().stream().map(name -> new Column(name, "ANY")).toList());
      for (Release04Csv.Row row = csv.next(); row != null; row = csv.next()) {
        if (cancellation.cancelled()) {
          throw new SQLException("cancelled", "57014");
        }
        rows.add(row.texts(), row.values());
      }
    } catch (CharacterCodingException e) {
      throw CopyErrors.invalid("the file is not UTF-8 text. Set \"encoding\" in \"load\"");
    }
    return rows;
  }

  /** Reads the file as release 0.4 did, or returns empty if that release would reject it. */
  static Optional<TypedRows> tryRead(Path file, TypedRows rows, Cancellation cancellation)
      throws IOException, SQLException {
    try {
      return Optional.of(read(file, rows, cancellation));
    } catch (TableFileException | ExtendedException e) {
      return Optional.empty();
    }
  }

  /** Whether the error comes from reading the file rather than from writing to the target. */
  static boolean isAboutFile(RuntimeException error, @Nullable RowSource rows) {
    return error instanceof TableFileException
        || (rows != null
            && rows.columns(Product.OTHER, false).stream()
                .anyMatch(column -> !column.doubt().isEmpty()));
  }

  /**
   * Warns about column types that differ from release 0.4. Numeric types hold the same values, so a
   * change between them is reported only for a new table.
   */
  static void warnOfTypes(Session target, List<SourceColumn> now, TypedRows old, boolean created) {
    for (Column before : old.columns()) {
      TypeId was = before.logicalType().id();
      now.stream()
          .filter(column -> column.name().equals(before.name()) && column.type().id() != was)
          .filter(
              column -> created || was == TypeId.VARCHAR || column.type().id() == TypeId.VARCHAR)
          .forEach(
              column ->
                  target.warnOfRules(
                      "column %s is %s, and was %s in release 0.4. To get that type back, you must also drop the table"
                          .formatted(
                              Quoting.quote(column.name()), column.type(), before.logical())));
    }
  }
}
