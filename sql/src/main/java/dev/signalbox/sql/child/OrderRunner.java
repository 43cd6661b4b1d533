package dev.signalbox.sql.child;

import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import dev.signalbox.rows.sql.OriginWarning;
import dev.signalbox.rows.sql.SqlBindings;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbStatements;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.split.Defect;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.SplitProgram;
import dev.signalbox.sql.split.Splitter;
import dev.signalbox.sql.split.SqlToken;
import dev.signalbox.sql.split.Statement;
import java.io.DataInputStream;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the statements of a {@link SqlOrder} in sequence, and stops at the first failure. */
final class OrderRunner {
  /** The statements to run, by their numbers; both are included. */
  record Range(int from, int to) {
    static final Range ALL = new Range(1, Integer.MAX_VALUE);
  }

  /** The request. Its references are bound once the database's dialect is known. */
  private SqlOrder order;

  private final Range range;
  private final FrameOutput output;
  private final SqlOutputs taskOutputs;
  private final StderrLog terminal;
  private final Cancellation cancellation;

  private @Nullable SplitProgram program;
  private @Nullable ChainStage stage;
  private @Nullable Copy copy;
  private @Nullable ViewOrder views;
  private List<Check> checks = List.of();
  private ModelLocation location = ModelLocation.OWN;
  private JobOrigin origin = JobOrigin.CURRENT;
  private boolean allowsMissingTables;
  private Map<String, String> advice = Map.of();

  /** How many statements have succeeded. */
  private int done;

  OrderRunner(
      SqlOrder order,
      Range range,
      FrameOutput output,
      StderrLog terminal,
      Cancellation cancellation) {
    this.order = order;
    this.range = range;
    this.output = output;
    this.taskOutputs =
        new SqlOutputs(
            order.valuesFile(), SqlBindings.takeFrom(new TreeMap<>(order.params())).typedOutputs());
    this.terminal = terminal;
    this.cancellation = cancellation;
  }

  /** Runs only one part of a script that is split at its TO RUN statements. */
  void restrictTo(ChainStage own) {
    stage = own;
    taskOutputs.putAll(own.earlierOutputs(order.params()));
  }

  /** Sends the last statement's rows to the copy instead of the output. */
  void copyTo(Copy target) {
    copy = target;
  }

  /** Names the checks that the program consists of. */
  void explain(List<Check> all) {
    checks = all;
  }

  void follow(JobOrigin given) {
    origin = given;
  }

  void followViews(ViewOrder wanted) {
    views = wanted;
  }

  void allowMissingTables(boolean allowed) {
    allowsMissingTables = allowed;
  }

  void storeIn(ModelLocation chosen) {
    location = chosen;
  }

  void finishCopy() throws RejectedException, InterruptedException, IOException {
    output.flush();
    try {
      if (hasFatalOwnWarning()) {
        throw new RejectedException(ErrorCode.COPY_FAILED, "the warning has stopped the copy");
      }
      taskOutputs.replace(Objects.requireNonNull(copy).finish(taskOutputs.values()));
    } catch (RejectedException e) {
      reportFatalWarnings();
      throw e;
    }
    taskOutputs.write(terminal.takeWarnings());
  }

  private boolean hasFatalOwnWarning() {
    String text = taskOutputs.values().getOrDefault(Warning.OUTPUT, "");
    return !text.isEmpty() && terminal.rejects(Warning.ofOutput(text));
  }

  /** Returns whether a warning fails the task. The run then gets the warnings, but no outputs. */
  private boolean reportFatalWarnings() throws RejectedException {
    boolean fails = hasFatalOwnWarning() || terminal.failsTask(List.of());
    if (fails) {
      taskOutputs.replace(Map.of());
      taskOutputs.write(terminal.takeWarnings());
    }
    return fails;
  }

  /** Whether all statements appear to be read-only when parsed as DuckDB SQL. */
  boolean mayStartReadOnly() {
    // If a statement turns out to write, the database is reopened, which repeats the setup SQL.
    // With statement retries the setup must not be repeated, so such a task starts writable.
    boolean mayReopen = order.statementRetry().count() == 0 || order.sql().setup().isEmpty();
    return mayReopen
        && split(Dialect.DUCKDB).statements().stream().allMatch(DuckDbStatements::looksLikeQuery);
  }

