package dev.signalbox.e2e.chaos;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.io.PrintStream;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What a {@link Chaos} run did, and the violations that it found. Thread-safe. */
final class ChaosReport {
  private final PrintStream out;
  private final Map<String, Integer> counts = new TreeMap<>();
  private final Set<String> violations = new LinkedHashSet<>();

  ChaosReport(PrintStream out) {
    this.out = out;
  }

  /** Prints a line with the time of day in UTC, to compare with the servers' logs. */
  void progress(String text) {
    out.println(LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + text);
  }

  synchronized void add(String counter, int amount) {
    counts.merge(counter, amount, Integer::sum);
  }

  void add(String counter) {
    add(counter, 1);
  }

  synchronized int count(String counter) {
    return counts.getOrDefault(counter, 0);
  }

  /**
   * @param rule an invariant of ARCHITECTURE.md, such as I3, or a word for another rule
   */
  @FormatMethod
  synchronized void violation(String rule, @FormatString String format, Object... arguments) {
    String text = rule + ": " + String.format(format, arguments);
    if (violations.add(text)) {
      progress("VIOLATION " + text);
    }
  }

  synchronized List<String> violations() {
    return new ArrayList<>(violations);
  }

  synchronized void printSummary() {
    out.println();
    counts.forEach((counter, count) -> out.printf("%6d %s%n", count, counter));
    out.printf("%6d violations%n", violations.size());
    violations.forEach(violation -> out.println("  " + violation));
  }
}
