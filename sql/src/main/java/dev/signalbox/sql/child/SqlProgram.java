package dev.signalbox.sql.child;

import dev.signalbox.core.access.SourceLogin;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Datasource;
import dev.signalbox.core.job.JobOrigin;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.SecretOutput;
import dev.signalbox.core.warning.Strictness;
import dev.signalbox.rows.sql.CheckList;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.rows.sql.SqlHandover;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DatabaseTransfer;
import dev.signalbox.sql.database.DuckDbs;
import dev.signalbox.sql.database.ParquetSample;
import dev.signalbox.sql.database.ReadOnlyException;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Source;
import dev.signalbox.sql.database.StderrLog;
import dev.signalbox.sql.database.Workdir;
import java.io.DataInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.stream.Stream;

/**
 * The SQL process. It runs programs one after another, each isolated on its own connection. It
 * reads a {@link SqlHandover} for each from stdin, and writes only frames to stdout and messages to
 * stderr. It then writes the program's exit code as one byte to stdin, which is a socket. It exits
 * with that code instead after its last program, or if it cannot be reused. The last program may
 * read {@link SqlSession further statements} from stdin. Codes: 0 if all statements succeeded, 1 if
 * one failed or the program could not run, 2 for an unreadable handover.
 *
 * <p>System properties: {@code signalbox.sql.memory} and {@code signalbox.sql.threads} limit the
 * engine (1GB, 2); {@code signalbox.sql.frames} is a file for the frames instead of stdout; {@code
 * signalbox.sql.lock.wait.ms} is the timeout for a database file that another process has open
 * (60,000). Environment variables, which the handover overrides: {@code SIGNALBOX_SQL_URL}, {@code
 * _USER} and {@code _PASSWORD} open the data source; {@code _DRIVERS} and {@code _SQLITE} are the
 * directories of additional drivers and of SQLite's library.
 */
public final class SqlProgram {
  private static final int HANDOVER_BYTES_MAX = 1024 * 1024;

  private final StderrLog terminal;
  private final Cancellation cancellation;
  private final OutputStream frames;
  private final Workdir workdir = new Workdir();
  private final DuckDbs duckDbs = new DuckDbs();
  private final ReuseCheck reuse = new ReuseCheck();

  /**
   * Whether results may be written in column batches instead of rows. Only the parent process sets
   * this, through {@link SqlHandover}, because a task controls the environment variables.
   */
  private boolean columnBatches;

  SqlProgram(StderrLog terminal, Cancellation cancellation, OutputStream frames) {
    this.terminal = terminal;
    this.cancellation = cancellation;
    this.frames = frames;
  }

  public static void main(String[] args) {
    StderrLog terminal = StderrLog.ofProcess();
    prepareProcess();
    Cancellation cancellation = Cancellation.ofProcess();
    int code;
    try (FileOutputStream frames = frames(terminal);
        DataInputStream orders = new DataInputStream(new FileInputStream(FileDescriptor.in));
        FileOutputStream answers = new FileOutputStream(FileDescriptor.in)) {
      code =
          switch (args.length == 0 ? "" : args[0]) {
            case "connect" -> ConnectionCheck.run(orders, frames);
            case "parquet" -> ParquetSample.run(args[1], frames, terminal);
            case "xlsx" -> WorkbookSampler.run(args[1], frames, terminal);
            case "database" ->
                DatabaseTransfer.run(args[1], Path.of(args[2]), orders, frames, terminal);
            default -> new SqlProgram(terminal, cancellation, frames).serve(orders, answers);
          };
    } catch (IOException | MalformedException e) {
      terminal.line(ErrorCode.SQL_INVALID_INPUT.message("cannot read the SQL request: " + e));
      code = 2;
    }
    cancellation.end();
    System.exit(code);
  }

  static void prepareProcess() {
    // Disable driver logging, which can leak URLs. Errors still arrive as exceptions.
    System.setProperty("java.util.logging.config.file", "/dev/null");
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
  }

  /**
   * Opens the stream for results. Writes to /dev/stdout by a program or library must not corrupt
   * it, so the launcher moves the real stdout elsewhere and redirects stdout to stderr.
   */
  private static FileOutputStream frames(StderrLog terminal) throws IOException {
    System.setOut(terminal.stream());
    String path = System.getProperty("signalbox.sql.frames");
    // Append, so that a regular file is not truncated.
    return path == null
        ? new FileOutputStream(FileDescriptor.out)
        : new FileOutputStream(path, true);
  }

  /** Runs programs as the parent process requests them, and returns the process's exit code. */
  private int serve(DataInputStream orders, OutputStream answers) throws IOException {
    while (true) {
      Optional<SqlHandover> next =
          SqlSession.readMessage(orders, HANDOVER_BYTES_MAX).map(SqlHandover::fromBytes);
      if (next.isEmpty()) {
        return 0;
      }
      SqlHandover handover = next.get();
      cancellation.begin();
      int code = code(handover, handover.input() ? Optional.of(orders) : Optional.empty());
      if (handover.last() || !reuse.good() || cancellation.cancelled()) {
        return code;
      }
      cancellation.end();
      answers.write(code);
    }
  }

  private int code(SqlHandover handover, Optional<DataInputStream> input) {
    return code(
        handover.orderFile(),
        () -> {
          SqlOrder order = SqlOrder.fromBytes(Files.readAllBytes(Path.of(handover.orderFile())));
          workdir.change(handover.workdir());
          columnBatches = handover.connection().containsKey(SourceLogin.COLUMN_BATCHES);
          return run(withProgram(order), OrderRunner.Range.ALL, handover.connection(), input);
        });
  }

