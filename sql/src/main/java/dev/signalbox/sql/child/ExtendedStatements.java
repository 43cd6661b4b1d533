package dev.signalbox.sql.child;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.spi.Extensions;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DropIn;
import dev.signalbox.sql.database.Failure;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.extended.Attributes;
import dev.signalbox.sql.extended.Checker;
import dev.signalbox.sql.extended.ExtendedException;
import dev.signalbox.sql.extended.ExtendedStatement;
import dev.signalbox.sql.extended.Parser;
import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Statement;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed and validated extended statements of a script, such as TO TRAIN. The module {@code
 * ml}, which runs them, is not loaded for a script of plain SQL.
 */
final class ExtendedStatements {
  private static final String NOTHING_RAN = "No statement of the program was run.";

  /** Statements that may make a previously unwritable table writable. */
  private static final Pattern PREPARES_STORE =
      Pattern.compile(
          "(?i)(use|set|grant|call|execute|begin|create\\s+(schema|database|namespace|catalog))\\b");

  /** By offset in the script, because an interactive session renumbers its statements. */
  private final Map<Integer, ExtendedStatement> parsed = new HashMap<>();

  private @Nullable ExtendedSql extension;

  private @Nullable ChainStage stage;
  private ModelLocation location = ModelLocation.OWN;

  /** The numbers of the TO RUN statements. */
  private final List<Integer> runs = new ArrayList<>();

  private ExtendedStatements() {}

  /** Parses all extended statements, and rejects any that is invalid or cannot run here. */
  static ExtendedStatements check(String text, List<Statement> statements, Dialect dialect)
      throws RejectedException {
    return check(text, statements, dialect, null);
  }

  /** Validates extended statements. TO RUN needs {@code stage}, the script's part to run. */
  static ExtendedStatements check(
      String text, List<Statement> statements, Dialect dialect, @Nullable ChainStage stage)
      throws RejectedException {
    ExtendedStatements all = new ExtendedStatements();
    all.stage = stage;
    for (Statement statement : statements) {
      if (statement.kind() == Statement.Kind.EXTENDED) {
        try {
          ExtendedStatement one = Parser.parse(text, statement, dialect);
          Checker.check(one);
          if (one instanceof ExtendedStatement.Run run) {
            all.addRun(run, statement);
          }
          all.parsed.put(statement.body().startOffset(), one);
        } catch (ExtendedException e) {
          String report = FailureReport.ofInvalid(text, statement, failure(e, statement));
          throw new RejectedException(report + (statements.size() > 1 ? "\n" + NOTHING_RAN : ""));
        }
      }
    }
    if (!all.parsed.isEmpty()) {
      all.extension = load();
    }
    return all;
  }

  private void addRun(ExtendedStatement.Run run, Statement statement) {
    if (stage == null) {
      throw new ExtendedException(
          ErrorCode.TO_RUN_INVALID,
          "TO RUN must be in the text that is submitted, so it cannot run at the"
              + " prompt, in a template or in a file over 2 MiB. Use signalbox sql -e, or the sql"
              + " key of a job.",
          run.image().offset());
    }
    runs.add(statement.number());
  }

  /** The requested statement range, or this process's part if the script is split at TO RUN. */
  OrderRunner.Range range(OrderRunner.Range asked) throws RejectedException {
    return stage == null ? asked : stage.range(runs);
  }

  private static ExtendedSql load() throws RejectedException {
    try {
      return Extensions.require(ExtendedSql.class);
    } catch (IllegalStateException | ServiceConfigurationError | LinkageError e) {
      throw new RejectedException(
          ErrorCode.SQL_EXTENDED_UNAVAILABLE,
          "this installation cannot run extended statements such as TO TRAIN, because"
              + " it lacks the model libraries. Install the wheels with the extra"
              + " signalbox-cli[models], or use a complete package or image. "
              + NOTHING_RAN);
    }
  }

