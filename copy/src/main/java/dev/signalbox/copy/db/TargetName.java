package dev.signalbox.copy.db;

import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.extended.Expression.Name;
import dev.signalbox.sql.extended.ExtendedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Resolves the table name in a task's {@code into}. */
public final class TargetName {
  /** PostgreSQL truncates longer names, so two of them could refer to the same table. */
  private static final int POSTGRES_NAME_BYTES = 63;

  private TargetName() {}

  /**
   * The table that a query on this connection would read, or else where CREATE TABLE would put it.
   * Temporary tables do not count, because they end with the connection.
   */
  public static TableName resolve(Session session, String name) throws SQLException, IOException {
    Catalog catalog = new Catalog(session);
    List<String> parts = TableName.split(name, catalog::fold);
    parts.forEach(part -> checkLength(session, part));
    List<List<String>> schemas =
        (parts.size() == 1 && session.rules() != JobRules.V0_4) ? searchPath(session) : List.of();
    for (List<String> schema : schemas) {
      TableName table = new TableName(Stream.concat(schema.stream(), parts.stream()).toList());
      if (schemas.size() == 1 || !catalog.columns(table).isEmpty()) {
        return table;
      }
    }
    return (session.product() == Product.POSTGRES && !schemas.isEmpty())
        ? new TableName(List.of(schemas.getFirst().getFirst(), parts.getFirst()))
        : catalog.resolve(new Name(name, ExtendedException.NO_OFFSET));
  }

  public static void checkLength(Session session, String name) {
    if (session.product() == Product.POSTGRES
        && name.getBytes(StandardCharsets.UTF_8).length > POSTGRES_NAME_BYTES) {
      throw CopyErrors.invalid(
          "the name \"%s\" is longer than the %d bytes that PostgreSQL keeps; use a shorter one"
              .formatted(name, POSTGRES_NAME_BYTES));
    }
  }

  private static List<List<String>> searchPath(Session session) throws SQLException, IOException {
    List<List<String>> schemas = new ArrayList<>();
    switch (session.product()) {
      // Behind a connection pooler, query() sees the user's SET statements; strings() does not.
      case POSTGRES ->
          session.query(
              "select s::text from unnest(current_schemas(false)) s where s not like 'pg!_temp%' escape '!'",
              rows -> {
                while (rows.next()) {
                  schemas.add(List.of(((Value.Text) rows.values().getFirst()).value()));
                }
                return schemas.size();
              });
      case SQLITE ->
          session
              .strings("select name from pragma_database_list where name <> 'temp'", List.of())
              .forEach(schema -> schemas.add(List.of(schema)));
      case DUCKDB -> {
        String catalog = session.string("select current_database()");
        for (String entry :
            session.string("select current_setting('search_path')").split(",", -1)) {
          List<String> parts = TableName.split(entry, part -> part);
          if (!parts.isEmpty()) {
            schemas.add(parts.size() == 1 ? List.of(catalog, parts.getFirst()) : parts);
          }
        }
        schemas.add(List.of(catalog, "main"));
      }
      case MYSQL, OTHER -> {}
    }
    return schemas;
  }

  /**
   * Warns if release 0.4 would have chosen another table. It ignored the program's settings, and
   * all but the first schema of a search path.
   */
  public static void warnIfMoved(Session target, String name, TableName chosen)
      throws SQLException {
    if (target.rules() != JobRules.UNKNOWN) {
      return;
    }
    try {
      TableName old = new Catalog(target).resolve(new Name(name, ExtendedException.NO_OFFSET));
      if (!target.quote(old).equalsIgnoreCase(target.quote(chosen))) {
        target.warnOfRules(
            "the rows go to "
                + target.quote(chosen)
                + ", where release 0.4 wrote "
                + target.quote(old));
      }
    } catch (ExtendedException e) {
      // Release 0.4 could not resolve the name without a default schema, so it wrote no other table
      // to warn about.
    }
  }
}
