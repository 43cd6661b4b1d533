package dev.signalbox.copy.task;

import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.table.ExactQuery;
import dev.signalbox.copy.table.QueryRows;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.type.Conversion;
import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileFormat;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.core.run.KnownFiles;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.output.JsonText;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbEngine;
import dev.signalbox.sql.database.DuckDbs;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Source;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.split.Splitter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Runs copies in the test's JVM, in the order in which the SQL process does. */
final class Copies implements AutoCloseable {
  static final String MEMORY = "duckdb::memory:";

  private final Path dir;
  private final TimeZone zone = TimeZone.getDefault();
  private final DuckDbs duckDbs = new DuckDbs();
  private final Cancellation cancellation = Cancellation.ofProcess();
  private final ByteArrayOutputStream logged = new ByteArrayOutputStream();
  private final StderrLog log =
      new StderrLog(new PrintStream(logged, true, StandardCharsets.UTF_8));

  /** The file format for subsequent loads. */
  FileFormat format = FileFormat.NONE;

  JobRules rules = JobRules.UNSET;
  JobOrigin origin = JobOrigin.CURRENT;
  CopySettings settings = CopySettings.NONE;
  Map<String, String> params = Map.of();
  ReplicaOrder replica = ReplicaOrder.NONE;
  Strictness strictness = Strictness.NONE;

  KnownFiles known = KnownFiles.in(Map.of(), Map.of(), "");

  /** The directory of drop-in drivers. */
  String drivers = "";

  Copies(Path dir) {
    this.dir = dir;
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
  }

  static CopySpec into(String url, String table, Mode mode, String... keys) {
    return new CopySpec("", url, table, mode, List.of(keys), "", true);
  }

  static CopySpec replica(String url, String table, String overlap, boolean deletes) {
    var wanted =
        new Replication(List.of(table), List.of(), false, List.of("changed"), overlap, deletes, "");
    return new CopySpec("", url, "", Mode.REPLACE, List.of(), "", true, "", wanted);
  }

  static CopySpec windowReplica(String url, String table, String column) {
    var wanted = new Replication(List.of(table), List.of(), false, List.of(), "", true, "");
    return new CopySpec("", url, "", Mode.WINDOW, List.of(), "", true, column, wanted);
  }

  Map<String, String> replicate(String from, CopySpec spec) throws Exception {
    return copy(from, "", spec, UUID.randomUUID().toString(), Map.of());
  }

  private SqlOrder order(String url) {
    return new SqlOrder(
        new Action.Sql("", url),
        params,
        dir.resolve("d/default.duckdb").toString(),
        "",
        RetryPolicy.NONE);
  }

  private Source source(String url) {
    return Source.of(order(url), Map.of("SIGNALBOX_SQL_DRIVERS", drivers));
  }

  private Database open(Source source) throws RejectedException, InterruptedException {
    return Database.open(source, false, duckDbs, log);
  }

  Database open(String url) throws RejectedException, InterruptedException {
    return open(source(url));
  }

  Session session(Database database) {
    return new Session(database, log, cancellation);
  }

  void copy(String from, String query, CopySpec spec) throws Exception {
    copy(from, query, spec, UUID.randomUUID().toString(), Map.of());
  }

  Map<String, String> copy(
      String from, String query, CopySpec spec, String id, Map<String, String> outputs)
      throws Exception {
    logged.reset();
    log.begin(strictness);
    try (Copy copy =
        Copy.load(
            new Copy.Context(
                new CopyOrder(
                    spec,
                    format,
                    id,
                    Map.of(
                        JobOrigin.VARIABLE,
                        origin.toString(),
                        ReplicaOrder.VARIABLE,
                        replica.encode(),
                        KnownFiles.VARIABLE,
                        known.encode()),
                    rules,
                    "",
                    false,
                    settings),
                source(spec.datasource()),
                !spec.loads() && from.equals(spec.datasource()),
                source(MEMORY),
                this::open,
                dir,
                log,
                cancellation,
                order(from),
                source(from)))) {
      if (!spec.loads() && !spec.replicates()) {
        try (Database database = open(source(from))) {
          var statements = Splitter.split(query, database.dialect()).statements();
          for (var setup : statements.subList(0, statements.size() - 1)) {
            new Session(database, log, cancellation).execute(setup.body().text());
          }
          copy.check(database);
          copy.read(database, statements.getLast(), rows -> rows);
        }
      }
      return copy.finish(outputs);
    }
  }

