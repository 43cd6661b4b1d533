package dev.signalbox.sim;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.sim.machine.Mismatch;
import dev.signalbox.sim.readiness.ReadinessSimulation;
import dev.signalbox.sim.recovery.RecoverySimulation;
import dev.signalbox.sim.resources.ResourceSimulation;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * {@code ./dev sim [--seed N] [--seeds COUNT] [--steps N] [--bug NAME] [--cluster] [--flow |
 * --quotas | --datasets] [--trace]}.
 */
public final class Main {
  private static final long SEEDS_DEFAULT = 500;
  private static final int LINES_MAX = 60;
  private static final List<String> MODELS = List.of("--recovery", "--readiness", "--resources");
  private static final Map<String, Workload> WORKLOADS =
      Map.of("--flow", Workload.FLOW, "--quotas", Workload.QUOTAS, "--datasets", Workload.DATASETS);

  private long seed = ThreadLocalRandom.current().nextInt(1_000_000_000);
  private long seeds = SEEDS_DEFAULT;
  private long steps = Simulation.Settings.STEPS_DEFAULT;
  private Bug bug = Bug.NONE;
  private boolean verbose;
  private boolean cluster;

  /**
   * The option from {@link #MODELS} that was given, or empty. These options simulate only the state
   * machine, without servers.
   */
  private String model = "";

  private Workload workload = Workload.RUNS;

  private Main() {}

  public static void main(String[] args) throws IOException {
    Quiet.logs();
    Main main = new Main();
    Optional<String> problem = main.parse(args);
    if (problem.isPresent()) {
      System.err.println(problem.get());
      System.exit(2);
    }
    System.exit((main.model.isEmpty() ? main.run() : main.compareWithModel()) ? 0 : 1);
  }

  private Optional<String> parse(String[] args) {
    boolean one = false;
    boolean many = false;
    try {
      for (int i = 0; i < args.length; i++) {
        String option = args[i];
        if (List.of("--trace", "--cluster").contains(option)
            || WORKLOADS.containsKey(option)
            || MODELS.contains(option)) {
          model = MODELS.contains(option) ? option : model;
          verbose |= option.equals("--trace");
          cluster |= option.equals("--cluster");
          workload = WORKLOADS.getOrDefault(option, workload);
          continue;
        }
        if (i + 1 == args.length) {
          return Optional.of(usage(option + " needs a value, or is unknown"));
        }
        String value = args[++i];
        switch (option) {
          case "--seed" -> {
            seed = Long.parseLong(value);
            one = true;
          }
          case "--seeds" -> {
            seeds = Long.parseLong(value);
            many = true;
          }
          case "--steps" -> steps = Long.parseLong(value);
          case "--bug" -> {
            Optional<Bug> named = Bug.parse(value);
            if (named.isEmpty()) {
              return Optional.of(usage("there is no bug \"" + value + "\""));
            }
            bug = named.get();
          }
          default -> {
            return Optional.of(usage("there is no option " + option));
          }
        }
      }
    } catch (NumberFormatException e) {
      return Optional.of(usage("not a number: " + e.getMessage()));
    }
    if (one && !many) {
      seeds = 1;
    }
    return Optional.empty();
  }

  private static String usage(String problem) {
    String bugs = Arrays.stream(Bug.values()).map(Bug::word).collect(Collectors.joining(", "));
    return problem
        + "\n"
        + "usage: ./dev sim [--seed N] [--seeds COUNT] [--steps N] [--bug NAME] [--cluster]"
        + " [--flow | --datasets | --quotas | --recovery | --readiness | --resources] [--trace]\n"
        + "bugs: "
        + bugs;
  }

  private boolean run() throws IOException {
    long began = System.nanoTime();
    long runs = 0;
    long nestedJobs = 0;
    for (long i = 0; i < seeds; i++) {
      var settings = settings(seed + i, verbose);
      Simulation.Result result = Simulation.run(settings);
      runs += result.runs();
      nestedJobs += result.nestedJobs();
      if (!result.passed()) {
        // Rerun the failing seed with tracing on.
        var told = settings(seed + i, true);
        report(Simulation.run(told));
        return false;
      }
      if (seeds == 1) {
        result.lines().forEach(System.out::println);
        System.out.printf("seed %d: trace %016x%n", seed, result.traceHash());
      }
    }
    double seconds = Duration.ofNanos(System.nanoTime() - began).toMillis() / 1e3;
    System.out.printf(
        "%d seeds from %d passed: %d runs, %d jobs within them, %.1f s, %.0f seeds/s%n",
        seeds, seed, runs, nestedJobs, seconds, seeds / Math.max(seconds, 1e-3));
    return true;
  }

  private boolean compareWithModel() throws IOException {
    for (long each = seed; each < seed + seeds; each++) {
      List<String> lines = new ArrayList<>();
      try {
        Consumer<String> trace = verbose ? System.out::println : lines::add;
        var _ =
            switch (model) {
              case "--recovery" -> new RecoverySimulation(each, FeatureLevel.CURRENT, trace).run();
              case "--readiness" ->
                  new ReadinessSimulation(each, FeatureLevel.CURRENT, trace).run();
              default -> new ResourceSimulation(each, trace).run();
            };
      } catch (Mismatch e) {
        lines.forEach(System.out::println);
        System.out.printf(
            "%s%nSEED=%d COMMIT=%s ./dev sim %s --seed %2$d%n",
            e.getMessage(), each, commit(), model);
        return false;
      }
    }
    System.out.printf("%d seeds from %d passed%n", seeds, seed);
    return true;
  }

  private Simulation.Settings settings(long of, boolean tracing) {
    return new Simulation.Settings(
        of,
        steps,
        bug,
        tracing,
        cluster || bug.ofCluster(),
        workload == Workload.RUNS ? bug.workload() : workload);
  }

  private void report(Simulation.Result result) throws IOException {
    System.out.println("the last things that happened:");
    List<String> lines = result.lines();
    lines
        .subList(verbose ? 0 : Math.max(0, lines.size() - LINES_MAX), lines.size())
        .forEach(line -> System.out.println("  " + line));
    System.out.println(result.violation().orElse(""));
    System.out.println(Repeat.line(result.settings(), commit()));
  }

  private static String commit() throws IOException {
    Process git =
        new ProcessBuilder("git", "rev-parse", "--short", "HEAD").redirectErrorStream(true).start();
    try (BufferedReader out =
        new BufferedReader(new InputStreamReader(git.getInputStream(), StandardCharsets.UTF_8))) {
      String line = out.readLine();
      return line == null ? "unknown" : line;
    }
  }
}
