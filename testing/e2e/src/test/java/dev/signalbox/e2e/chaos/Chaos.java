package dev.signalbox.e2e.chaos;

import dev.signalbox.e2e.chaos.ChaosFaults.Kind;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Rack;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.opentest4j.TestAbortedException;

/**
 * {@code ./dev chaos}: a secured cluster on separate machines, under load and random faults. See
 * docs/operations/guarantees.md.
 *
 * @param duration the faults continue for at least this long, and until each kind has happened
 * @param build the checkout or release that the servers run, unless a bug is planted
 * @param archived whether {@link ChaosArchive} takes part
 */
record Chaos(
    long seed,
    Duration duration,
    List<Kind> faults,
    @Nullable PlantedBug bug,
    Path build,
    boolean archived) {
  static final int SLOTS = 3;

  /** All clients share this generator, so thread scheduling decides who draws which number. */
  static final Random CLIENT_RANDOM = new Random(1);

  static final String FOLLOWED = "runs followed to their end";
  static final String SCHEDULED = "runs started by the schedule";
  static final String QUEUE_FULL = "starts that filled the queue";
  static final String WORKER_FULL = "starts that filled a worker";
  private static final String SNAPSHOTS = "snapshots installed";

  /** Counters that must be nonzero after a run with all faults, to prove its coverage. */
  private static final List<String> REQUIRED =
      List.of(
          SCHEDULED,
          QUEUE_FULL,
          WORKER_FULL,
          SNAPSHOTS,
          "runs SUCCEEDED",
          "attempts FAILED",
          "attempts LOST");

  private static final int RUNS_PER_FAULT_MIN = 3;

  static final List<Kind> ALL_FAULTS = List.of(Kind.values());

  Chaos(long seed, Duration duration, List<Kind> faults, @Nullable PlantedBug bug) {
    this(seed, duration, faults, bug, Launcher.root(), false);
  }

  /**
   * The duration of a worker's lease on its tasks. It is short, so that faults can outlast it. A
   * supervisor stall must instead fit within the lease, so a test of only that fault uses a longer
   * one.
   */
  int leaseMs() {
    return faults.equals(List.of(Kind.STALLED_SUPERVISOR)) ? 6_000 : 4_000;
  }

  private boolean hasDatasets() {
    return build.equals(Launcher.root());
  }

  List<String> serverOptions(int slots) {
    return List.of(
        "--lease=" + leaseMs() + "ms",
        // Compare replicas rarely: each comparison hashes the whole state, even during log replay.
        "--compare-every=500",
        "--docker.host=none",
        "--worker.slots=" + slots,
        "--queues.limited.concurrency=" + ChaosJob.QUEUE_LIMIT);
  }

  public static void main(String[] arguments) throws Exception {
    try {
      System.exit(parse(arguments).run().violations().isEmpty() ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.printf(
          "%s%nusage: ./dev chaos [--minutes N] [--seed S] [--faults KIND,...] [--plant BUG]"
              + " [--build DIR] [--archive on]%nkinds: %s%nbugs: %s%n",
          e.getMessage(), ALL_FAULTS, List.of(PlantedBug.values()));
    } catch (TestAbortedException e) {
      System.err.println("DID NOT RUN: " + e.getMessage());
    }
    System.exit(2);
  }

  private static Chaos parse(String[] arguments) {
    long seed = ThreadLocalRandom.current().nextLong(1_000_000);
    long minutes = 1;
    boolean archived = false;
    PlantedBug bug = null;
    List<Kind> faults = null;
    Path build = Launcher.root();
    for (int i = 0; i < arguments.length; i += 2) {
      String value = i + 1 < arguments.length ? arguments[i + 1] : "";
      switch (arguments[i]) {
        case "--seed" -> seed = Long.parseLong(value);
        case "--minutes" -> minutes = Long.parseLong(value);
        case "--plant" -> bug = named(PlantedBug.values(), value);
        case "--faults" ->
            faults =
                Stream.of(value.split(",", -1))
                    .map(name -> named(Kind.values(), name))
                    .distinct()
                    .toList();
        case "--archive" -> archived = named(new String[] {"on", "off"}, value).equals("on");
        case "--build" -> build = Path.of(value).toAbsolutePath().normalize();
        default -> throw new IllegalArgumentException("no option " + arguments[i]);
      }
    }
    if (bug != null && !build.equals(Launcher.root())) {
      throw new IllegalArgumentException("a bug can be planted only in this checkout's build");
    }
    if (faults == null) {
      faults = bug == null ? ALL_FAULTS : List.of(bug.fault());
    }
    return new Chaos(seed, Duration.ofMinutes(minutes), faults, bug, build, archived);
  }

  private static <T> T named(T[] all, String name) {
    return Stream.of(all)
        .filter(each -> each.toString().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown name \"" + name + "\""));
  }

  /** Injects faults, stopping at the first violation. Logs are kept in target/test-reports. */
  ChaosReport run() throws Exception {
    Rack.assumeAllowed();
    Shell.assumeInstalled("python3");
    Assumptions.assumeTrue(Files.exists(Path.of("/dev/net/tun")), "needs /dev/net/tun");
    ChaosHistory.buildChecker();
    Path reports = Files.createDirectories(Launcher.root().resolve("target/test-reports"));
    Path directory = Files.createTempDirectory(reports, "chaos-");
    Path program = bug == null ? build : bug.build(directory.resolve("planted"));
    ChaosReport report = new ChaosReport(System.out);
    report.progress(this + "; logs in " + directory);
    try (Machines machines =
        Machines.create(new Machines.Layout(directory, directory.resolve("project"), program))) {
      try (ChaosArchive archive = archived ? new ChaosArchive(machines, report, directory) : null) {
        exercise(machines, report, directory, archive);
      } catch (Exception | AssertionError e) {
        report.violation("progress", "%s", e);
        e.printStackTrace(System.out);
      }
      checkLogs(machines, report);
    }
    if (report.violations().isEmpty() && faults.equals(ALL_FAULTS)) {
      Stream.concat(
              REQUIRED.stream(),
              hasDatasets()
                  ? Stream.of(ChaosDatasets.PRODUCED, ChaosDatasets.SENT, ChaosDatasets.WITNESSED)
                  : Stream.empty())
          .filter(counter -> report.count(counter) == 0)
          .forEach(counter -> report.violation("load", "no %s", counter));
    }
    report.printSummary();
    System.out.println(this);
    return report;
  }

  /** Boots five machines, and forms a cluster of the first three. */
  private void start(Machines machines, @Nullable ChaosArchive archive) throws Exception {
    for (int i = 1; i <= 5; i++) {
      machines.add("m" + i);
    }
    if (archive != null) {
      machines.addServerOptions(archive.configure());
    }
    machines.startSecuredCluster(machines.all().subList(0, 3), serverOptions(SLOTS));
    if (archive != null) {
      archive.prepare();
    }
  }

  private void exercise(
      Machines machines, ChaosReport report, Path directory, @Nullable ChaosArchive archive)
      throws Exception {
    start(machines, archive);
    List<Machine> all = machines.all();
    AtomicInteger numbers = new AtomicInteger();
    ChaosWitness witness = new ChaosWitness(machines.witness());
    ChaosFaults series = new ChaosFaults(machines, all.subList(3, 5), witness, report, this);
    List<ChaosLoad.Followed> followed;
    ChaosClient client = new ChaosClient(machines::servers);
    ChaosDatasets datasets = new ChaosDatasets(client, witness, report, hasDatasets());
    try (ChaosLoad load = new ChaosLoad(client, witness, report, datasets)) {
      load.start();
      long endNs = System.nanoTime() + duration.toNanos();
      while (!series.hasDoneEveryKind()
          || System.nanoTime() - endNs < 0
          || (archive != null && !archive.isDone())) {
        if (archive != null) {
          archive.beforeFault();
        }
        int goal = report.count(FOLLOWED) + RUNS_PER_FAULT_MIN;
        try (ChaosHistory history = new ChaosHistory(machines, witness, report, numbers)) {
          history.start();
          Await.until(
              "more runs end",
              () -> report.count(FOLLOWED) >= goal || !report.violations().isEmpty());
          if (report.violations().isEmpty()) {
            series.next();
          }
          history.check(directory.resolve("history.jsonl"));
        }
        witness.check(report);
        if (!report.violations().isEmpty()) {
          return;
        }
        if (archive != null) {
          archive.afterFault();
        }
      }
      followed = load.finish();
    }
    var checks = new ChaosChecks(report, witness.lives(), followed, machines.servers().getFirst());
    checks.checkRuns();
    if (archive != null) {
      archive.awaitMoved();
    }
    checkServers(machines.servers(), checks, datasets, series);
    witness.check(report);
    witness.countLimitsReached(report);
  }

  private static void checkServers(
      List<Machine> servers, ChaosChecks checks, ChaosDatasets datasets, ChaosFaults series)
      throws Exception {
    datasets.check(checks.runs());
    for (Machine server : servers) {
      checks.checkServer(server, "I9");
    }
    series.cutAllPower();
    datasets.checkCounts(checks.runs());
    for (Machine server : servers) {
      checks.checkServer(server, "I10");
    }
  }

  private static void checkLogs(Machines machines, ChaosReport report) throws Exception {
    for (Machine server : machines.all()) {
      for (String line : server.log().lines().toList()) {
        if (line.contains("SB-STATE-409")) {
          report.violation("I9", "%s: %s", server, line);
        } else if (line.contains("event=snapshot_received")) {
          report.add(SNAPSHOTS);
        }
      }
    }
  }

  /** The command that repeats this series of faults. */
  @Override
  public String toString() {
    String kinds = faults.stream().map(Kind::toString).collect(Collectors.joining(","));
    return "./dev chaos --minutes %d --seed %d".formatted(duration.toMinutes(), seed)
        + (bug == null && faults.equals(ALL_FAULTS) ? "" : " --faults " + kinds)
        + (bug == null ? "" : " --plant " + bug)
        + (archived ? " --archive on" : "")
        + (build.equals(Launcher.root()) ? "" : " --build " + build);
  }
}
