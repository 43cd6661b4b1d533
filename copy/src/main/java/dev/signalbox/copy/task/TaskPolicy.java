package dev.signalbox.copy.task;

import dev.signalbox.copy.db.CopyErrors;
import dev.signalbox.copy.db.Session;
import dev.signalbox.copy.db.Session.Product;
import dev.signalbox.copy.db.TableName;
import dev.signalbox.copy.db.TargetColumn;
import dev.signalbox.copy.db.TargetName;
import dev.signalbox.copy.file.SourceFile;
import dev.signalbox.copy.table.DriverTable;
import dev.signalbox.copy.table.LoadPolicy;
import dev.signalbox.copy.type.RunWindow;
import dev.signalbox.copy.type.SourceColumn;
import dev.signalbox.copy.type.SqlTypes;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.FileKeys;
import dev.signalbox.core.job.FileKeys.Name;
import dev.signalbox.core.job.FileKind;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.output.TypeId;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.BoundProgram;
import dev.signalbox.sql.child.CheckRunner;
import dev.signalbox.sql.child.Copy;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.TableReferences;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Runs a copy's checks before its commit, and stores the position of a replica with its rows. */
final class TaskPolicy implements LoadPolicy {
  /** Undoes a load whose rows fail their checks. The state machine judges the counts. */
  static final class ChecksFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    final TreeMap<String, String> outputs;