  /** Sets the database for models and results, and rejects one that cannot store them. */
  void storeIn(
      ModelLocation chosen,
      List<Statement> statements,
      Database database,
      StderrLog log,
      Cancellation cancellation)
      throws RejectedException, SQLException, IOException {
    location = chosen;
    if (parsed.size() == runs.size()) {
      if (chosen.other() != null) {
        throw new RejectedException(
            ErrorCode.COPY_INVALID,
            "\"into\" needs a \"table\", because the program has no extended statement such as TO TRAIN. "
                + NOTHING_RAN);
      }
      return;
    }
    try (Database other =
        chosen.open(parsed.values().stream().allMatch(each -> each.written().isEmpty()))) {
      Database store = other == null ? database : other;
      requireSupported(store);
      for (Statement each : statements) {
        if (other == null
            && (!(store instanceof DropIn)
                || PREPARES_STORE.matcher(each.body().text()).lookingAt())) {
          break;
        }
        if (each.kind() == Statement.Kind.EXTENDED && !runs.contains(each.number())) {
          Objects.requireNonNull(extension)
              .checkStore(
                  new ExtendedSql.Context(
                      database,
                      each,
                      _ -> 0,
                      log,
                      cancellation,
                      parsed(each),
                      store,
                      chosen.run()));
        }
      }
    } catch (ExtendedException e) {
      throw new RejectedException(
          String.valueOf(e.getMessage()).replaceFirst("\\.?$", ". ") + NOTHING_RAN);
    }
  }

  private static void requireSupported(Database store) {
    if (store instanceof DropIn driver
        && driver.engine() != Dialect.TRINO
        && driver.engine() != Dialect.SPARK) {
      throw new ExtendedException(
          ErrorCode.MODEL_UNSUPPORTED_DATABASE,
          "models and results can be stored only in DuckDB, SQLite, PostgreSQL, MySQL, MariaDB, Trino and Spark. Name such a data source with --into-datasource, or with \"into: {datasource: NAME}\" in a job.");
    }
  }

  long run(
      Database database,
      Statement source,
      Database.ResultReader results,
      StderrLog log,
      Cancellation cancellation)
      throws SQLException, IOException {
    ExtendedStatement statement = parsed(source);
    try (Database other = location.open(statement.written().isEmpty())) {
      return run(
          new ExtendedSql.Context(
              database,
              source,
              results,
              log,
              cancellation,
              statement,
              other == null ? database : other,
              location.run()));
    }
  }

  private long run(ExtendedSql.Context context) throws SQLException, IOException {
    ExtendedStatement statement = context.statement();
    if (statement instanceof ExtendedStatement.Run run) {
      return Objects.requireNonNull(stage).run(run, context);
    }
    List<String> ignored = Attributes.of(statement).ignored();
    if (!ignored.isEmpty()) {
      context
          .log()
          .line("These attributes have no effect in Signalbox: " + String.join(", ", ignored));
    }
    return Objects.requireNonNull(extension).run(statement, context);
  }

  private ExtendedStatement parsed(Statement statement) {
    return Objects.requireNonNull(parsed.get(statement.body().startOffset()));
  }

  /** Maps an error position from the generated SQL to the user's query that it contains. */
  Failure locate(Failure failure, String sql, Statement statement) {
    String body = statement.body().text();
    String select = parsed(statement).select();
    int lineStart = 0;
    for (int line = 1; line < failure.line(); line++) {
      lineStart = sql.indexOf('\n', lineStart) + 1;
    }
    int within = lineStart + Math.max(0, failure.column()) - sql.indexOf(select);
    if (failure.line() == 0 || select.isEmpty() || !sql.contains(select) || within < 0) {
      return Failure.withoutPlace(failure.message(), failure.sqlState());
    }
    int offset = Math.min(within, select.length());
    Failure at = Failure.at(failure.message(), failure.sqlState(), body, offset);
    return failure.column() < 0 ? new Failure(at.message(), at.sqlState(), at.line(), -1) : at;
  }

  static Failure failure(ExtendedException error, Statement statement) {
    String message = String.valueOf(error.getMessage());
    Statement.Part body = statement.body();
    return error.offset() < body.startOffset() || error.offset() > body.endOffset()
        ? Failure.withoutPlace(message, "")
        : Failure.at(message, "", body.text(), error.offset() - body.startOffset());
  }
}
