package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.file.FileRows;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.copy.table.DriverLoad;
import dev.signalbox.copy.table.ExactQuery;
import dev.signalbox.copy.table.PostgresPipe;
import dev.signalbox.copy.table.QueryRows;
import dev.signalbox.copy.table.RowSource;
import dev.signalbox.copy.table.TableLoad;
import dev.signalbox.copy.table.TypedRows;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobRules;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.rows.output.Frame.Column;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Rows;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.split.Statement;
import dev.signalbox.tabular.TableFileException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Copies a query result or a file into a table or an output file. Rows stream into the target's
 * transaction, which commits after the source is closed.
 */
public final class CopyTask implements Copy {
  private static final String ROWS_OUTPUT = "rows";
  private static final Set<String> EMBEDDED = Set.of(Datasource.DEFAULT, "duckdb", "sqlite");

  private final Copy.Context context;
  private final CopySpec spec;
  private final TaskPolicy policy;
  private final SourceFiles files;
  private final TargetFile artifact;
  private final boolean embedded;

  /** Whether the job expects the behaviour of release 0.4. */
  private final boolean old;

  private @Nullable Session target;

  /** The target table as resolved on the query's connection, if both use one data source. */
  private @Nullable TableName chosen;

  private @Nullable FileInput input;
  private @Nullable TypedRows spool;
  private @Nullable RowSource rows;
  private @Nullable PostgresPipe pipe;

  /** The load that has written all rows and waits for its commit. */
  private @Nullable TableLoad load;

  private boolean tried;
  private boolean repeatable;

  /** A failure of the target, reported after the query so that the query is not blamed. */
  private @Nullable RejectedException failure;

  public CopyTask(Copy.Context context) {
    this(context, null);
  }

  CopyTask(Copy.Context context, @Nullable ReplicaUpdate update) {
    this.context = context;
    this.policy = new TaskPolicy(context, update);
    this.files = new SourceFiles(context);
    this.artifact = new TargetFile(context);
    this.spec = context.order().spec();
    this.old = context.order().rules() == JobRules.V0_4;
    Optional.ofNullable(context.order().target().get(Warning.VARIABLE))
        .ifPresent(context.log()::line);
    this.embedded = EMBEDDED.contains(Datasource.kind(context.target().url()));
  }

  @Override
  public void check(Database database) throws RejectedException, InterruptedException {
    try {
      artifact.check();
      // DuckDB and SQLite always have transactions, and opening one could lock out the source.
      if (embedded) {
        return;
      }
      chooseTable(session(database));
      if (target().product() == Product.OTHER) {
        DriverLoad.check(target(), spec);
      } else {
        newLoad().close();
      }
      if (!PostgresPipe.supports(target())) {
        closeTarget();
      }
    } catch (SQLException | IOException | ExtendedException e) {
      throw rejection(e);
    }
  }

  private boolean mayBeFromRelease04() {
    return Release04Files.covers(context.order()) && files.isOneLocalFile();
  }

  private void chooseTable(Session source) throws SQLException, IOException {
    if (context.targetIsSource()
        && !old
        && spec.artifact().isEmpty()
        && source.product() != Product.OTHER) {
      chosen = TargetName.resolve(source, spec.table());
    }
  }

  private TableLoad newLoad()
      throws SQLException, IOException, RejectedException, InterruptedException {
    return new TableLoad(
        target(), policy, chosen == null ? TargetName.resolve(target(), spec.table()) : chosen);
  }