  void export(String from, String query, String file) throws Exception {
    copy(from, query, new CopySpec("", MEMORY, "", Mode.REPLACE, List.of(), file, true));
  }

  void load(String file, String url, String table, Mode mode) throws Exception {
    copy(MEMORY, "", new CopySpec(file, url, table, mode, List.of(), "", true));
  }

  /**
   * Finds all values that a copy would reject, as 1-based row numbers by column, excluding the
   * first column. A real copy stops at the first such value.
   */
  Map<Integer, Set<Integer>> unfitCells(String from, String query, String to, String table)
      throws Exception {
    Map<Integer, Set<Integer>> cells = new TreeMap<>();
    try (TypedRows rows = new TypedRows(dir)) {
      try (Database database = open(source(from))) {
        Session session = new Session(database, log, cancellation);
        new ExactQuery(session, query, true)
            .run(
                all -> all,
                (all, origins) -> new QueryRows(session, all, origins, rows, "").complete());
      }
      try (Database database = open(source(to))) {
        Session session = new Session(database, log, cancellation);
        List<TargetColumn> columns = TargetColumn.of(session, TargetName.resolve(session, table));
        Conversion conversion =
            new Conversion(session, rows.columns(session.product(), false), columns);
        rows.read(
            List.of(),
            false,
            row -> {
              Set<String> names = new HashSet<>();
              conversion.findUnfit(row, names);
              for (String name : names) {
                cells
                    .computeIfAbsent(Integer.valueOf(name.substring(1)), _ -> new TreeSet<>())
                    .add((int) ((Value.Int) row.getFirst()).value());
              }
            });
      }
    }
    return cells;
  }

  /** Runs a program, and returns its rows as JSON arrays. */
  List<String> sql(String url, String program) throws Exception {
    List<String> all = new ArrayList<>();
    try (Database database = open(source(url))) {
      for (var statement : Splitter.split(program, database.dialect()).statements()) {
        new Session(database, log, cancellation)
            .query(
                statement.body().text(),
                rows -> {
                  while (rows.next()) {
                    all.add(JsonText.TRUSTING.of(new Value.Array(rows.values())));
                  }
                  return 0;
                });
      }
    }
    return all;
  }

  /** The column types and rows of DuckDB's table t, with ' for each double quote. */
  String table(String url) throws Exception {
    String query =
        "select string_agg(column_name || ' ' || column_type, ', ') from (describe t); from t";
    return String.join(" ", sql(url, query)).replace('"', '\'');
  }

  /** The log of the last copy. */
  String log() {
    return logged.toString(StandardCharsets.UTF_8);
  }

  /** The warnings in that log. */
  List<String> warnings() {
    return log().lines().filter(line -> line.startsWith("Warning")).toList();
  }

  @Override
  public void close() {
    duckDbs.kept().ifPresent(DuckDbEngine::close);
    TimeZone.setDefault(zone);
  }

  boolean fits(String url, TargetColumn column, Value value) throws Exception {
    try (Database database = open(source(url));
        TypedRows rows = new TypedRows(dir)) {
      Session session = new Session(database, log, cancellation);
      rows.begin(List.of(new Column(column.name(), "ANY")));
      Set<String> unfit = new HashSet<>();
      new Conversion(session, rows.columns(session.product(), false), List.of(column))
          .findUnfit(List.of(value), unfit);
      return unfit.isEmpty();
    }
  }
}
