package dev.signalbox.sql.child;

import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.job.SqlSteps;
import dev.signalbox.rows.sql.ContainerOrder;
import dev.signalbox.rows.sql.FrameLine;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.database.Cancellation;
import dev.signalbox.sql.database.StderrLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs one {@link ContainerOrder} in a container, and logs {@link FrameLine}s. */
public final class ContainerProgram {
  private static final String ASSETS = "SIGNALBOX_ASSETS";
  private static final long SPOOL_POLL_MS = 50;

  private ContainerProgram() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    SqlProgram.prepareProcess();
    // The start script passes the container's stdout as our stdin. That is the only free descriptor
    // that Java can write to without opening it, and only root may open a container's pipes.
    ContainerLog log =
        new ContainerLog(
            new FileOutputStream(FileDescriptor.in),
            number(FrameLine.LOG_BYTES_VARIABLE, Long.MAX_VALUE));
    StderrLog terminal = new StderrLog(new PrintStream(log.text(), true, StandardCharsets.UTF_8));
    System.setOut(terminal.stream());
    Cancellation cancellation = Cancellation.ofProcess();
    cancellation.begin();
    int code = 2;
    try {
      byte[] order = Files.readAllBytes(Path.of(variable(ContainerOrder.VARIABLE)));
      code =
          run(
              ContainerOrder.fromBytes(order),
              new SqlProgram(terminal, cancellation, log.frames()));
    } catch (IOException | MalformedException e) {
      terminal.line(ErrorCode.SQL_INVALID_INPUT.message("cannot read the SQL request: " + e));
    }
    log.end();
    cancellation.end();
    while (!cancellation.ofProgram() && Files.exists(Path.of(FrameLine.SPOOL_FILE))) {
      Thread.sleep(SPOOL_POLL_MS);
    }
    System.exit(code);
  }

  private static int run(ContainerOrder order, SqlProgram program) {
    System.setProperty("signalbox.sql.memory", order.memoryBytes() + "B");
    System.setProperty("signalbox.sql.output", Long.toString(order.outputBytesMax()));
    Map<String, String> params = new TreeMap<>(order.params());
    if (Files.isDirectory(Path.of(variable(ASSETS)))) {
      params.put(ASSETS, variable(ASSETS));
    }
    // A container has no default database. The path only sets where an in-memory database spills.
    SqlOrder wanted =
        new SqlOrder(
            order.sql(),
            params,
            "/tmp/default.duckdb",
            variable("SIGNALBOX_VALUES"),
            order.statementRetry());
    OrderRunner.Range range =
        new OrderRunner.Range(
            (int) number(SqlSteps.FROM_VARIABLE, 1),
            (int) number(SqlSteps.TO_VARIABLE, Integer.MAX_VALUE));
    return program.code(
        variable(ContainerOrder.VARIABLE),
        () -> program.run(wanted, range, order.connection(), Optional.empty()));
  }

  private static String variable(String name) {
    return System.getenv().getOrDefault(name, "");
  }

  private static long number(String name, long otherwise) {
    return variable(name).isEmpty() ? otherwise : Long.parseLong(variable(name));
  }
}