    ChecksFailed(Map<String, String> outputs) {
      super(null, null, false, false);
      this.outputs = new TreeMap<>(outputs);
    }
  }

  private static final String ROWS = "signalbox_new_rows";

  private final Copy.Context context;
  private final @Nullable ReplicaUpdate update;
  private final SnapshotOrder snapshots;
  private CopyOrder order;
  private @Nullable AppendedFiles appended;
  private @Nullable FileOrder fileOrder;
  private List<Check> checks = List.of();

  /** The window in the source's local time; null for a file, which has no time zone. */
  private @Nullable RunWindow localWindow;

  TaskPolicy(Copy.Context context, @Nullable ReplicaUpdate update) {
    this.context = context;
    this.update = update;
    this.order = context.order();
    this.snapshots = new SnapshotOrder(order);
  }

  /** Call this once the files have shown their format. */
  void use(CopyOrder resolved) {
    order = resolved;
  }

  /** Whether the table remembers the load's files, or their times. */
  boolean tracks(SourceFiles source) {
    FileKeys keys = order.format().keys();
    if (order.spec().mode() != Mode.APPEND) {
      return snapshots.applies()
          || (keys.has(Name.TIME_COLUMN) && order.spec().artifact().isEmpty());
    }
    return order.spec().atomic()
        && (keys.has(Name.ONCE) ? keys.isOn(Name.ONCE) : source.isRemote());
  }

  /** Reads what the table remembers. Call {@link #choose} next. */
  void track(Session session, List<SourceFile> files, FileKind kind)
      throws SQLException, IOException {
    if (order.spec().mode() == Mode.APPEND) {
      appended = new AppendedFiles(session, order, files, kind);
    } else if (order.format().keys().has(Name.TIME_COLUMN)) {
      fileOrder = new FileOrder(session, order, files, kind);
    }
    snapshots.check(session, files);
  }

  void afterCommit(Session session) {
    snapshots.record(session);
  }

  /** The files to load. */
  List<SourceFile> choose(List<SourceFile> all) throws SQLException, IOException {
    if (fileOrder != null) {
      return fileOrder.choose(context.log()::line);
    }
    return appended == null ? all : appended.choose(context);
  }

  /** Gives a new connection to the target what the checks need. */
  void setUp(Database target)
      throws RejectedException, SQLException, IOException, InterruptedException {
    if (!order().settings().checks().isEmpty()) {
      String setup = context.targetIsSource() ? context.program().sql().setup() : "";
      BoundProgram bound =
          BoundProgram.of(
              BoundProgram.withOnly(context.program(), setup), order().settings().checks(), target);
      bound.setUp(target, context.log(), context.cancellation());
      checks = bound.checks();
    }
  }

  @Override
  public CopyOrder order() {
    return order;
  }

  @Override
  public RunWindow window() {
    return RunWindow.of(context.program().params());
  }

  /** Call this before the query runs on the source's connection. */
  void learnTimeZone(Session source) throws SQLException {
    if (order().spec().mode() == Mode.WINDOW) {
      localWindow = window().localIn(source);
    }
  }

  @Override
  public RunWindow window(SourceColumn source, TargetColumn column) {
    if (RunWindow.hasOnlyDate(context.program().params())
        && SqlTypes.family(source.type().id()) != TypeId.DATE) {
      context
          .log()
          .line(
              WarningCode.RUN_WINDOW.prefix()
                  + "the run has only window_date, so it replaces that day in UTC. For another time zone, give window_start and window_end too.");
    }
    boolean local =
        SqlTypes.family(source.type().id()) == TypeId.TIMESTAMP
            || (source.origin() == SourceColumn.Origin.SESSION_TIME
                && SqlTypes.family(column.type().id()) == TypeId.TIMESTAMP);
    return (local && localWindow != null) ? localWindow : window();
  }

  @Override
  public Optional<SourceKeys> sourceKeys() {
    return update == null ? Optional.empty() : update.sourceKeys();
  }

  @Override
  public void beforeMerge(Session session, Merged rows) throws SQLException, IOException {
    if (update != null) {
      update.report().beforeMerge(session, rows, order.spec().keys());
    }
    if (fileOrder != null) {
      fileOrder.beforeMerge(session, rows);
    }
  }

  @Override
  public void beforeReplace(Session session, TableName table) throws SQLException, IOException {
    if (update != null) {
      update.report().beforeReplace(session, table);
    }
    if (fileOrder != null) {
      fileOrder.beforeReplace(new EmptyDay(session, this));
    }
  }

  @Override
  public void beforeMove(Session session, TargetColumn column, String rows)
      throws SQLException, IOException {
    if (update != null) {
      update.report().beforeMove(session, column, rows);
    }
  }

  @Override
  public void verify(Session session, TableName table, Optional<String> content, boolean complete)
      throws SQLException, IOException {
    if (update != null) {
      update.verify(session, complete);
    }
    CheckRunner runner =
        new CheckRunner(
            session.database(),
            context.log(),
            context.cancellation(),
            sql -> content.map(rows -> shadowed(session, sql, table, rows)).orElse(sql));
    TreeMap<String, String> failed = new TreeMap<>();
    List<String> warned = new ArrayList<>();
    List<Integer> checked = new ArrayList<>();
    for (int i = 0; i < checks.size(); i++) {
      Check check = checks.get(i);
      if (applies(session, check, table)) {
        checked.add(i);
        long count = count(session, runner, check);
        runner.explain(check, count);
        Optional<String> problem = check.problem(count);
        if (problem.isPresent() && check.warning()) {
          warned.add(WarningCode.CHECK_WARNED.prefix() + check.describe(problem.get()));
        } else if (problem.isPresent()) {
          failed.put(Check.COUNT_OUTPUT + i, Long.toString(count));
        }
      }
    }
    if (!failed.isEmpty()) {
      throw new ChecksFailed(failed);
    }
    session.requireNoWarning(warned);
    if (update != null) {
      update.report().beforeCommit(session, content, checked);
    }
  }

  private static long count(Session session, CheckRunner runner, Check check)
      throws SQLException, IOException {
    try {
      return runner.count(check);
    } catch (SQLException e) {
      session.checkCancelled();
      throw CopyErrors.failed(
          "the check %s cannot run: %s"
              .formatted(
                  Quoting.quote(check.name()), session.database().failure(e, "").withState()));
    }
  }

  /** A replica's check that reads other tables must wait until they have been copied too. */
  private boolean applies(Session session, Check check, TableName table)
      throws SQLException, IOException {
    String written = check.table().replace('`', '"');
    boolean same =
        session.product() == Product.OTHER
            ? DriverTable.named(session, written).name().equals(table)
            : session
                .quote(TargetName.resolve(session, written))
                .equalsIgnoreCase(session.quote(table));
    return same
        && (!order().spec().replicates()
            || TableReferences.in(check.countQuery(), session.engine()).stream()
                .allMatch(name -> name.getLast().equalsIgnoreCase(table.table())));
  }

  /** Makes the query read {@code rows} wherever it names the table, through a WITH clause. */
  private static String shadowed(Session session, String query, TableName table, String rows) {
    List<SqlToken> tokens = SqlToken.of(query, session.engine());
    StringBuilder text = new StringBuilder(query);
    List<String> parts = table.parts();
    for (int i = tokens.size() - 1; i >= 0; i--) {
      int first = i;
      for (int part = parts.size() - 2;
          isName(tokens.get(i), table.table())
              && first >= 2
              && tokens.get(first - 1).text().equals(".")
              && (part < 0 || isName(tokens.get(first - 2), parts.get(part)));
          part--) {
        first -= 2;
      }
      // H2 prefers a table to a WITH clause of the same name.
      boolean selected =
          isName(tokens.get(i), table.table())
              && first > 0
              && tokens.get(first - 1).upper().equals("FROM")
              && i + 1 < tokens.size()
              && tokens.get(i + 1).upper().equals("WHERE");
      text.replace(tokens.get(first).offset(), tokens.get(i).offset(), selected ? ROWS + " " : "");
      i = first;
    }
    SqlToken first = tokens.getFirst();
    String rest =
        first.upper().equals("WITH")
            ? "," + text.substring(first.offset() + first.text().length())
            : " " + text;
    return "with %1$s as (%2$s), %3$s as (select * from %1$s)%4$s"
        .formatted(ROWS, rows, session.quote(table.table()), rest);
  }

  private static boolean isName(SqlToken token, String name) {
    return token.text().replaceAll("[`\"\\[\\]]", "").equalsIgnoreCase(name);
  }

  @Override
  public void record(Session session, TableName table) throws SQLException, IOException {
    if (update != null) {
      update.record(session);
    }
    if (appended != null) {
      appended.record(session);
    }
    if (fileOrder != null) {
      fileOrder.record(session);
    }
  }
}
