package dev.signalbox.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** TO TRAIN compared with a Python script, and the memory of TO PREDICT. */
final class Models {
  private static final int ROWS = 1_000_000;
  private static final int FEATURES = 20;
  private static final int TRIES = 3;
  private static final int SAMPLE_MS = 50;
  private static final String TRAIN =
      " TO TRAIN xgboost.gbtree WITH objective=\"binary:logistic\", train.num_boost_round=%d"
          + " LABEL y INTO model;";

  private record Cost(double seconds, double cpuSeconds, double peakBytes) {
    static final Cost NONE = new Cost(Double.MAX_VALUE, Double.MAX_VALUE, Double.MAX_VALUE);

    Cost best(Cost other) {
      return new Cost(
          Math.min(seconds, other.seconds),
          Math.min(cpuSeconds, other.cpuSeconds),
          Math.min(peakBytes, other.peakBytes));
    }
  }

  private Models() {}

  static List<Figure> all() throws Exception {
    String python = python();
    Path directory = Files.createTempDirectory("signalbox-models");
    try {
      Path source = directory.resolve("source.duckdb");
      run("attach '%s'; create table source.examples as %s;".formatted(source, examples(ROWS)));
      List<Figure> figures = new ArrayList<>();
      figures.addAll(training(python, source, 10));
      figures.addAll(training(python, source, 50));
      figures.add(prediction());
      return figures;
    } finally {
      BenchServer.delete(directory);
    }
  }

  /** A query for pseudo-random doubles, and a label that depends on some of them. */
  private static String examples(int rows) {
    String features =
        IntStream.range(0, FEATURES)
            .mapToObj(n -> "hash(i * %d + %d) / 1.8e19 as x%2$d".formatted(FEATURES, n))
            .collect(Collectors.joining(", "));
    return "select %s, (x0 * x1 + sin(6 * x2) * x3 + hash(-i) / 1.8e19 > 0.75)::int as y"
            .formatted(features)
        + " from range(%d) r(i)".formatted(rows);
  }

  private static List<Figure> training(String python, Path source, int rounds) throws Exception {
    String program =
        "attach '%s' (read_only); select * from source.examples".formatted(source)
            + TRAIN.formatted(rounds);
    Cost ours = Cost.NONE;
    Cost script = Cost.NONE;
    for (int i = 0; i < TRIES; i++) {
      script = script.best(baseline(python, source, rounds));
      ours = ours.best(run(program));
    }
    String name = "train_" + rounds;
    return List.of(
        ratio(name, ours.seconds(), script.seconds()),
        ratio(name + "_cpu", ours.cpuSeconds(), script.cpuSeconds()),
        new Figure(name + "_peak", ours.peakBytes() / 1e6, "MB", 0, "resident", "none", true));
  }

  private static Figure ratio(String name, double ours, double script) {
    return new Figure(
        name, ours, "s", script, "Python with duckdb and xgboost", "<= 1.2", ours <= 1.2 * script);
  }

  /**
   * Compares TO PREDICT's peak memory for two input sizes. A low sql.memory lets DuckDB's cache
   * fill up in both cases.
   */
  private static Figure prediction() throws Exception {
    double[] peaks = new double[2];
    for (int i = 0; i < peaks.length; i++) {
      String program =
          examples(10_000)
              + TRAIN.formatted(10)
              + examples(i == 0 ? ROWS : 10 * ROWS)
              + " TO PREDICT predictions.guess USING model;";
      peaks[i] = run(program, "--sql.memory", "128MiB").peakBytes() / 1e6;
    }
    return new Figure(
        "predict_peak",
        peaks[1],
        "MB",
        peaks[0],
        "a tenth of the rows",
        "<= 1.1",
        peaks[1] <= 1.1 * peaks[0]);
  }

  /** Runs a program on a new server, and so in a SQL process that has loaded no model before. */
  private static Cost run(String program, String... settings) throws Exception {
    try (BenchServer server = BenchServer.start(BenchServer.newDataDir(), settings).afterWarmUp()) {
      long beganNs = System.nanoTime();
      String token = server.blocking().run(SqlPrograms.sql(program)).getToken();
      CompletableFuture<Long> endedNs =
          CompletableFuture.supplyAsync(
              () -> {
                SqlPrograms.toEnd(server, token);
                return System.nanoTime();
              });
      List<ProcessHandle> processes = List.of();
      double cpuSeconds = 0;
      double peakBytes = 0;
      // Sample the SQL process's CPU time and peak memory while it runs, because it may exit as
      // soon as the SQL has finished.
      while (!endedNs.isDone()) {
        Thread.sleep(SAMPLE_MS);
        processes = processes.isEmpty() ? sqlProcesses(server) : processes;
        for (ProcessHandle process : processes) {
          Duration cpu = process.info().totalCpuDuration().orElse(Duration.ZERO);
          cpuSeconds = Math.max(cpuSeconds, cpu.toMillis() / 1e3);
          peakBytes = Math.max(peakBytes, peakBytes(process));
        }
      }
      return new Cost((endedNs.get() - beganNs) / 1e9, cpuSeconds, peakBytes);
    }
  }

  static List<ProcessHandle> sqlProcesses(BenchServer server) {
    return ProcessHandle.of(server.pid()).stream()
        .flatMap(ProcessHandle::descendants)
        .filter(process -> proc(process, "cmdline").contains("sql.child.SqlProgram"))
        .toList();
  }

  static double peakBytes(ProcessHandle process) {
    return proc(process, "status")
        .lines()
        .filter(line -> line.startsWith("VmHWM:"))
        .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", "")))
        .sum();
  }

  /** Reads a file under /proc/PID; empty if the process has exited. */
  private static String proc(ProcessHandle process, String file) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid(), file));
    } catch (IOException e) {
      return "";
    }
  }

  private static Cost baseline(String python, Path source, int rounds) throws Exception {
    long beganNs = System.nanoTime();
    String output =
        execute(
            python,
            BenchServer.root().resolve("testing/bench/train_baseline.py").toString(),
            source.toString(),
            source.resolveSibling("target.duckdb").toString(),
            Integer.toString(rounds));
    double seconds = (System.nanoTime() - beganNs) / 1e9;
    return new Cost(seconds, Double.parseDouble(output.lines().toList().getLast()), 0);
  }

  private static String python() throws Exception {
    String chosen = System.getenv("SIGNALBOX_BENCH_PYTHON");
    if (chosen != null) {
      return chosen;
    }
    Path environment = BenchServer.root().resolve("testing/e2e/target/python/reference");
    execute(
        BenchServer.root().resolve("testing/e2e/python/make-reference").toString(),
        environment.toString());
    return environment.resolve("bin/python").toString();
  }

  /** Runs a command, which must succeed, and returns its standard output. */
  static String execute(String... command) throws Exception {
    Process process = new ProcessBuilder(command).redirectError(BenchServer.log()).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(command[0] + " failed: " + output);
    }
    return output;
  }
}
