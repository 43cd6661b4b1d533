package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.table.DriverTable;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Decides what a load without rows does to its table. */
record EmptyDay(Session session, LoadPolicy policy) {
  private CopySpec spec() {
    return policy.order().spec();
  }

  private TableName table() throws SQLException, IOException {
    return session.product() == Product.OTHER
        ? DriverTable.named(session, spec().table()).name()
        : TargetName.resolve(session, spec().table());
  }

  /** Empty if the table does not exist. */
  List<TargetColumn> columns() throws SQLException, IOException {
    if (session.product() == Product.OTHER) {
      return new DriverTable(session, table()).columnsIfAny();
    }
    TableName table = table();
    return new Catalog(session).columns(table).isEmpty()
        ? List.of()
        : TargetColumn.of(session, table);
  }

  /** No rows, with the table's columns. Empty if no column is known. */
  Optional<RowSource> rows() throws SQLException, IOException {
    FileFormat format = policy.order().format();
    Map<String, String> types = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    types.putAll(format.types());
    types.remove(FileFormat.OTHER_COLUMNS);
    List<String> names = TargetColumn.names(columns());
    // For JSON, which has no header, "types" can list the columns of a new table.
    if (names.isEmpty()
        && policy.order().kind().filter(FileKind::isJson).isPresent()
        && types.keySet().containsAll(spec().keys())
        && (spec().mode() != Mode.WINDOW || types.containsKey(spec().column()))) {
      names = format.types().keySet().stream().filter(types::containsKey).toList();
    }
    List<String> known = names;
    types.keySet().removeIf(name -> known.stream().noneMatch(name::equalsIgnoreCase));
    return known.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new FileRows(
                Map.of(),
                FileKind.JSON,
                FileFormat.NONE.withNames(known).withTypes(types),
                policy.order().origin(),
                session.cancellation()));
  }

  /** Whether a new table would get guessed types, which no later load may correct. */
  boolean lacksTypes(RowSource rows) throws SQLException, IOException {
    if (spec().mode() == Mode.REPLACE
        || policy.order().settings().protects()
        || session.product() == Product.OTHER
        || rows.columns(Product.OTHER, true).stream()
            .noneMatch(column -> column.type().id() == TypeId.ANY)
        || !columns().isEmpty()) {
      return false;
    }
    rows.complete();
    return rows.count() == 0;
  }

  /** The FROM and WHERE clauses for the rows that the load replaces, if it can replace any. */
  Optional<String> replacedRows() throws SQLException, IOException {
    boolean byWindow = spec().mode() == Mode.WINDOW;
    List<TargetColumn> columns =
        (byWindow || spec().mode() == Mode.REPLACE) ? columns() : List.of();
    Optional<TargetColumn> column = TargetColumn.find(columns, spec().column());
    if (columns.isEmpty() || (byWindow && column.isEmpty())) {
      return Optional.empty();
    }
    String condition =
        byWindow ? policy.window().condition(session, column.orElseThrow(), false) : "1 = 1";
    return Optional.of(" from " + session.quote(table()) + " where " + condition);
  }

  /** A blank file can also be a failed export, so it removes rows only if the job allows that. */
  void checkRemovedRows(String file, boolean allowed) throws SQLException, IOException {
    boolean byWindow = spec().mode() == Mode.WINDOW;
    Optional<String> rows = replacedRows();
    String count = rows.isEmpty() ? "0" : session.string("select count(*)" + rows.get());
    if (!count.equals("0") && !allowed) {
      throw CopyErrors.invalid(
          file
              + " is blank, and the load would remove %s rows; if that is meant, set \"allow-empty: true\" in \"load\""
                  .formatted(count));
    }
    if (!count.equals("0")) {
      session.log(
          WarningCode.LOAD_EMPTY.prefix()
              + "%s matches no file or has no content, not even a header, and replaces the rows of the %s, of which there were %s."
                  .formatted(spec().load(), byWindow ? "window" : "table", count));
    }
  }
}