  private Session target()
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (target == null) {
      target = session(context.databases().open(context.target()));
      policy.setUp(target.database());
    }
    return target;
  }

  private Session session(Database database) {
    return new Session(
            database,
            context.log(),
            context.cancellation(),
            context.order().rules(),
            context.order().origin())
        .spoolingTo(context.spoolDirectory());
  }

  private void closeTarget() throws SQLException {
    Session open = target;
    target = null;
    if (open != null) {
      open.database().close();
    }
  }

  @Override
  public void read(Database database, Statement query, UnaryOperator<Rows> withoutOutputs)
      throws SQLException, IOException {
    read(database, query.body().text(), withoutOutputs, false);
  }

  /** If the query is {@code repeatable}, this may throw {@link QueryRows.NotStored}. */
  void read(Database database, String query, UnaryOperator<Rows> withoutOutputs, boolean repeatable)
      throws SQLException, IOException {
    this.repeatable = repeatable;
    Session source = session(database);
    try {
      chooseTable(source);
      policy.learnTimeZone(source);
      if (!tryPipe(source, query)) {
        // Close the target for now: its server may drop a connection that idles during the query.
        closeTarget();
        read(source, query, old ? UnaryOperator.identity() : withoutOutputs);
      }
    } catch (QueryRows.SourceFailure e) {
      throw e.error;
    } catch (TargetFailure e) {
      failure = e.rejection;
      database.failed();
    } catch (ExtendedException e) {
      failure = rejection(e);
      database.failed();
    }
  }

  /** Whether {@link #finish} will fail. The source's connection may then be unusable. */
  boolean hasFailed() {
    return failure != null;
  }

  /** Carries a target's error, unchecked, out of the callback that reads the source's rows. */
  private static final class TargetFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final RejectedException rejection;

    TargetFailure(RejectedException rejection) {
      super(rejection);
      this.rejection = rejection;
    }
  }

  private boolean tryPipe(Session source, String query) throws SQLException, IOException {
    Session open = target;
    if (open == null
        || !PostgresPipe.supports(source)
        || !open.database().connection().isValid(20)) {
      return false;
    }
    PostgresPipe direct =
        new PostgresPipe(
            source, open, policy, chosen == null ? TargetName.resolve(open, spec.table()) : chosen);
    pipe = direct.transfer(query) ? direct : null;
    return pipe != null;
  }

  private void read(Session source, String query, UnaryOperator<Rows> withoutOutputs)
      throws SQLException, IOException {
    // Do not stream between two database files, because copies in opposite directions would
    // deadlock. Nor from an open transaction, which could hold locks that the target needs.
    boolean streams =
        spec.artifact().isEmpty()
            && spec.atomic()
            && !old
            && switch (source.product()) {
              case DUCKDB, SQLITE -> !embedded;
              case POSTGRES, MYSQL -> !source.database().inTransaction();
              case OTHER -> false;
            };
    new ExactQuery(source, query, !old || spec.artifact().isEmpty())
        .run(
            withoutOutputs,
            (result, origins) -> {
              // Of the results of a batch or a script, only the last is copied.
              boolean lower = context.order().target().containsKey(CopyOrder.LOWER_CASE_NAMES);
              Rows named = lower ? LowerCaseNames.of(source, result) : result;
              QueryRows all = new QueryRows(source, named, origins, newSpool(), advice());
              all.setRepeatable(repeatable);
              rows = input == null ? all : input.withConstants(all);
              if (all.isComplete() || !streams || !stream(rows)) {
                all.complete();
              }
            });
    TypedRows stored = spool;
    if (rows == null || stored == null || stored.columns().isEmpty()) {
      throw CopyErrors.invalid("the last statement has no result to copy");
    }
    for (Column column : stored.degraded()) {
      context
          .log()
          .line(
              "Column %s is read as text, because no other type holds all of its values."
                  .formatted(Quoting.quote(column.name())));
    }
  }

  private String advice() {
    return spec.replicates()
        ? "Give the column an expression in \"convert\", or add it to \"exclude-columns\""
        : spec.loads() ? QueryRows.WITHOUT_QUERY : "";
  }

  private TypedRows newSpool() throws IOException {
    if (spool != null) {
      spool.close();
    }
    spool = new TypedRows(context.spoolDirectory());
    return spool;
  }

  private boolean stream(RowSource all) {
    try {
      if (target().product() != Product.OTHER && tryWrite(all)) {
        return true;
      }
      closeTarget();
      return false;
    } catch (SQLException | IOException | ExtendedException e) {
      throw new TargetFailure(rejection(e));
    } catch (RejectedException e) {
      throw new TargetFailure(e);
    } catch (InterruptedException e) {
      throw new QueryRows.SourceFailure(new SQLException("cancelled", "57014", e));
    }
  }

  private boolean tryWrite(RowSource all)
      throws SQLException, IOException, RejectedException, InterruptedException {
    tried = true;
    TableLoad attempt = newLoad();
    load = attempt;
    if (!attempt.write(all)) {
      attempt.close();
      load = null;
    }
    return load != null;
  }

  private Map<String, String> loadFiles(Map<String, String> outputs)
      throws SQLException, IOException, RejectedException, InterruptedException {
    artifact.check();
    List<SourceFile> found = withoutRepeats(files.fetch());
    files.addOutputs(outputs);
    FileInput opened = new FileInput(context, found, files.kindOf(found));
    input = opened;
    policy.use(opened.order());
    if (!spec.artifact().isEmpty()) {
      rows = opened.hasColumns() ? open(opened) : newSpool();
      return write(rows, outputs);
    }
    rows = opened.hasColumns() ? open(opened) : new EmptyDay(target(), policy).rows().orElse(null);
    EmptyDay empty = new EmptyDay(target(), policy);
    if (rows == null || (load == null && empty.lacksTypes(rows))) {
      context.log().line("There are no rows to show the table's columns, so it is not created.");
      outputs.put(ROWS_OUTPUT, "0");
      return outputs;
    }
    if (opened.isBlank() || opened.suspect().isPresent()) {
      empty.checkRemovedRows(opened.suspect().orElse(spec.load()), opened.mayMeanNoRows());
    }
    Map<String, String> committed = write(rows, outputs);
    policy.afterCommit(target());
    return committed;
  }

  private List<SourceFile> withoutRepeats(List<SourceFile> all)
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (policy.tracks(files)) {
      policy.track(target(), all, files.kindOf(all));
      // Parquet files need a DuckDB database of their own.
      closeTarget();
    }
    return policy.choose(all);
  }

  private RowSource open(FileInput opened)
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (old && mayBeFromRelease04()) {
      return Release04Files.read(
          context.workdir().resolve(spec.load()), newSpool(), context.cancellation());
    }
    if (!opened.isParquet()) {
      return opened.rows();
    }
    try (Database memory = context.databases().open(context.memory())) {
      Session duckDb = session(memory);
      read(duckDb, opened.query(duckDb), rows -> rows);
    } catch (QueryRows.SourceFailure e) {
      throw e.error;
    } catch (TargetFailure e) {
      throw e.rejection;
    }
    return Objects.requireNonNull(rows);
  }

  @Override
  public Map<String, String> finish(Map<String, String> earlier)
      throws RejectedException, InterruptedException {
    if (failure != null) {
      throw failure;
    }
    try {
      Map<String, String> outputs = new TreeMap<>(earlier);
      if (!old && mayBeFromRelease04()) {
        outputs = loadByEitherRules(outputs);
      } else if (pipe == null) {
        outputs = spec.loads() ? loadFiles(outputs) : write(Objects.requireNonNull(rows), outputs);
      } else {
        outputs.put(ROWS_OUTPUT, Long.toString(pipe.rows()));
        outputs = pipe.commit(outputs);
      }
      String count = outputs.getOrDefault(ROWS_OUTPUT, "");
      context
          .log()
          .line(
              "Copied " + count + (count.equals("1") ? " row" : " rows") + " into " + name() + ".");
      return outputs;
    } catch (TaskPolicy.ChecksFailed e) {
      context.log().line("The rows have failed their checks, so " + name() + " is unchanged.");
      return e.outputs;
    } catch (SQLException | IOException | ExtendedException | TableFileException e) {
      throw rejection(e);
    }
  }

  /** Falls back to release 0.4's reader for files that the current reader rejects. */
  private Map<String, String> loadByEitherRules(Map<String, String> outputs)
      throws SQLException, IOException, RejectedException, InterruptedException {
    try {
      return loadFiles(outputs);
    } catch (TableFileException | ExtendedException e) {
      // Do not fall back without a transaction, because some rows may already have been written.
      if (!Release04Files.isAboutFile(e, rows) || !spec.atomic()) {
        throw e;
      }
      TypedRows all = readAsRelease04().orElseThrow(() -> e);
      if (load != null) {
        load.close();
        load = null;
      }
      context
          .log()
          .line(spec.load() + ": " + ErrorCode.COPY_INVALID.textOf(String.valueOf(e.getMessage())));
      target()
          .warnOfRules("the file is read as in release 0.4, because the current reader rejects it");
      return write(all.withGuessedHeader(), outputs);
    }
  }

  private Optional<TypedRows> readAsRelease04() throws IOException, SQLException {
    return Release04Files.tryRead(
        context.workdir().resolve(spec.load()), newSpool(), context.cancellation());
  }

  private Map<String, String> write(RowSource all, Map<String, String> outputs)
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (!spec.artifact().isEmpty()) {
      all.complete();
      if (artifact.isParquet()) {
        artifact.writeParquet(all, target());
      } else {
        artifact.write(all);
      }
      artifact.addOutputs(outputs);
    } else if (target().product() == Product.OTHER) {
      try (DriverLoad driver = new DriverLoad(target(), policy.order())) {
        DriverCopy steps = new DriverCopy(target(), driver, policy);
        steps.stage(all);
        describe(all);
        outputs.put(ROWS_OUTPUT, Long.toString(all.count()));
        return steps.publish(all, outputs);
      }
    } else if (load == null && (tried || !spec.atomic() || !tryWrite(all))) {
      all.complete();
      TableLoad careful = newLoad();
      load = careful;
      careful.writeComplete(all);
    }
    describe(all);
    outputs.put(ROWS_OUTPUT, Long.toString(all.count()));
    return load == null ? outputs : load.commit(outputs, all.count());
  }

  private void describe(RowSource file)
      throws SQLException, IOException, RejectedException, InterruptedException {
    if (input == null || input.isParquet() || !input.hasColumns()) {
      return;
    }
    List<SourceColumn> columns = file.columns(Product.OTHER, spec.mode() != Mode.REPLACE);
    file.notes().forEach(context.log()::line);
    if (file instanceof FileRows && mayBeFromRelease04() && (load == null || load.choosesTypes())) {
      Session session = target();
      boolean created = load == null || !load.existed();
      readAsRelease04()
          .ifPresent(before -> Release04Files.warnOfTypes(session, columns, before, created));
    }
    input.describe(columns);
  }

  private String name() {
    return spec.artifact().isEmpty()
        ? spec.table() + " (" + context.target().name().replace(":…", "") + ")"
        : artifact.name();
  }

  private RejectedException rejection(Exception error) {
    return CopyRejections.of(error, SourceFiles.title(spec.load()), name(), target);
  }

  @Override
  public void close() throws SQLException, IOException {
    try (files) {
      if (load != null) {
        load.close();
      }
      closeTarget();
    } finally {
      if (spool != null) {
        spool.close();
      }
    }
  }
}
