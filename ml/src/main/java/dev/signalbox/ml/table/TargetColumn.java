package dev.signalbox.ml.table;

import dev.signalbox.core.text.Quoting;
import dev.signalbox.ml.table.Session.Product;
import dev.signalbox.rows.output.ColumnType;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.sql.split.Dialect;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A column of an existing table.
 *
 * @param typeName as the database calls it
 * @param limit the characters of a text, or the digits of a fraction of a second
 */
record TargetColumn(String name, String typeName, ColumnType type, int limit) {
  static List<TargetColumn> of(Session session, TableName table) throws SQLException {
    if (session.product() == Product.SQLITE) {
      List<String> names = new Catalog(session).columns(table);
      List<String> types =
          session.strings(
              "select upper(type) from pragma_table_info(?, ?)", table.parts().reversed());
      return IntStream.range(0, names.size())
          .mapToObj(
              i ->
                  new TargetColumn(
                      names.get(i), types.get(i), affinity(types.get(i)), Integer.MAX_VALUE))
          .toList();
    }
    List<TargetColumn> columns = new ArrayList<>();
    if (DriverLiterals.supports(session.engine())) {
      try {
        session.query(
            "select * from " + session.quote(table) + " where 1 = 0",
            rows -> {
              rows.columns().forEach(column -> columns.add(named(column, session.engine())));
              return Session.skip(rows);
            });
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return columns;
    }
    try (Statement ask = session.database().connection().createStatement();
        ResultSet empty =
            ask.executeQuery("select * from " + session.quote(table) + " where 1 = 0")) {
      for (int i = 1; i <= empty.getMetaData().getColumnCount(); i++) {
        columns.add(of(session, empty.getMetaData(), i));
      }
    }
    return columns;
  }

  private static TargetColumn of(Session session, ResultSetMetaData meta, int i)
      throws SQLException {
    String name = session.database().typeName(meta, i);
    ColumnType type = session.database().logicalType(meta, i);
    int limit = meta.getScale(i);
    if ((type.id() == TypeId.LIST ? type.element() : type).id() == TypeId.VARCHAR) {
      limit =
          (meta.getPrecision(i) > 0 && session.product() != Product.DUCKDB)
              ? meta.getPrecision(i)
              : Integer.MAX_VALUE;
      limit = name.equals("name") ? 63 : limit;
    } else if (session.product() == Product.DUCKDB) {
      limit = name.contains("TIMESTAMP_S") ? 0 : name.contains("TIMESTAMP_MS") ? 3 : 6;

    } else if (name.equals("money")) {
      type = ColumnType.decimal(19, 2);
    } else if (session.product() == Product.MYSQL
        && SqlTypes.family(type.id()) == TypeId.DOUBLE
        && limit <= 30) {
      // DOUBLE(10,2) rounds as a decimal does.
      type = ColumnType.decimal(meta.getPrecision(i), limit);
    }
    return new TargetColumn(
        meta.getColumnLabel(i),
        name,
        (session.product() == Product.OTHER && meta.getColumnType(i) == java.sql.Types.REAL)
            ? ColumnType.of(TypeId.FLOAT)
            : type,
        limit);
  }

  /** For drivers that report a column's limits only in the name of its type. */
  private static TargetColumn named(Column column, Dialect engine) {
    ColumnType type =
        (column.type().matches("real|float|.*\\bFloat32\\)*")
                && column.logicalType().id() == TypeId.DOUBLE)
            ? ColumnType.of(TypeId.FLOAT)
            : column.logicalType();
    Matcher size = Pattern.compile("\\((\\d{1,9})[,)]").matcher(column.type());
    int unsized =
        type.id() == TypeId.VARCHAR ? Integer.MAX_VALUE : engine == Dialect.CLICKHOUSE ? 0 : 6;
    // Hive puts the table's name before a column's.
    String name = engine == Dialect.HIVE ? column.name().replaceFirst(".*\\.", "") : column.name();
    return new TargetColumn(
        name, column.type(), type, size.find() ? Integer.parseInt(size.group(1)) : unsized);
  }

  /** SQLite's rules for what it converts a value to. */
  private static ColumnType affinity(String declared) {
    if (declared.contains("INT")) {
      return ColumnType.of(TypeId.BIGINT);
    }
    if (declared.matches(".*(CHAR|CLOB|TEXT).*")) {
      return ColumnType.of(TypeId.VARCHAR);
    }
    if (declared.matches("|ANY|.*BLOB.*")) {
      return ColumnType.of(TypeId.ANY);
    }
    return declared.matches(".*(REAL|FLOA|DOUB).*")
        ? ColumnType.of(TypeId.DOUBLE)
        : ColumnType.parse(declared);
  }

  /** The column of this name. Case matters only if several match. */
  static Optional<TargetColumn> find(List<TargetColumn> columns, String name) {
    return columns.stream()
        .filter(each -> each.name.equals(name))
        .findFirst()
        .or(() -> columns.stream().filter(each -> each.name.equalsIgnoreCase(name)).findFirst());
  }

  /** For each column of a result, the table's. */
  static List<TargetColumn> match(List<Column> result, List<TargetColumn> table) {
    return result.stream()
        .map(
            column ->
                find(table, column.name())
                    .orElseThrow(
                        () ->
                            TableLoad.invalid(
                                "the table has no column "
                                    + Quoting.quote(column.name())
                                    + "; its columns are "
                                    + String.join(", ", names(table)))))
        .toList();
  }

  static List<String> names(List<TargetColumn> columns) {
    return columns.stream().map(TargetColumn::name).toList();
  }

  /** Whether it is meant for a result's column, which a new table would declare as given. */
  boolean suits(ColumnType source, String declaration) {
    TypeId from = SqlTypes.family(source.id());
    TypeId to = SqlTypes.family(type.id());
    return from == TypeId.ANY
        || switch (to) {
          case ANY, OTHER -> true;
          case VARCHAR ->
              declaration.matches("(LONG)?TEXT.*|(VAR)?CHAR.*|JSON") || from == TypeId.VARCHAR;
          case DECIMAL ->
              from == TypeId.BIGINT
                  || from == TypeId.DOUBLE
                  || (from == to && (type.precision() == 0 || source.scale() <= type.scale()));
          case DOUBLE -> from == to || from == TypeId.BIGINT || from == TypeId.DECIMAL;
          case BIGINT ->
              from == to
                  || from == TypeId.BOOLEAN
                  || (from == TypeId.DECIMAL && source.scale() == 0);
          case TIMESTAMP, TIMESTAMPTZ -> from == TypeId.TIMESTAMP || from == TypeId.TIMESTAMPTZ;
          case UUID, JSON, INTERVAL ->
              from == to || from == TypeId.VARCHAR || declaration.equals(to.name());
          case LIST ->
              from == to
                  && new TargetColumn(name, typeName, type.element(), limit)
                      .suits(source.element(), declaration);
          case STRUCT, MAP -> type.equals(ColumnType.parse(declaration));
          default -> from == to;
        };
  }

  /** A line for the log, if the result's column loses its type here. */
  Optional<String> note(Column column) {
    ColumnType source = column.logicalType();
    String subject =
        "Column "
            + Quoting.quote(name)
            + " ("
            + (source.id() == TypeId.OTHER ? column.type() : source.toString())
            + ") is stored ";
    if (source.id() == TypeId.TIMESTAMPTZ && type.id() == TypeId.TIMESTAMP) {
      return Optional.of(subject + "in UTC, without a time zone.");
    }
    return becomesText(source, type) ? Optional.of(subject + "as text.") : Optional.empty();
  }

  private static boolean becomesText(ColumnType from, ColumnType to) {
    if (from.id() == to.id() && from.fields().size() == to.fields().size()) {
      return IntStream.range(0, to.fields().size())
          .anyMatch(i -> becomesText(from.fields().get(i).type(), to.fields().get(i).type()));
    }
    return (to.id() == TypeId.VARCHAR || to.id() == TypeId.JSON)
        && from.id() != TypeId.VARCHAR
        && from.id() != TypeId.ANY;
  }
}