  private static SqlOrder withProgram(SqlOrder order) throws IOException, RejectedException {
    if (order.programFile().isEmpty()) {
      return order;
    }
    try {
      String text = Files.readString(Path.of(order.programFile()));
      return order.withProgram(text.startsWith("\ufeff") ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      throw new RejectedException(
          ErrorCode.SQL_INVALID_INPUT,
          "the SQL file is not UTF-8 text; convert it, for example with iconv. A dump of"
              + " MySQL or MariaDB is text if it was made with --hex-blob");
    }
  }

  /** Runs a program, and says whether it has succeeded. */
  interface Work {
    boolean run() throws RejectedException, SQLException, IOException, InterruptedException;
  }

  /** Runs a program and returns its exit code. Prints exceptions as messages for the user. */
  int code(String orderFile, Work work) {
    try {
      return work.run() ? 0 : 1;
    } catch (RejectedException e) {
      terminal.line(String.valueOf(e.getMessage()));
    } catch (SQLException e) {
      terminal.line(
          ErrorCode.SQL_FAILED.message(
              "the database failed outside of a statement: " + e.getMessage()));
    } catch (MalformedException e) {
      terminal.line(
          ErrorCode.SQL_INVALID_INPUT.message(
              "cannot read the SQL request " + orderFile + ": " + e));
      return 2;
    } catch (IOException e) {
      reuse.spoiled();
      terminal.line(
          ErrorCode.SQL_FAILED.message("cannot read the SQL request or write the output: " + e));
    } catch (InterruptedException e) {
      terminal.line("cancelled before the first statement");
    }
    return 1;
  }

  /**
   * Runs one program on one connection, and returns whether every statement succeeded. The data
   * source's settings come from {@code connection}, with the environment as fallback.
   */
  boolean run(
      SqlOrder order,
      OrderRunner.Range range,
      Map<String, String> connection,
      Optional<DataInputStream> input)
      throws RejectedException, SQLException, IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(System.getenv());
    // A task controls its environment, and must not redirect a login whose password it cannot read.
    settings.keySet().removeIf(key -> key.startsWith(SourceLogin.DRIVER_OPTION));
    settings.putAll(connection);
    Source source = Source.of(order, settings);
    terminal.secrets().replace(source.secrets());
    terminal
        .secrets()
        .addOutputs(
            JsonArray.items(connection.getOrDefault(SecretOutput.SETTING, "[]")).orElseThrow());
    try (FrameOutput output =
        new FrameOutput(frames, Long.getLong("signalbox.sql.output", Long.MAX_VALUE))) {
      if (columnBatches) {
        output.allowColumnBatches();
      }
      OrderRunner runner = new OrderRunner(order, range, output, terminal, cancellation);
      ChainStage.enter(settings, workdir).ifPresent(runner::restrictTo);
      ModelLocation own = new ModelLocation(null, settings.getOrDefault("SIGNALBOX_RUN", ""));
      runner.storeIn(own);
      runner.explain(CheckList.in(connection));
      runner.follow(JobOrigin.in(connection));
      ViewOrder.in(connection).ifPresent(runner::followViews);
      runner.allowMissingTables(connection.containsKey(SqlOrder.ALLOWS_MISSING_TABLE));
      terminal.begin(Strictness.in(connection));
      // A copy task writes the query's rows to a target. Take that target only from the parent
      // process's settings: a task controls the environment, and could use it to bypass the access
      // policy.
      String copy = connection.get(CopyOrder.SETTING);
      return copy == null
          ? run(runner, source, input)
          : copy(CopyOrder.decode(copy), order, runner, source, own);
    }
  }

  private boolean run(OrderRunner runner, Source source, Optional<DataInputStream> input)
      throws RejectedException, SQLException, IOException, InterruptedException {
    boolean reads = source.url().equals(Datasource.DEFAULT) && runner.mayStartReadOnly();
    try {
      return run(runner, source, reads, input);
    } catch (ReadOnlyException e) {
      // Retry with write access, because some queries write: SELECT nextval('s').
      return run(runner, source, false, input);
    }
  }

  private boolean run(
      OrderRunner runner, Source source, boolean reads, Optional<DataInputStream> input)
      throws RejectedException, SQLException, IOException, InterruptedException {
    try (Database database = open(source, reads)) {
      return runner.run(database, input);
    }
  }

  private Database open(Source source, boolean reads)
      throws RejectedException, InterruptedException {
    Database database = Database.open(source, reads, duckDbs, terminal);
    reuse.used(database);
    return database;
  }

  private boolean copy(
      CopyOrder wanted, SqlOrder order, OrderRunner runner, Source source, ModelLocation own)
      throws RejectedException, SQLException, IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(wanted.target());
    settings.put("SIGNALBOX_SQL_DRIVERS", source.drivers());
    Source memory = Source.of(order.on(CopySpec.LOAD.datasource()), Map.of());
    Source target =
        wanted.spec().datasource().isEmpty()
            ? memory
            : Source.of(order.on(wanted.spec().datasource()), settings);
    terminal
        .secrets()
        .replace(Stream.concat(source.secrets().stream(), target.secrets().stream()).toList());
    if (wanted.spec().storesModels()) {
      runner.storeIn(own.in(target, source, reads -> open(target, reads)));
      return run(runner, source, Optional.empty());
    }
    try (Copy copy =
        Copy.load(
            new Copy.Context(
                wanted,
                target,
                !wanted.spec().loads() && target.isSameAs(source),
                memory,
                each -> open(each, false),
                Path.of(workdir.current()),
                terminal,
                cancellation,
                order,
                source))) {
      runner.copyTo(copy);
      if (!wanted.spec().loads()
          && !wanted.spec().replicates()
          && !run(runner, source, Optional.empty())) {
        return false;
      }
      runner.finishCopy();
      return true;
    }
  }
}
