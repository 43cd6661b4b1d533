package dev.signalbox.testrunner;

import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The time of each class, and of each suite beside its budget. */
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

  /** Empty unless whole suites ran, because only then is the reference workload measured. */
  Stream<String> suites() {
    // Load on the machine slows the workload, which would hide an overrun.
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
