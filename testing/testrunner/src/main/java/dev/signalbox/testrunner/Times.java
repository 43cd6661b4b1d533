package dev.signalbox.testrunner;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Reports the time of each test class, and compares each suite's time with its budget. */
record Times(List<Result> results) {
  /** Returns a line for each class, by descending CPU time. */
  Stream<String> classes() {
    return of(Result.Kind.CLASS_TIME)
        .sorted(Comparator.comparingLong(Result::cpuMs).reversed())
        .map(
            time ->
                "%6.1f s CPU %6.1f s elapsed  %s (%s)"
                    .formatted(
                        time.cpuMs() / 1e3,
                        time.elapsedMs() / 1e3,
                        time.name(),
                        time.suite().tag()));
  }

  /** Returns a budget line per suite. Empty for partial runs, which measure no reference time. */
  Stream<String> suites() {
    // Use the fastest reference time, because one inflated by load would hide an overrun.
    OptionalLong unitMs = of(Result.Kind.REFERENCE_TIME).mapToLong(Result::cpuMs).min();
    return unitMs.isEmpty()
        ? Stream.empty()
        : of(Result.Kind.CLASS_TIME)
            .map(Result::suite)
            .distinct()
            .sorted()
            .map(suite -> describe(suite, unitMs.getAsLong()));
  }

  private String describe(Suite suite, long unitMs) {
    long cpuMs =
        of(Result.Kind.CLASS_TIME)
            .filter(time -> time.suite() == suite)
            .mapToLong(Result::cpuMs)
            .sum();
    long units = Math.round((double) cpuMs / unitMs);
    return "%-10s %5d s CPU = %5d of %5d units%s"
        .formatted(
            suite.tag(),
            cpuMs / 1000,
            units,
            suite.budget(),
            units > suite.budget() ? "  OVER BUDGET" : "");
  }

  private Stream<Result> of(Result.Kind kind) {
    return results.stream().filter(result -> result.kind() == kind);
  }
}
