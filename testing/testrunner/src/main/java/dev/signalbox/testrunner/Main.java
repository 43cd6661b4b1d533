package dev.signalbox.testrunner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * {@code ./dev test}, after the build. Exits with 1 if a test failed, 2 for bad arguments, and 77
 * if every selected test lacks a prerequisite.
 */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws Exception {
    boolean strict = "1".equals(System.getenv("SIGNALBOX_TEST_STRICT"));
    try {
      System.exit(run(Path.of("").toAbsolutePath(), List.of(arguments), strict, System.out));
    } catch (IllegalArgumentException e) {
      System.err.println("test: " + e.getMessage());
      System.exit(2);
    }
  }

  static int run(Path root, List<String> arguments, boolean strict, PrintStream out)
      throws Exception {
    Path reports = Files.createDirectories(root.resolve("target/test-reports"));
    List<Suite> leftToAll = List.of();
    if (!arguments.contains("--summary")) {
      Options options = Options.parse(arguments);
      leftToAll = options.leftToAll();
      Map<TestModule, List<TestCase>> selected = new LinkedHashMap<>();
      List<TestModule> modules = TestModule.below(root);
      for (TestModule module : modules.stream().filter(options::includes).toList()) {
        selected.put(module, options.select(module.discover()));
      }
      if (selected.values().stream().allMatch(List::isEmpty)) {
        throw new IllegalArgumentException(
            "no test matches; check the suites and the module, which is one of "
                + modules.stream().map(TestModule::name).toList());
      }
      reports = reports.resolve(options.reportName());
      delete(reports);
      Files.createDirectories(reports);
      // Measure CPU speed before and after, because the build may still load the machine at first.
      measureReference(options, reports);
      new Scheduler(reports, options, strict, out).run(selected);
      measureReference(options, reports);
    }
    Summary summary = new Summary(Result.readAll(reports), leftToAll);
    Files.write(
        root.resolve("target/test-reports/times.txt"),
        new Times(summary.results()).classes().toList());
    summary.print(out);
    return summary.exitCode();
  }

  private static void measureReference(Options options, Path reports) {
    if (options.selectsWholeSuites()) {
      new Result(
              Result.Kind.REFERENCE_TIME, Suite.DEFAULT, "", 0, ReferenceWorkload.measureMs(), "")
          .appendTo(reports.resolve("reference" + Result.EXTENSION));
    }
  }

  private static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}
