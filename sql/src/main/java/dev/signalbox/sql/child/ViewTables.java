package dev.signalbox.sql.child;

import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.lineage.JobTables;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the views that a program reads down to their tables, as the catalog defines them. */
public final class ViewTables {
  private final Database database;
  private final String catalog;
  private final String schema;

  private ViewTables(Database database) throws SQLException {
    this.database = database;
    catalog = lower(database.connection().getCatalog());
    String current = lower(database.connection().getSchema());
    // MySQL's driver calls a schema a catalog.
    schema = current.isEmpty() ? catalog : current;
  }

  /** The order's datasets that the program reads, directly or through views. */
  public static List<String> readBy(Database database, String program, ViewOrder order)
      throws SQLException {
    var views = new ViewTables(database);
    Set<String> read = new TreeSet<>();
    for (List<String> next = views.namesIn(program, "");
        !next.isEmpty();
        next = views.below(next)) {
      next = next.stream().filter(read::add).toList();
    }
    return read.stream()
        .flatMap(table -> TableDataset.name(order.source(), table).stream())
        .filter(order.dated()::contains)
        .distinct()
        .toList();
  }

  /** Each table that the SQL reads, in all forms that a job may have given its name. */
  private List<String> namesIn(String sql, String viewSchema) {
    return JobTables.readBy(sql, database.dialect())
        .flatMap(
            name -> {
              String local = without(catalog, name);
              return local.contains(".")
                  ? Stream.of(name, local, without(schema, local))
                  : Stream.of(name, local, within(schema, local), within(viewSchema, local));
            })
        .toList();
  }

  /** What the views among these names read. */
  private List<String> below(List<String> names) throws SQLException {
    List<String> plain =
        names.stream().map(name -> name.substring(name.lastIndexOf('.') + 1)).distinct().toList();
    List<String> found = new ArrayList<>();
    if (plain.isEmpty()) {
      return found;
    }
    String sql =
        query() + " in (" + String.join(", ", Collections.nCopies(plain.size(), "?")) + ")";
    try (PreparedStatement query = database.connection().prepareStatement(sql)) {
      for (int i = 0; i < plain.size(); i++) {
        query.setString(i + 1, plain.get(i));
      }
      try (ResultSet views = query.executeQuery()) {
        while (views.next()) {
          String owner = lower(views.getString(1));
          String view = lower(views.getString(2));
          if (names.contains(within(owner, view))
              || (views.getInt(3) == 1 && names.contains(view))) {
            found.addAll(namesIn(Objects.requireNonNullElse(views.getString(4), ""), owner));
          }
        }
      }
    }
    return found;
  }

  /** Selects a view's schema, its name, whether it is on the search path, and its definition. */
  private String query() {
    return switch (database.dialect()) {
      case SQLITE ->
          "select 'main', name, 1, sql from sqlite_master where type = 'view' and lower(name)";
      // The information schema shows a definition only to the view's owner.
      case POSTGRES ->
          "select nspname, relname, case when pg_table_is_visible(c.oid) then 1 else 0 end, pg_get_viewdef(c.oid) from pg_catalog.pg_class c join pg_catalog.pg_namespace n on n.oid = relnamespace where relkind in ('v', 'm') and lower(relname)";
      default ->
          "select TABLE_SCHEMA, TABLE_NAME, 0, VIEW_DEFINITION from INFORMATION_SCHEMA.VIEWS where lower(TABLE_NAME)";
    };
  }

  private static String within(String owner, String name) {
    return owner.isEmpty() ? name : TableDataset.withoutDefaultSchema(owner + "." + name);
  }

  private static String without(String owner, String name) {
    return name.startsWith(owner + ".") ? name.substring(owner.length() + 1) : name;
  }

  private static String lower(@Nullable String name) {
    return name == null ? "" : name.toLowerCase(Locale.ROOT);
  }
}
