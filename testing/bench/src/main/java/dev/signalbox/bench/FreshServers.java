package dev.signalbox.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What the first users of one and of three new servers get over REST, with Dkron as the baseline if
 * it is installed. Each figure about first runs has servers of its own.
 */
final class FreshServers {
  private static final String SIZES = System.getProperty("signalbox.freshServers", "1,3");
  private static final Duration SETTLE =
      Duration.ofSeconds(Integer.getInteger("signalbox.settleSeconds", 10));
  private static final int LATENCY_RUNS = 100;
  private static final int FIRST_RUNS = 500;

  /** The runs before the later rate. Dkron has no JIT compiler, and does not get faster. */
  private static final int LATER_AFTER = Integer.getInteger("signalbox.laterAfter", 9_000);

  private static final int DKRON_LATER_AFTER = Math.min(LATER_AFTER, 1_000);
  private static final int LATER_RUNS = Integer.getInteger("signalbox.laterRuns", 1_500);

  private enum Metric {
    START_P50("ms"),
    START_P99("ms"),
    FIRST_500("runs/s"),
    FIRST_500_CPU("ms/run"),
    LATER("runs/s"),
    LATER_CPU("ms/run"),
    IDLE_CPU("%/server"),
    MEMORY("MB/server");

    private final String unit;

    Metric(String unit) {
      this.unit = unit;
    }
  }

  /** The goals for the ratio to Dkron, ten seconds after ready, by the number of servers. */
  private static final Map<Integer, Map<Metric, Double>> GOALS =
      Map.of(
          1, Map.of(Metric.START_P50, 1.0, Metric.FIRST_500, 2.0),
          3, Map.of(Metric.START_P50, 1.5, Metric.FIRST_500, 1.5, Metric.LATER, 4.0));

  private final int servers;
  private final StartSignals signals;

  private FreshServers(int servers, StartSignals signals) {
    this.servers = servers;
    this.signals = signals;
  }

  static List<Figure> all() throws Exception {
    List<Figure> figures = new ArrayList<>();
    for (String size : SIZES.split(",", -1)) {
      try (StartSignals signals = new StartSignals()) {
        figures.addAll(new FreshServers(Integer.parseInt(size), signals).compare());
      }
    }
    return figures;
  }

  private List<Figure> compare() throws Exception {
    Optional<Scheduler.Launcher> dkron = DkronScheduler.find();
    Map<Metric, Double> baseline =
        dkron.isPresent() ? measure(dkron.get(), SETTLE, DKRON_LATER_AFTER) : Map.of();
    List<Figure> figures = new ArrayList<>();
    measure(SignalboxScheduler::start, Duration.ZERO, 0)
        .forEach((metric, value) -> figures.add(figure("ready_", metric, value, baseline)));
    measure(SignalboxScheduler::start, SETTLE, LATER_AFTER)
        .forEach(
            (metric, value) -> figures.add(withAim(metric, figure("", metric, value, baseline))));
    return figures;
  }

  /** If {@code laterAfter} is 0, this measures only the first runs. */
  private Map<Metric, Double> measure(Scheduler.Launcher launcher, Duration settle, int laterAfter)
      throws Exception {
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    try (Scheduler scheduler = launcher.start(servers, signals.command())) {
      Thread.sleep(settle);
      double[] ms = new RestLoad(scheduler, signals).latenciesMs(LATENCY_RUNS);
      values.put(Metric.START_P50, ms[Math.round(0.5f * (ms.length - 1))]);
      values.put(Metric.START_P99, ms[Math.round(0.99f * (ms.length - 1))]);
    }
    try (Scheduler scheduler = launcher.start(servers, signals.command())) {
      Thread.sleep(settle);
      RestLoad load = new RestLoad(scheduler, signals);
      RestLoad.Throughput first = load.throughput(FIRST_RUNS);
      values.put(Metric.FIRST_500, first.perSecond());
      values.put(Metric.FIRST_500_CPU, first.cpuMs());
      if (laterAfter > 0) {
        load.throughput(Math.max(1, laterAfter - FIRST_RUNS));
        values.putAll(later(load));
      }
    }
    return values;
  }

  private Map<Metric, Double> later(RestLoad load) throws Exception {
    RestLoad.Throughput later = load.throughput(LATER_RUNS);
    Thread.sleep(SETTLE);
    List<ProcessHandle> processes = load.scheduler().processes();
    double idle = Cpu.percentDuring(Duration.ofSeconds(10), processes);
    double bytes = 0;
    for (ProcessHandle process : processes) {
      bytes += Memory.residentBytes(process.pid());
    }
    return Map.of(
        Metric.LATER,
        later.perSecond(),
        Metric.LATER_CPU,
        later.cpuMs(),
        Metric.IDLE_CPU,
        idle / servers,
        Metric.MEMORY,
        bytes / 1e6 / servers);
  }

  private Figure figure(String when, Metric metric, double value, Map<Metric, Double> baseline) {
    return new Figure(
        "fresh_" + servers + "_" + when + metric.name().toLowerCase(Locale.ROOT),
        value,
        metric.unit,
        baseline.getOrDefault(metric, 0.0),
        baseline.isEmpty() ? "no baseline: dkron is not in the PATH" : "Dkron",
        "none",
        true);
  }

  private Figure withAim(Metric metric, Figure figure) {
    if (metric == Metric.IDLE_CPU) {
      return figure.withAim("< 1 %", figure.value() < 1);
    }
    Double goal = GOALS.getOrDefault(servers, Map.of()).get(metric);
    if (goal == null || figure.limit() == 0) {
      return figure;
    }
    return metric == Metric.START_P50
        ? figure.withAim("<= " + goal + "x", figure.ratio() <= goal)
        : figure.withAim(">= " + goal + "x", figure.ratio() >= goal);
  }
}