  /** Binds the references on the first call, and returns the program's text. */
  private String bind(Database database) throws RejectedException {
    BoundProgram bound = BoundProgram.of(order, checks, database);
    if (!bound.order().equals(order)) {
      order = bound.order();
      checks = bound.checks();
      advice = bound.advice();
      program = null;
    }
    return order.sql().text();
  }

  private SplitProgram split(Dialect dialect) {
    if (program == null) {
      // A range counts the statements as its Argo workflow has split them.
      boolean apart =
          origin == JobOrigin.BEFORE_0_6 && dialect == Dialect.SQLSERVER && range.equals(Range.ALL);
      program =
          apart
              ? Splitter.splitApart(order.sql().text(), dialect)
              : Splitter.split(order.sql().text(), dialect);
    }
    return program;
  }

  /** Either way of sending a batch can be the reason for a failure. */
  private void warnOfBatches(String text, Dialect dialect) {
    if (dialect == Dialect.SQLSERVER
        && range.equals(Range.ALL)
        && !Splitter.split(text, dialect).equals(Splitter.splitApart(text, dialect))) {
      OriginWarning.of(
              origin,
              "the statements between two GO lines are sent one by one",
              "they are sent together")
          .ifPresent(terminal::line);
    }
  }

  /**
   * Runs the remaining statements, then those of {@code input}, on a new connection. Returns
   * whether all succeeded. An IOException means that the output is closed.
   */
  boolean run(Database database, Optional<DataInputStream> input)
      throws RejectedException, SQLException, IOException, InterruptedException {
    String text = bind(database);
    try {
      if (checks.stream().anyMatch(check -> CheckRunner.runsAlone(check, database.dialect()))) {
        new BoundProgram(order, checks).setUp(database, terminal, cancellation);
        finish(database);
        return true;
      }
      return runStatements(database, text, input);
    } catch (RejectedException | SQLException e) {
      advise(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Logs the advice for each name in a failed statement, or in an error. */
  private void advise(String failed) {
    advice.keySet().stream().filter(failed::contains).map(advice::get).forEach(terminal::line);
  }

  private boolean runStatements(Database database, String text, Optional<DataInputStream> input)
      throws RejectedException, SQLException, IOException, InterruptedException {
    List<Statement> statements = split(database.dialect()).statements();
    rejectUnrunnable(split(database.dialect()), database.dialect());
    ExtendedStatements extended =
        ExtendedStatements.check(text, statements, database.dialect(), stage);
    if (copy != null) {
      requireFinalQuery(statements, database.dialect());
    }
    Range own = extended.range(range);
    done = Math.max(done, own.from() - 1);
    new SessionSetup(order.sql().setup(), order.params(), terminal, cancellation).run(database);
    if (copy != null) {
      copy.check(database);
    }
    if (reportFatalWarnings()) {
      return false;
    }
    extended.storeIn(location, statements, database, terminal, cancellation);
    StatementRunner runner =
        new StatementRunner(database, output, taskOutputs, terminal, cancellation);
    runner.use(extended);
    runner.allowMissingTables(allowsMissingTables);
    if (copy != null) {
      runner.copyTo(copy, statements.size());
    }
    StatementRetry retry = new StatementRetry(order, database, runner, terminal, cancellation);
    for (; done < Math.min(own.to(), statements.size()); done++) {
      Statement statement = statements.get(done);
      if (cancellation.cancelled()) {
        return false;
      }
      StatementRunner.Ended end = retry.run(statement, statements.subList(0, done));
      output.write(end.frame());
      Optional<Failure> failure = end.failure();
      if (failure.isPresent()) {
        report(text, statement, failure.get(), database.dialect());
      }
      // A copy reports its warnings when it finishes.
      boolean copies = copy != null && statement.number() == statements.size();
      if ((!copies && reportFatalWarnings()) || failure.isPresent()) {
        return false;
      }
    }
    boolean whole = input.isEmpty() || runInput(database, statements.size(), input.get());
    if (whole) {
      finish(database);
    }
    return whole;
  }

  private void report(String text, Statement statement, Failure failure, Dialect dialect)
      throws IOException {
    // Flush the results first, because the error on stderr refers to them.
    output.flush();
    warnOfBatches(text, dialect);
    advise(statement.body().text());
    boolean last = statement.number() == split(dialect).statements().size();
    String after = last ? "" : "\nThe statements after it did not run.";
    terminal.line(FailureReport.ofStatement(text, statement, failure) + after);
  }

  private void finish(Database database) throws RejectedException, SQLException, IOException {
    CheckRunner runner = new CheckRunner(database, terminal, cancellation, sql -> sql);
    output.flush();
    for (int i = 0; i < checks.size(); i++) {
      String counted = taskOutputs.values().getOrDefault(Check.COUNT_OUTPUT + i, "");
      long count =
          counted.matches("[0-9]+") ? Long.parseLong(counted) : runner.count(checks.get(i));
      taskOutputs.putAll(Map.of(Check.COUNT_OUTPUT + i, Long.toString(count)));
      runner.explain(checks.get(i), count);
    }
    warnIfUncommitted(database);
    if (views != null) {
      reportViews(database, views);
    }
    if (copy == null) {
      taskOutputs.write(terminal.takeWarnings());
    }
  }

  /** The program has done its work, so a database without a catalog of views does not fail it. */
  private void reportViews(Database database, ViewOrder wanted) {
    try {
      List<String> read =
          ViewTables.readBy(database, order.sql().setup() + "\n;\n" + order.sql().text(), wanted);
      if (!read.isEmpty()) {
        taskOutputs.putAll(Map.of(ViewOrder.OUTPUT, JsonArray.of(read)));
      }
    } catch (SQLException e) {
      terminal.line(
          "Cannot look up views. If the program reads a replica through one, add the replica to \"reads\": "
              + e.getMessage());
    }
  }

  /** Rejects DELETE … RETURNING etc.: the source commits first, so a failed copy loses rows. */
  private static void requireFinalQuery(List<Statement> statements, Dialect dialect)
      throws RejectedException {
    if (statements.isEmpty()
        || statements.getLast().kind() != Statement.Kind.QUERY
        || returnsChanges(statements.getLast(), dialect)) {
      throw new RejectedException(
          ErrorCode.COPY_INVALID,
          "with \"into\", the last statement must be a query that changes no rows. No statement of the program was run.");
    }
  }

  private static boolean returnsChanges(Statement statement, Dialect dialect) {
    List<String> words =
        SqlToken.of(statement.body().text(), dialect).stream().map(SqlToken::upper).toList();
    return words.contains("RETURNING")
        && Stream.of("INTO", "UPDATE", "DELETE").anyMatch(words::contains);
  }

  private boolean runInput(Database database, int before, DataInputStream from)
      throws SQLException, IOException {
    SqlSession session = new SqlSession(from, output, taskOutputs, terminal, cancellation);
    session.storeIn(location);
    return session.run(database, before);
  }

  /** Rejects psql commands and unterminated COPY data before anything runs. */
  static void rejectUnrunnable(SplitProgram program, Dialect dialect) throws RejectedException {
    if (dialect == Dialect.POSTGRES && !program.defects().isEmpty()) {
      Defect first = program.defects().getFirst();
      throw new RejectedException(
          ErrorCode.SQL_SYNTAX,
          "line %s, column %s: %s. No statement of the program was run."
              .formatted(first.place().line(), first.place().column(), first.message()));
    }
  }

  private void warnIfUncommitted(Database database) {
    try {
      if (database.inTransaction()) {
        terminal.line(
            WarningCode.SQL_OPEN_TRANSACTION.prefix()
                + "The program ended with an open transaction, which was rolled back. End it with"
                + " COMMIT.");
      }
    } catch (SQLException e) {
      terminal.line("Cannot determine whether a transaction was still open: " + e.getMessage());
    }
  }
}
