package dev.signalbox.e2e.soak;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.e2e.soak.SoakLoad.Action;
import dev.signalbox.e2e.soak.Verdict.Sample;
import dev.signalbox.e2e.support.Ports;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * {@code ./dev soak}; see docs/development/benchmarks.md. The clients rest at the end of each round
 * until the retention has passed, so that a series' lowest value does not depend on the load.
 */
final class Soak {
  private static final int ROUND_S = 180;
  private static final int BUSY_S = 115;
  private static final int SAMPLE_S = 30;

  private final SoakCluster cluster;
  private final SoakLoad load;
  private final long seconds;
  private final long startNs = System.nanoTime();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  private Soak(SoakCluster cluster, SoakLoad load, long seconds) {
    this.cluster = cluster;
    this.load = load;
    this.seconds = seconds;
  }

  public static void main(String[] arguments) throws Exception {
    Map<String, Integer> options = new TreeMap<>(Map.of("--minutes", 90, "--port", 0));
    for (int i = 0; i < arguments.length; i += 2) {
      String value = i + 1 < arguments.length ? arguments[i + 1] : "";
      if (!value.matches("[1-9]\\d{0,4}")
          || options.put(arguments[i], Integer.valueOf(value)) == null) {
        System.err.println("usage: ./dev soak [--minutes N] [--port P]");
        System.exit(2);
      }
    }
    int port = options.getOrDefault("--port", 0);
    List<String> violations =
        run(60L * options.getOrDefault("--minutes", 0), port == 0 ? Ports.reserve() : port);
    violations.stream().limit(100).forEach(each -> System.out.println("VIOLATION " + each));
    System.out.println(
        violations.isEmpty() ? "PASSED" : "FAILED: " + violations.size() + " violations");
    System.exit(violations.isEmpty() ? 0 : 1);
  }

  private static List<String> run(long seconds, int port) throws Exception {
    Path temporary = Files.createDirectories(Path.of(System.getenv("TMPDIR")));
    Path directory = temporary.resolve("..").normalize();
    System.out.println("logs and samples are in " + directory);
    AtomicInteger alerts = new AtomicInteger();
    var receiver =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 6), 0);
    receiver.createContext(
        "/",
        exchange -> {
          try (exchange) {
            alerts.incrementAndGet();
            exchange.sendResponseHeaders(204, -1);
          }
        });
    receiver.start();
    try (var cluster = new SoakCluster(directory, port, "http://127.0.0.1:" + (port + 6));
        var file =
            new PrintWriter(Files.newBufferedWriter(directory.resolve("samples.tsv")), true)) {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(cluster)));
      Soak soak = new Soak(cluster, new SoakLoad(cluster, directory), seconds);
      soak.exercise(new SoakSampler(cluster, temporary, directory.resolve("heap")), file);
      System.out.println(alerts + " alerts");
      if (alerts.get() == 0) {
        soak.violations.add("no alert arrived");
      }
      return soak.violations;
    } finally {
      receiver.stop(0);
    }
  }

  /** Task supervisors would outlive a Ctrl-C. */
  private static void close(SoakCluster cluster) {
    try {
      cluster.close();
    } catch (IOException e) {
      System.err.println("cannot stop the cluster: " + e);
    }
  }

  private void exercise(SoakSampler sampler, PrintWriter file) throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (SoakLoad.Client client : load.clients()) {
      threads.add(
          repeat(
              number -> {
                client.action().perform(number);
                Thread.sleep(client.pauseMs());
                if (now() % ROUND_S >= BUSY_S) {
                  sleepUntil(Math.ceilDiv(now(), ROUND_S) * ROUND_S);
                }
              }));
    }
    threads.add(repeat(this::kill));
    threads.add(
        repeat(
            _ -> {
              load.approveAll();
              Thread.sleep(3_000);
            }));
    List<Sample> samples = new ArrayList<>();
    while (isRunning()) {
      // The last sample of a round comes shortly before the clients resume.
      sleepUntil((now() + 10) / SAMPLE_S * SAMPLE_S + SAMPLE_S - 10);
      long second = now();
      Sample sample = new Sample(second, load.runs.get(), sampler.measure(second, victim()));
      samples.add(sample);
      sample.values().forEach((name, value) -> file.println(second + "\t" + name + "\t" + value));
      file.println(second + "\truns\t" + sample.runs());
    }
    for (Thread thread : threads) {
      thread.join();
    }
    if (violations.isEmpty()) {
      checkWork();
      violations.addAll(Verdict.growth(samples, seconds));
    }
  }

  /** The only server that is killed after the first two rounds. */
  private TestServer victim() {
    return cluster.servers.getLast();
  }

  /** The other nodes stay up after the second round, so that their leaks add up. */
  private void kill(int round) throws Exception {
    sleepUntil((long) round * ROUND_S + 40);
    if (!isRunning() || (round > 1 && round % 2 == 0)) {
      return;
    }
    TestServer server = round < 2 ? cluster.leader() : victim();
    // Shorter or longer than the lease.
    int downS = round % 4 == 1 ? 45 : 5;
    say("killing " + server.dataDir().getFileName() + " for " + downS + " s");
    server.kill();
    Thread.sleep(Duration.ofSeconds(downS));
    server.restart();
    if (round == 0) {
      say("killing the worker and its supervisor");
      cluster.killWorkerAndItsSupervisor();
    }
  }

  private void checkWork() throws Exception {
    load.expectTicks();
    long end = now() + SoakCluster.TIMEOUT.toSeconds();
    List<String> found;
    do {
      load.approveAll();
      Thread.sleep(10_000);
      found = Verdict.work(load.expected, load.witnessed());
    } while (now() < end && found.stream().anyMatch(each -> each.startsWith("lost")));
    violations.addAll(found);
    var kinds =
        load.expected.stream()
            .collect(
                Collectors.groupingBy(
                    item -> item.split("-", -1)[0], TreeMap::new, Collectors.counting()));
    say(load.runs + " runs; checked items: " + kinds);
    for (TestServer server : cluster.servers) {
      if (!server.isAlive()) {
        violations.add(server.dataDir().getFileName() + " has exited");
      }
    }
  }

  /** Performs an action until the end. Its failure ends the test. */
  private Thread repeat(Action action) {
    return Thread.startVirtualThread(
        () -> {
          try {
            for (int number = 0; isRunning(); number++) {
              action.perform(number);
            }
          } catch (Exception | AssertionError e) {
            violations.add(e.toString());
          }
        });
  }

  private boolean isRunning() {
    return now() < seconds && violations.isEmpty();
  }

  private void sleepUntil(long second) throws InterruptedException {
    while (now() < second && isRunning()) {
      Thread.sleep(250);
    }
  }

  private long now() {
    return Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
  }

  private void say(String text) {
    System.out.printf("%d:%02d %s%n", now() / 60, now() % 60, text);
  }
}
