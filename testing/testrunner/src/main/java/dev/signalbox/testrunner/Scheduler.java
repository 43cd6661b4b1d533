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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which test JVMs run at the same time. */
final class Scheduler {
  private final List<Fork> parallel = new ArrayList<>();
  private final List<Fork> serial = new ArrayList<>();
  private final Path reports;
  private final Options options;
  private final boolean strict;
  private final PrintStream out;

  Scheduler(Path reports, Options options, boolean strict, PrintStream out) {
    this.reports = reports;
    this.options = options;
    this.strict = strict;
    this.out = out;
  }

  void add(TestModule module, List<TestCase> tests) throws IOException {
    // One batch, so that its classes share a daemon and a cluster.
    List<TestCase> containers =
        tests.stream().filter(test -> test.suite().usesContainers()).toList();
    if (!containers.isEmpty()) {
      serial.add(fork(module, "-containers", List.of(containers)));
    }
    // The order of the suites puts the longest classes first.
    Map<String, List<TestCase>> classes =
        tests.stream()
            .filter(test -> !test.suite().usesContainers())
            .sorted(Comparator.comparing(TestCase::suite))
            .collect(
                Collectors.groupingBy(
                    TestCase::className, LinkedHashMap::new, Collectors.toList()));
    if (!classes.isEmpty()) {
      parallel.add(fork(module, "", List.copyOf(classes.values())));
    }
  }

  private Fork fork(TestModule module, String suffix, List<List<TestCase>> batches)
      throws IOException {
    return new Fork(
        module,
        BatchQueue.create(reports.resolve(module.name() + suffix), batches),
        options,
        strict);
  }

  void run() throws Exception {
    List<Future<?>> running = new ArrayList<>();
    try (ExecutorService pool = Executors.newFixedThreadPool(options.forks());
        ExecutorService lane = Executors.newSingleThreadExecutor()) {
      serial.forEach(fork -> running.add(submit(lane, fork, running.size())));
      startOrder().forEach(fork -> running.add(submit(pool, fork, running.size())));
    }
    for (Future<?> each : running) {
      each.get();
    }
    for (Fork fork : Stream.concat(serial.stream(), parallel.stream()).toList()) {
      for (Path batch : fork.queue().unfinished()) {
        new Result(
                Result.Kind.FAILED,
                Suite.DEFAULT,
                fork.module().name(),
                0,
                "These tests did not finish: " + batch)
            .appendTo(reports.resolve("unfinished" + Result.EXTENSION));
      }
    }
  }

  /**
   * End-to-end tests get all slots but one, which works through the other modules. A slot that
   * becomes free at the end joins a module that has classes left.
   */
  private List<Fork> startOrder() throws IOException {
    List<Fork> order = new ArrayList<>();
    List<Fork> joiners = new ArrayList<>();
    for (Fork fork : parallel) {
      int classes = fork.queue().waiting();
      if (classes > 1) {
        joiners.add(fork);
      }
      if (fork.module().name().equals(TestModule.END_TO_END)) {
        order.addAll(0, Collections.nCopies(Math.clamp(options.forks() - 1L, 1, classes), fork));
      } else {
        order.add(fork);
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
}
