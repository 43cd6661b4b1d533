package dev.signalbox.sql.child;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.RetryPolicy;
import dev.signalbox.rows.sql.SqlHandover;
import dev.signalbox.rows.sql.SqlOrder;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.DuckDbs;
import dev.signalbox.sql.database.RejectedException;
import dev.signalbox.sql.database.Source;
import dev.signalbox.sql.database.StderrLog;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;

/**
 * Tests logins to data sources for {@code signalbox doctor}. Each input message names a data source
 * instead of a program's file. Prints one line for each as soon as its result is known: the name, a
 * tab, and the error if there is one.
 */
final class ConnectionCheck {
  private static final int HANDOVER_BYTES_MAX = 1024 * 1024;

  private ConnectionCheck() {}

  static int run(DataInputStream handovers, OutputStream results) throws IOException {
    PrintStream out = new PrintStream(results, true, StandardCharsets.UTF_8);
    List<Thread> threads = new ArrayList<>();
    while (true) {
      Optional<byte[]> next = SqlSession.readMessage(handovers, HANDOVER_BYTES_MAX);
      if (next.isEmpty()) {
        break;
      }
      SqlHandover source = SqlHandover.fromBytes(next.get());
      threads.add(
          Thread.ofPlatform()
              .name("connect-" + source.orderFile())
              .start(() -> out.println(source.orderFile() + "\t" + connect(source))));
    }
    try {
      for (Thread thread : threads) {
        thread.join();
      }
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 1;
    }
  }

  private static String connect(SqlHandover handover) {
    var order =
        new SqlOrder(new Action.Sql("", handover.orderFile()), Map.of(), "", "", RetryPolicy.NONE);
    Source source = Source.of(order, handover.connection());
    StderrLog log = new StderrLog(new PrintStream(OutputStream.nullOutputStream()));
    try {
      log.secrets().replace(source.secrets());
      Database.open(source, true, new DuckDbs(), log).close();
      return "";
    } catch (RejectedException
        | SQLException
        | RuntimeException
        | LinkageError
        | ServiceConfigurationError e) {
      // Catch this broadly, because a JDBC driver installed by an operator may throw anything.
      String message =
          e instanceof RejectedException ? String.valueOf(e.getMessage()) : e.toString();
      return log.secrets().mask(message).replaceAll("\\s+", " ");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }
}
