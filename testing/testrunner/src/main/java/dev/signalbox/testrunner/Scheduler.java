package dev.signalbox.testrunner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Decides which test JVMs run at the same time. */
final class Scheduler {
  private static final int PROGRESS_SECONDS = 15;

  private final Path reports;
  private final long startNanos = System.nanoTime();
  private final Options options;
  private final boolean strict;
  private final PrintStream out;

  Scheduler(Path reports, Options options, boolean strict, PrintStream out) {
    this.reports = reports;
    this.options = options;
    this.strict = strict;
    this.out = out;
  }

  void run(Map<TestModule, List<TestCase>> selected) throws Exception {
    for (Stage stage : Stage.values()) {
      List<Fork> forks = new ArrayList<>();
      for (var each : selected.entrySet()) {
        List<List<TestCase>> batches = batches(stage, each.getValue());
        if (!batches.isEmpty()) {
          Path directory = reports.resolve(each.getKey().name() + stage.reportSuffix());
          forks.add(
              new Fork(each.getKey(), BatchQueue.create(directory, batches), options, strict));
        }
      }
      run(forks, stage.isSerial() ? 1 : options.forks());
    }
  }

  private static List<List<TestCase>> batches(Stage stage, List<TestCase> all) {
    // Sort by suite, so that slow classes start first: the Suite enum lists the slow suites first.
    List<TestCase> tests =
        all.stream()
            .filter(test -> test.suite().stage() == stage)
            .sorted(Comparator.comparing(TestCase::suite))
            .toList();
    // Put all container tests in one batch, so that one JVM runs them with a shared Docker daemon
    // and Kubernetes cluster. Every other class is its own batch.
    Function<TestCase, String> batch =
        test -> stage == Stage.CONTAINERS ? "" : test.suite() + " " + test.className();
    return List.copyOf(
        tests.stream()
            .collect(Collectors.groupingBy(batch, LinkedHashMap::new, Collectors.toList()))
            .values());
  }

  private void run(List<Fork> forks, int slots) throws Exception {
    List<Future<?>> running = new ArrayList<>();
    int total = unfinished(forks);
    try (ExecutorService pool = Executors.newFixedThreadPool(slots)) {
      startOrder(forks, slots).forEach(fork -> running.add(submit(pool, fork, running.size())));
      pool.shutdown();
      while (!pool.awaitTermination(PROGRESS_SECONDS, TimeUnit.SECONDS)) {
        out.printf(
            "  %d of %d classes done (%d s)%n",
            total - unfinished(forks),
            total,
            TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos));
      }
    }
    for (Future<?> each : running) {
      each.get();
    }
    for (Fork fork : forks) {
      for (Path batch : fork.queue().unfinished()) {
        Result.failureOf(fork.module(), "These tests did not finish: " + batch)
            .appendTo(reports.resolve("unfinished" + Result.EXTENSION));
      }
    }
  }

  /**
   * Returns the order in which to start test JVMs, of which {@code slots} run at once. The
   * end-to-end module gets all slots but one, and the other modules share that one. Extra JVMs come
   * last, so that slots that become free can run the remaining classes of any module.
   */
  private static List<Fork> startOrder(List<Fork> forks, int slots) throws IOException {
    List<Fork> order = new ArrayList<>();
    List<Fork> joiners = new ArrayList<>();
    for (Fork fork : forks) {
      int classes = fork.queue().waiting();
      if (classes > 1) {
        joiners.add(fork);
      }
      if (fork.module().name().equals(TestModule.END_TO_END)) {
        order.addAll(0, Collections.nCopies(Math.clamp(slots - 1L, 1, classes), fork));
      } else {
        // The smoke tests start first, because they are the slowest class of their suite.
        order.add(fork.module().name().equals(TestModule.SMOKE) ? 0 : order.size(), fork);
      }
    }
    order.addAll(joiners);
    return order;
  }

  private Future<?> submit(ExecutorService executor, Fork fork, int number) {
    return executor.submit(
        () -> {
          if (fork.queue().waiting() > 0) {
            out.println("testing " + fork.queue().directory().getFileName());
            fork.run(number);
          }
          return null;
        });
  }

  private static int unfinished(List<Fork> forks) throws IOException {
    int count = 0;
    for (Fork fork : forks) {
      count += fork.queue().unfinished().size();
    }
    return count;
  }
}
