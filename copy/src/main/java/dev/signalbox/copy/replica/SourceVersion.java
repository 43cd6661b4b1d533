package dev.signalbox.copy.replica;

import dev.signalbox.copy.db.Catalog;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.replica.ReplicaRecord.Fact;
import dev.signalbox.copy.table.PostgresPipe;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What the source's catalog says of a table. It reveals the migrations that change values without
 * moving the cursor, although the columns keep their names and types.
 */
public record SourceVersion(Map<Fact, String> facts) {
  public static final SourceVersion NONE = new SourceVersion(Map.of());

  /** The table or view, and those below a view. Partitions are left out, as they come and go. */
  private static final String POSTGRES =
      """
      with recursive tables(id) as (select to_regclass(?)::oid union
        select refobjid from tables join pg_rewrite r on ev_class = id and rulename = '_RETURN'
        join pg_depend on classid = 'pg_rewrite'::regclass and objid = r.oid and refclassid = 'pg_class'::regclass),
      columns as (select attrelid, attnum, atttypid, a.xmin::text as written, relkind, relfilenode
        from tables join pg_class c on c.oid = id join pg_attribute a on attrelid = id and attnum > 0 and not attisdropped),
      types(id) as (select atttypid from columns union
        select part from types join pg_type t on t.oid = id, unnest(array[typelem, typbasetype]
          || array(select atttypid from pg_attribute where attrelid = typrelid and attnum > 0)) part)
      select (select string_agg(part, ',' order by part collate "C") from (
          select attrelid || ' ' || attnum from columns where relkind <> 'v'
          union all select pg_get_viewdef(id) from tables
          union all select e.oid || ' ' || enumlabel from types join pg_enum e on enumtypid = id) parts(part)),
        string_agg(case relkind when 'p' then written else relfilenode::text end, ',' order by attrelid, attnum),
        string_agg(written, ',' order by attrelid, attnum)
      from columns where relkind <> 'v'
      """;

  /** The 2,500 newest fit into MySQL's text. */
  private static final String PARTITIONS =
      """
      with recursive parts(id, bounds) as (select to_regclass(?)::oid, 0 union all
        select c.oid, hashtext(bounds || pg_get_expr(relpartbound, c.oid))
        from parts join pg_inherits on inhparent = id join pg_class c on c.oid = inhrelid and relispartition)
      select to_hex(bounds) || ':' || id from parts where bounds <> 0 order by id desc limit 2500
      """;

  /** Has no facts if the database only resembles one that it knows, and lacks its catalog. */
  public static SourceVersion of(Session source, TableName table, Replica replica)
      throws SQLException {
    try {
      return read(source, table, replica);
    } catch (SQLException e) {
      source.checkCancelled();
      source.database().failed();
      source.log("The source's catalog does not show migrations: " + e.getMessage());
      return NONE;
    }
  }

  private static SourceVersion read(Session source, TableName table, Replica replica)
      throws SQLException {
    if (PostgresPipe.supports(source)) {
      List<String> row = source.rows(POSTGRES, List.of(source.quote(table))).getFirst();
      // The text of other targets may be too short.
      List<String> partitions =
          replica.product() == Session.Product.OTHER
              ? List.of()
              : source.strings(PARTITIONS, List.of(source.quote(table)));
      return new SourceVersion(
          Map.of(
              Fact.PARTITIONS, String.join(",", partitions),
              Fact.DEFINITION, Positions.hash(row.subList(0, 1)),
              Fact.FILES, Positions.hash(row.subList(1, 2)),
              Fact.COLUMN_CHANGES, Positions.hash(row.subList(2, 3))));
    }
    List<String> definition = definition(source, table);
    return definition.isEmpty()
        ? NONE
        : new SourceVersion(Map.of(Fact.DEFINITION, Positions.hash(definition)));
  }

  private static List<String> definition(Session source, TableName table) throws SQLException {
    Catalog catalog = new Catalog(source);
    return switch (source.product()) {
      // A rebuild sets the time of creation, but so does each new partition.
      case MYSQL ->
          List.of(
              catalog.viewQuery(table),
              String.join(",", catalog.standardColumns("column_default", table)),
              source.string(
                  "select unix_timestamp(create_time) from information_schema.tables where table_schema = ? and table_name = ? and create_options not like '%partitioned%'",
                  table.schema(), table.table()));
      case SQLITE ->
          source.strings(
              "select rootpage || sql from %s where name = ? collate nocase"
                  .formatted(source.quote(table.sibling("sqlite_master"))),
              List.of(table.table()));
      // DuckDB numbers its tables anew whenever it opens the file.
      case DUCKDB ->
          List.of(
              catalog.viewQuery(table),
              String.join(",", catalog.standardColumns("column_default", table)));
      case POSTGRES, OTHER -> List.of();
    };
  }

  /**
   * Whether a migration has come since the replica's last copy. In PostgreSQL, new files alone are
   * a VACUUM FULL, and changed columns alone are a new default or grant.
   */
  public boolean follows(Replica replica) {
    return differs(replica, Fact.DEFINITION)
        || hasExchangedPartition(replica)
        || (differs(replica, Fact.FILES) && differs(replica, Fact.COLUMN_CHANGES));
  }

  private boolean hasExchangedPartition(Replica replica) {
    Map<String, String> known = new HashMap<>();
    return Stream.of(replica.fact(Fact.PARTITIONS), facts.getOrDefault(Fact.PARTITIONS, ""))
        .flatMap(text -> Stream.of(text.split(",", -1)))
        .anyMatch(part -> !known.computeIfAbsent(part.split(":", 2)[0], _ -> part).equals(part));
  }

  private boolean differs(Replica replica, Fact fact) {
    String known = replica.fact(fact);
    return !known.isEmpty() && !known.equals(facts.getOrDefault(fact, known));
  }
}
