package dev.signalbox.sql.child;

import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.job.TableDataset;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.lineage.JobTables;
import dev.signalbox.sql.split.Dialect;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows a program's views, and PostgreSQL's functions, down to their tables in the catalog. */
public final class ViewTables {
  private static final Pattern CALL = Pattern.compile("(?<![\\w.])([\\w.]++)\\s*\\(");

  /** The information schema shows a definition only to its owner. A function's name ends in (). */
  private static final String POSTGRES =
      """
      select nspname, relname, case when visible then 1 else 0 end, body from (
        select relnamespace, relname::text, pg_table_is_visible(oid), pg_get_viewdef(oid)
        from pg_catalog.pg_class where relkind in ('v', 'm')
        union all select pronamespace, proname || '()', pg_function_is_visible(oid),
          case when prosrc = '' then substring(pg_get_functiondef(oid) from '(?:BEGIN ATOMIC|RETURN )(.*)') else prosrc end
        from pg_catalog.pg_proc where prolang in (select oid from pg_catalog.pg_language where lanname in ('sql', 'plpgsql'))
      ) d(space, relname, visible, body) join pg_catalog.pg_namespace n on n.oid = space
      where nspname <> 'pg_catalog' and lower(relname)\
      """;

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
        .filter(name -> !name.endsWith("()"))
        .flatMap(table -> TableDataset.name(order.source(), table).stream())
        .filter(order.dated()::contains)
        .distinct()
        .toList();
  }

  /** Each table and function that the SQL uses, in all forms that its name may have. */
  private List<String> namesIn(String sql, String viewSchema) {
    Stream<String> calls =
        CALL.matcher(database.dialect() == Dialect.POSTGRES ? lower(sql).replace("\"", "") : "")
            .results()
            .map(call -> TableDataset.withoutDefaultSchema(call.group(1)) + "()");
    return Stream.concat(JobTables.readBy(sql, database.dialect()), calls)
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
      case POSTGRES -> POSTGRES;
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
