package dev.signalbox.server;

import dev.signalbox.server.ops.doctor.MachineCheck;
import dev.signalbox.server.platform.DataDir;
import dev.signalbox.server.platform.StartException;
import dev.signalbox.server.platform.config.ConfigLoader;
import dev.signalbox.server.platform.config.ConfigResult;
import dev.signalbox.server.platform.config.LogFormat;
import dev.signalbox.server.platform.logging.EscapingOutput;
import dev.signalbox.server.platform.logging.LogProvider;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.platform.runtime.FatalErrors;
import dev.signalbox.server.platform.runtime.SystemdService;
import dev.signalbox.server.worker.LocalWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code signalbox server} command. Exit codes: 0 stopped, 1 failed, 2 bad arguments or
 * configuration, 5 data directory in use.
 */
public final class Main {
  static final int FAILED = 1;
  static final int BAD_USAGE = 2;
  static final int TAKEN = 5;

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    EscapingOutput.install();
    shortenDnsCaches();
    List<String> given = List.of(arguments);
    if (!given.isEmpty() && given.getFirst().equals("worker")) {
      System.exit(WorkerProgram.run(given.subList(1, given.size())));
    }
    if (given.size() > 1 && given.subList(0, 2).equals(List.of("auth", "bootstrap"))) {
      System.exit(BootstrapProgram.run(given.subList(2, given.size())));
    }
    if (!given.isEmpty() && List.of("restore", "cluster").contains(given.getFirst())) {
      System.exit(RecoveryProgram.run(given));
    }
    if (!given.isEmpty() && given.getFirst().equals(MachineCheck.COMMAND)) {
      System.exit(MachineCheck.run(given.subList(1, given.size())));
    }
    LogProvider.use();
    List<String> notices = new ArrayList<>();
    ConfigResult config = ConfigLoader.load(given, notices::add);
    startLog(config, notices);
    // Avoids a pattern switch, whose bootstrap would add some milliseconds to every start.
    System.exit(config instanceof ConfigResult.Loaded loaded ? serve(loaded) : BAD_USAGE);
  }

  /** Sets up the log, and then reports the notices and errors of the configuration. */
  static void startLog(ConfigResult config, List<String> notices) {
    Logging.format(config.logFormat() == LogFormat.JSON);
    notices.forEach(System.err::println);
    if (config instanceof ConfigResult.Rejected rejected) {
      rejected.problems().forEach(problem -> Logging.fatal(problem.toString()));
    } else if (config instanceof ConfigResult.Loaded loaded) {
      Logging.level(loaded.config().logLevel().name());
    }
  }

  /** A new list in which each {@code --key=value} is two arguments. */
  static List<String> splitOptions(List<String> arguments) {
    return arguments.stream()
        .flatMap(each -> Stream.of(each.split("=", each.startsWith("--") ? 2 : 1)))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Reports why the program exits, and returns the exit code. */
  static int fail(SystemdService service, String reason, int exitCode) {
    Logging.fatal(reason);
    return service.failed(reason, exitCode);
  }

  /**
   * Shortens DNS caching, because a restarted container has a new address. With the default of 30
   * s, a worker's lease could expire before it reconnects.
   */
  private static void shortenDnsCaches() {
    Properties properties = System.getProperties();
    properties.putIfAbsent("sun.net.inetaddr.ttl", "2");
    properties.putIfAbsent("sun.net.inetaddr.negative.ttl", "1");
    properties.putIfAbsent("networkaddress.cache.ttl", "2"); // gRPC reads this system property.
  }

  private static int serve(ConfigResult.Loaded loaded) throws Exception {
    SystemdService service = SystemdService.start();
    FatalErrors.install(service);
    CountDownLatch ended = new CountDownLatch(1);
    try (Server server = Server.start(loaded.config(), loaded.local(), service, LocalWorker::new)) {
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
      service.ready();
      boolean healthy = server.awaitEnd();
      ended.countDown();
      return healthy ? 0 : service.failed(server.failureReason(), FAILED);
    } catch (DataDir.TakenException e) {
      return fail(service, String.valueOf(e.getMessage()), TAKEN);
    } catch (StartException e) {
      return fail(service, String.valueOf(e.getMessage()), FAILED);
    }
  }

  private static void close(Server server, CountDownLatch ended) {
    // This shutdown hook also runs after the server has stopped by itself and is already closed.
    if (ended.getCount() > 0) {
      server.close();
    }
  }
}
