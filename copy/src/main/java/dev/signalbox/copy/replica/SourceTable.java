package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.table.PostgresPipe;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.ReplicaOptions;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.rows.output.TypeId;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The part of a source table that is replicated.
 *
 * @param relation what follows FROM: the table, or a subquery that filters and converts its rows
 */
public record SourceTable(TableName name, List<TargetColumn> columns, String relation) {
  public static SourceTable of(
      Session source, TableName name, ReplicaOptions options, Replica replica) throws SQLException {
    List<String> filters =
        options.filters().entrySet().stream()
            .filter(each -> SourceTables.namesTable(each.getKey(), name))
            .map(each -> "(\n" + each.getValue() + "\n)")
            .toList();
    List<String> invisible =
        source.product() == Product.MYSQL ? new Catalog(source).invisibleColumns(name) : List.of();
    List<String> all =
        (invisible.isEmpty()
                && filters.isEmpty()
                && options.excludedColumns().isEmpty()
                && options.conversions().isEmpty())
            ? List.of()
            : new Catalog(source).columns(name);
    List<String> names = new ArrayList<>();
    List<String> items = new ArrayList<>();
    for (String column : all) {
      Predicate<String> isNamed = pattern -> SourceTables.namesColumn(pattern, name, column);
      boolean unwanted = invisible.contains(column) && replica.designed() && replica.lacks(column);
      if (!unwanted && options.excludedColumns().stream().noneMatch(isNamed)) {
        names.add(column);
        items.add(conversion(options, isNamed) + source.quote(column));
      }
    }
    if (invisible.isEmpty()
        && filters.isEmpty()
        && items.equals(all.stream().map(source::quote).toList())) {
      return new SourceTable(name, TargetColumn.of(source, name), source.quote(name));
    }
    if (names.isEmpty()) {
      throw CopyErrors.invalid("\"exclude-columns\" leaves it no column");
    }
    String relation =
        "(select %s from %s%s) chosen"
            .formatted(
                String.join(", ", items),
                source.quote(name),
                filters.isEmpty() ? "" : " where " + String.join(" and ", filters));
    return new SourceTable(
        name,
        source.product() == Product.SQLITE
            ? TargetColumn.match(names, TargetColumn.of(source, name))
            : TargetColumn.of(source, relation, List.of()),
        relation);
  }

  /** What precedes the column's name in the query. The longest name is the most specific one. */
  private static String conversion(ReplicaOptions options, Predicate<String> isNamed) {
    return options.conversions().keySet().stream()
        .filter(isNamed)
        .max(Comparator.comparingInt(String::length))
        .map(pattern -> "(\n" + options.conversions().get(pattern) + "\n) as ")
        .orElse("");
  }

  public Optional<TargetColumn> column(String column) {
    return TargetColumn.find(columns, column);
  }

  /** Those of these columns that it has. Each must be a date or a timestamp. */
  public List<String> dateColumns(Session source, List<String> patterns) {
    List<TargetColumn> found =
        columns.stream()
            .filter(
                each ->
                    patterns.stream()
                        .anyMatch(pattern -> SourceTables.namesColumn(pattern, name, each.name())))
            .toList();
    for (TargetColumn column : found) {
      if (source.product() != Product.SQLITE && !isTime(column)) {
        throw CopyErrors.invalid(
            "the date column %s is %s, and not a date or a timestamp; use \"convert\""
                .formatted(Quoting.quote(column.name()), column.typeName()));
      }
    }
    return TargetColumn.names(found);
  }

  public static boolean isTime(TargetColumn column) {
    TypeId type = SqlTypes.family(column.type().id());
    return type == TypeId.DATE || type == TypeId.TIMESTAMP || type == TypeId.TIMESTAMPTZ;
  }

  static boolean isInteger(TargetColumn column) {
    return SqlTypes.family(column.type().id()) == TypeId.BIGINT;
  }

  /** The expression that reads all of a column's value. MySQL sends only six digits of a FLOAT. */
  public static String item(Session session, String alias, TargetColumn column) {
    boolean rounded = session.product() == Product.MYSQL && column.typeName().startsWith("FLOAT");
    return alias + session.quote(column.name()) + (rounded ? " + 0e0" : "");
  }

  /**
   * Whether tables of PostgreSQL inherit from it. Its primary key does not cover their rows, except
   * for TimescaleDB's chunks.
   */
  public boolean hasHeirs(Session source) throws SQLException {
    return PostgresPipe.supports(source)
        && !source
            .string(
                "select 1 from pg_catalog.pg_class c join pg_catalog.pg_inherits on inhparent = c.oid where c.oid = to_regclass(?) and relkind = 'r' and strpos(inhrelid::regclass::text, '_hyper_') = 0 limit 1",
                source.quote(name))
            .isEmpty();
  }

  /** Whether PostgreSQL's row-level security filters the table, or a table below its view. */
  public boolean hasRowSecurity(Session source) throws SQLException {
    if (!PostgresPipe.supports(source) || source.database().inTransaction()) {
      return false;
    }
    source.control("begin");
    try {
      source.control("set local row_security = off");
      source.string("select 1 from " + relation + " limit 0");
      return false;
    } catch (SQLException e) {
      if (!"42501".equals(e.getSQLState())) {
        throw e;
      }
      return true;
    } finally {
      source.control("rollback");
    }
  }
}
