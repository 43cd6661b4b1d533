package dev.signalbox.bench;

import dev.signalbox.server.platform.logging.Logging;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Runs {@code ./dev bench [--only NAME,…] [--json FILE]}. Exits with 0 even if targets are missed.
 */
public final class Main {
  /**
   * Shortens the {@code release} and {@code cli} benchmarks to smoke tests, with useless timings.
   */
  static final boolean SHORT = Boolean.getBoolean("signalbox.short");

  @FunctionalInterface
  interface Measurement {
    List<Figure> measure() throws Exception;
  }

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    Set<String> only = Set.of();
    Path json = null;
    for (int i = 0; i < arguments.length; i++) {
      switch (arguments[i]) {
        case "--only" -> only = Set.copyOf(Arrays.asList(arguments[++i].split(",")));
        case "--json" -> json = Path.of(arguments[++i]);
        case "--old-cluster" -> {
          Logging.level("WARN");
          new OldCluster(1, Integer.parseInt(arguments[i + 1]), Instant.now())
              .write(Path.of(arguments[i + 2]));
          System.exit(0);
        }
        default -> {
          System.err.println(
              "usage: dev bench [--only NAME,…] [--json FILE] | --old-cluster DAYS DIR; names: "
                  + all().keySet());
          System.exit(2);
        }
      }
    }
    Set<String> unknown = new java.util.TreeSet<>(only);
    unknown.removeAll(all().keySet());
    if (!unknown.isEmpty()) {
      System.err.println("no figure " + unknown + "; there are " + all().keySet());
      System.exit(2);
    }
    // Some benchmarks run parts of the server in this process.
    Logging.level("WARN");
    Logging.quietJdk();
    // A measurement that fails or is interrupted must not leave servers behind.
    Runtime.getRuntime().addShutdownHook(new Thread(Main::killChildren));
    List<Figure> figures = measure(only);
    if (json != null) {
      Files.write(json, figures.stream().map(Figure::json).toList());
    }
    System.exit(0);
  }

  private static void killChildren() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }

  private static List<Figure> measure(Set<String> only) throws Exception {
    List<Figure> figures = new ArrayList<>();
    for (Map.Entry<String, Measurement> each : all().entrySet()) {
      if (only.isEmpty() || only.contains(each.getKey())) {
        for (Figure figure : each.getValue().measure()) {
          System.out.println(figure.line());
          figures.add(figure);
        }
      }
    }
    return figures;
  }

  private static Map<String, Measurement> all() {
    // Exempt from method-length: it is a table, with one line for each benchmark.
    Map<String, Measurement> all = new LinkedHashMap<>();
    all.put("submit_single", Submissions::single);
    all.put("submit_batch", Submissions::batch);
    all.put("runs_true", Runs::trues);
    all.put("resources", LimitedRuns::compare);
    all.put("submit_to_start", Runs::submitToStart);
    all.put("fresh", FreshServers::all);
    all.put("status_polls", Polls::polls);
    all.put("status_polls_tls", SecuredPolls::ratio);
    all.put("ready", Starts::ready);
    all.put("cli", CommandLines::all);
    all.put("memory_idle", Memory::idle);
    all.put("memory_queued", Memory::queued);
    all.put("restart_history", Starts::restartWithHistory);
    all.put("history", HistoryQueries::all);
    all.put("flat", Runs::flat);
    all.put("cluster_failover", Clusters::failover);
    all.put("cluster_runs", Clusters::runs);
    all.put("release", PreviousRelease::compare);
    all.put("cluster_live_runs", Clusters::liveRuns);
    all.put("workers", ManyWorkers::all);
    all.put("firing_lag", Schedules::lag);
    all.put("schedule_burst", Schedules::burst);
    all.put("schedules", Schedules::many);
    all.put("armada", ArmadaStates::all);
    all.put("apply_jobs", Jobs::apply);
    all.put("fan_out", Jobs::fanOut);
    all.put("chain", Jobs::chain);
    all.put("datasets", DatasetLatency::all);
    all.put("dataset_keys", DatasetKeys::all);
    all.put("age", ClusterAge::all);
    all.put("sql_small", SqlPrograms::small);
    all.put("sql_rows", LargeResults::all);
    all.put("copies", Copies::all);
    all.put("copy_memory", Copies::memory);
    all.put("replication", Copies::replication);
    all.put("verification", Copies::verification);
    all.put("transfers", Transfers::files);
    all.put("packed_load", PackedLoads::all);
    all.put("http_task", Transfers::http);
    all.put("to_pandas", DataFrames::all);
    all.put("models", Models::all);
    all.put("python", PythonTasks::all);
    all.put("pipelines", PythonPipelines::compare);
    all.put("python_map", PythonPipelines::scaling);
    all.put("python_chain", DurableSteps::tasks);
    all.put("steps", DurableSteps::steps);
    all.put("dbt_large", LargeDbtProject::all);
    all.put("airflow_chain", AirflowChain::all);
    all.put("log-tail", LogTails::all);
    all.put("log-tail-s3", ArchivedTails::all);
    all.put("web", WebUi::all);
    all.put("web_dataset", DatasetPage::all);
    all.put("state_scaling", StateScaling::all);
    all.put("splitter_scaling", SplitterScaling::worst);
    return all;
  }
}
