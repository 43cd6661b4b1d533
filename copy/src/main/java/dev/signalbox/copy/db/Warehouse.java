package dev.signalbox.copy.db;

import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.split.Dialect;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** The catalog of Trino or Spark. Both ignore the case of names. */
final class Warehouse {
  private final Session session;
  private final boolean spark;

  Warehouse(Session session) {
    this.session = session;
    this.spark = session.engine() == Dialect.SPARK;
  }

  TableName resolve(Name name, List<String> given) throws SQLException {
    List<String> current =
        rows(spark
                ? "select current_catalog(), current_database()"
                : "select current_catalog, current_schema")
            .getFirst();
    List<String> parts = new ArrayList<>(current.subList(0, 3 - given.size()));
    given.forEach(part -> parts.add(part.toLowerCase(Locale.ROOT)));
    if (parts.contains("")) {
      throw Catalog.badTarget(
          name, "is incomplete, and the connection has no default. Write CATALOG.SCHEMA.TABLE");
    }
    return new TableName(parts);
  }

  boolean hasSchema(TableName name) throws SQLException {
    return rows("show schemas from " + catalog(name)).contains(List.of(name.schema()));
  }

  boolean exists(TableName name) throws SQLException {
    return spark
        ? (hasSchema(name)
            && rows("show tables from " + session.quote(name.qualifier(), ".")).stream()
                .anyMatch(
                    row -> !row.getFirst().isEmpty() && row.get(1).equalsIgnoreCase(name.table())))
        : !inTrino("table_name", "tables", name).isEmpty();
  }

  List<String> columns(TableName name) throws SQLException {
    return exists(name) ? TargetColumn.names(TargetColumn.of(session, name)) : List.of();
  }

  /** The first column's name; empty if the table is being dropped. Ignores cancellation. */
  String firstColumn(TableName name) throws SQLException {
    return rows("describe " + session.quote(name)).stream()
        .map(List::getFirst)
        .findFirst()
        .orElse("");
  }

  String viewQuery(TableName name) throws SQLException {
    return spark ? inSpark("View Text", name) : inTrino("view_definition", "views", name);
  }

  String comment(TableName name) throws SQLException {
    return spark
        ? inSpark("Comment", name)
        : rows("show create table " + session.quote(name)).getFirst().getFirst();
  }

  /** Ignores cancellation. Spark's syntax allows no catalog in the new name. */
  void rename(TableName from, TableName to) throws SQLException {
    session.control(
        "alter table "
            + session.quote(from)
            + " rename to "
            + session.quote(to.parts().subList(spark ? 1 : 0, 3), "."));
  }

  private String inSpark(String property, TableName name) throws SQLException {
    return exists(name)
        ? rows("describe table extended " + session.quote(name)).stream()
            .dropWhile(row -> !row.getFirst().startsWith("# Detailed"))
            .filter(row -> row.getFirst().equals(property))
            .map(row -> row.get(1))
            .collect(Collectors.joining())
        : "";
  }

  private String inTrino(String column, String view, TableName name) throws SQLException {
    return rows(
            "select %s from %s.information_schema.%s where table_schema = '%s' and table_name = '%s'"
                .formatted(
                    column,
                    catalog(name),
                    view,
                    name.schema().replace("'", "''"),
                    name.table().replace("'", "''")))
        .stream()
        .map(List::getFirst)
        .collect(Collectors.joining());
  }

  private String catalog(TableName name) {
    return session.quote(name.parts().getFirst());
  }

  private List<List<String>> rows(String query) throws SQLException {
    try (java.sql.Statement ask = session.database().connection().createStatement();
        ResultSet result = ask.executeQuery(query)) {
      List<List<String>> rows = new ArrayList<>();
      while (result.next()) {
        List<String> row = new ArrayList<>();
        for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
          row.add(Objects.requireNonNullElse(result.getString(i), ""));
        }
        rows.add(row);
      }
      return rows;
    }
  }
}
