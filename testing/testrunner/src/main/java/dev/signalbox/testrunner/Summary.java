package dev.signalbox.testrunner;

import java.io.PrintStream;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report at the end of a run. Its last line is "N passed, N failed". */
record Summary(List<Result> results, List<Suite> leftToAll) {
  private static final int SLOWEST = 15;
  private static final int FAILURE_LINES_MAX = 40;

  /** Automake's exit code for a skipped test. */
  private static final int EXIT_NOT_RUN = 77;

  int exitCode() {
    if (results.isEmpty() || !of(Result.Kind.FAILED).isEmpty()) {
      return 1;
    }
    boolean allSkipped = of(Result.Kind.PASSED).isEmpty() && !of(Result.Kind.SKIPPED).isEmpty();
    return allSkipped ? EXIT_NOT_RUN : 0;
  }

  void print(PrintStream out) {
    Times times = new Times(results);
    section(
        out,
        "Slowest classes; all are in target/test-reports/times.txt:",
        times.classes().limit(SLOWEST));
    section(out, "Suites and their budgets, in units of a reference workload:", times.suites());
    section(
        out,
        "Other suites, for ./dev test --only SUITE or --all:",
        leftToAll.stream().map(suite -> suite.tag() + ": " + suite.description()));
    section(
        out,
        "DID NOT RUN:",
        of(Result.Kind.SKIPPED).stream()
            .map(
                skip ->
                    "%s suite, %s: %s"
                        .formatted(skip.suite().tag(), skip.name(), skip.detail().strip()))
            .distinct());
    for (Result failure : of(Result.Kind.FAILED)) {
      section(
          out,
          "FAILED: "
              + Fork.seed().map(seed -> Fork.SEED_VARIABLE + "=" + seed + " ").orElse("")
              + "./dev test "
              + failure.name(),
          failure
              .detail()
              .lines()
              .filter(
                  line ->
                      !line.matches(
                          "\\s+at (org\\.junit|java\\.base|dev\\.signalbox\\.testrunner).*"))
              .limit(FAILURE_LINES_MAX));
    }
    out.println("\nFull output: target/test-reports");
    out.printf(
        "%d passed, %d failed%n", of(Result.Kind.PASSED).size(), of(Result.Kind.FAILED).size());
  }

  private List<Result> of(Result.Kind kind) {
    return results.stream().filter(result -> result.kind() == kind).toList();
  }

  private static void section(PrintStream out, String heading, Stream<String> lines) {
    String body = lines.collect(Collectors.joining("\n"));
    if (!body.isEmpty()) {
      out.print("\n" + heading + "\n" + body.indent(2));
    }
  }
}
