package dev.signalbox.server;

import dev.signalbox.server.config.ConfigLoader;
import dev.signalbox.server.config.ConfigResult;
import dev.signalbox.server.datadir.DataDir;
import dev.signalbox.server.datadir.StartException;
import dev.signalbox.server.logging.EscapingOutput;
import dev.signalbox.server.logging.LogProvider;
import dev.signalbox.server.logging.Logging;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * {@code signalbox server}. Exit codes: 0 stopped, 1 failed, 2 bad arguments or configuration, 5
 * the directory is taken.
 */
public final class Main {
  static final int FAILED = 1;
  static final int BAD_USAGE = 2;
  static final int TAKEN = 5;

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    EscapingOutput.install();
    List<String> given = List.of(arguments);
    if (!given.isEmpty() && given.getFirst().equals("worker")) {
      System.exit(WorkerProgram.run(given.subList(1, given.size())));
    }
    if (!given.isEmpty() && List.of("restore", "cluster").contains(given.getFirst())) {
      System.exit(RecoveryProgram.run(given));
    }
    LogProvider.use();
    ConfigResult config = ConfigLoader.load(given);
    // No switch: its patterns would be linked anew at each start, which takes some milliseconds.
    if (config instanceof ConfigResult.Refused refused) {
      refused.problems().forEach(System.err::println);
      System.exit(BAD_USAGE);
    } else if (config instanceof ConfigResult.Loaded loaded) {
      System.exit(serve(loaded));
    }
  }

  private static int serve(ConfigResult.Loaded loaded) throws Exception {
    Logging.level(loaded.config().logLevel().name());
    CountDownLatch ended = new CountDownLatch(1);
    try (Server server = Server.start(loaded.config(), loaded.local())) {
      Runtime.getRuntime()
          .addShutdownHook(Thread.ofPlatform().unstarted(() -> close(server, ended)));
      System.out.println(
          "ready grpc="
              + server.grpcAddress()
              + " http="
              + server.httpAddress()
              + " ui="
              + server.uiUrl()
              + " data="
              + loaded.config().dataDir());
      boolean healthy = server.awaitEnd();
      ended.countDown();
      return healthy ? 0 : FAILED;
    } catch (DataDir.TakenException e) {
      System.err.println(e.getMessage());
      return TAKEN;
    } catch (StartException e) {
      System.err.println(e.getMessage());
      return FAILED;
    }
  }

  private static void close(Server server, CountDownLatch ended) {
    // An end by itself closes the server on the main thread, which calls exit and so comes here
    // again.
    if (ended.getCount() > 0) {
      server.close();
    }
  }
}
