package dev.signalbox.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Compares a new three-server cluster with Nomad over REST, before and after its warm-up. */
final class FreshServers {
  private static final int SERVERS = Integer.getInteger("signalbox.freshServers", 3);
  private static final Duration IDLE = Duration.ofSeconds(10);
  private static final int LATENCY_RUNS = 100;
  private static final int RATE_RUNS = 500;

  private enum Metric {
    START_P50("ms"),
    START_P99("ms"),
    RATE("runs/s"),
    IDLE_CPU("%/server"),
    MEMORY("MB/server");

    private final String unit;

    Metric(String unit) {
      this.unit = unit;
    }
  }

  private FreshServers() {}

  static List<Figure> all() throws Exception {
    List<Figure> figures = new ArrayList<>();
    Scheduler.Launcher signalbox =
        (servers, command) -> SignalboxScheduler.start(Build.current(), servers, command);
    Optional<Scheduler.Launcher> nomad = NomadScheduler.find();
    String baselineIs = nomad.isPresent() ? "Nomad" : NomadScheduler.MISSING;
    try (StartSignals signals = new StartSignals()) {
      for (boolean warm : List.of(false, true)) {
        Map<Metric, Double> own = measure(signalbox, warm, signals);
        Map<Metric, Double> baseline =
            nomad.isPresent() ? measure(nomad.get(), warm, signals) : Map.of();
        for (var each : own.entrySet()) {
          Metric metric = each.getKey();
          String name =
              (warm ? "fresh_warm_" : "fresh_ready_") + metric.name().toLowerCase(Locale.ROOT);
          double base = baseline.getOrDefault(metric, 0.0);
          figures.add(
              new Figure(name, each.getValue(), metric.unit, base, baselineIs, "none", true));
        }
      }
    }
    return figures;
  }

  /** Measures a new cluster; if {@code warm}, after 30 idle seconds and one batch of runs. */
  private static Map<Metric, Double> measure(
      Scheduler.Launcher launcher, boolean warm, StartSignals signals) throws Exception {
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    try (Scheduler scheduler = launcher.start(SERVERS, signals.command())) {
      RestLoad load = new RestLoad(scheduler, signals);
      if (warm) {
        Thread.sleep(IDLE.multipliedBy(3));
        load.runsPerSecond(RATE_RUNS);
        Thread.sleep(IDLE);
        values.put(Metric.IDLE_CPU, Cpu.percentDuring(IDLE, scheduler.processes()) / SERVERS);
        for (ProcessHandle process : scheduler.processes()) {
          values.merge(
              Metric.MEMORY, Memory.residentBytes(process.pid()) / 1e6 / SERVERS, Double::sum);
        }
      }
      double[] ms = load.latenciesMs(LATENCY_RUNS);
      values.put(Metric.START_P50, ms[Math.round(0.5f * (ms.length - 1))]);
      values.put(Metric.START_P99, ms[Math.round(0.99f * (ms.length - 1))]);
      values.put(Metric.RATE, load.runsPerSecond(RATE_RUNS));
    }
    return values;
  }
}
