package dev.signalbox.e2e.soak;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The rules by which a soak test fails. Each returns its violations. */
final class Verdict {
  /** Half of a leak of one thread, descriptor, process, file or metric series a minute. */
  private static final double COUNT_PER_MINUTE_MAX = 0.5;

  private static final int BYTES_PER_RUN_MAX = 100;

  /**
   * The measurements of one moment.
   *
   * @param runs how many runs the cluster has created so far
   * @param values by series, whose name ends with its unit; a failed measurement is absent
   */
  record Sample(long second, long runs, Map<String, Long> values) {}

  private Verdict() {}

  /**
   * Compares the lowest values of a series in the three parts of the second half. A leak raises
   * that floor twice. A sawtooth keeps it, and a new leader or a full cache raises it at most once.
   */
  static List<String> growth(List<Sample> samples, long seconds) {
    List<Sample> half = samples.stream().filter(each -> each.second() >= seconds / 2).toList();
    long runs = half.isEmpty() ? 0 : half.getLast().runs() - half.getFirst().runs();
    if (runs <= 0) {
      return List.of("no runs were measured in the second half");
    }
    Map<String, long[]> floors = new TreeMap<>();
    for (Sample sample : half) {
      int part = (int) Math.min(2, 6 * sample.second() / seconds - 3);
      for (var value : sample.values().entrySet()) {
        long[] floor = floors.computeIfAbsent(value.getKey(), _ -> new long[] {-1, -1, -1});
        floor[part] = floor[part] < 0 ? value.getValue() : Math.min(floor[part], value.getValue());
      }
    }
    List<String> violations = new ArrayList<>();
    floors.forEach(
        (name, floor) -> {
          double riseMax =
              name.endsWith(" bytes")
                  ? BYTES_PER_RUN_MAX * runs / 3.0
                  : COUNT_PER_MINUTE_MAX * seconds / 60 / 6;
          if (floor[0] < 0 || floor[1] < 0 || floor[2] < 0) {
            violations.add("not measured throughout the second half: " + name);
          } else if (floor[1] - floor[0] > riseMax && floor[2] - floor[1] > riseMax) {
            violations.add("grows: %s: %d, %d, %d".formatted(name, floor[0], floor[1], floor[2]));
          }
        });
    return violations;
  }

  /**
   * Checks that each item ran in exactly one run, and no attempt twice. A further attempt of the
   * same run is the retry of a failed or lost one.
   *
   * @param witnessed the lines that tasks wrote: ITEM RUN ATTEMPT
   */
  static List<String> work(Collection<String> expected, List<String> witnessed) {
    List<String> violations = new ArrayList<>();
    Map<String, Set<String>> runs = new TreeMap<>();
    expected.forEach(item -> runs.put(item, new TreeSet<>()));
    Set<String> attempts = new HashSet<>();
    for (String line : witnessed) {
      String[] words = line.split(" ", -1);
      runs.computeIfAbsent(words[0], _ -> new TreeSet<>()).add(words[1]);
      if (!attempts.add(line)) {
        violations.add("doubled: %s in attempt %s of %s".formatted(words[0], words[2], words[1]));
      }
    }
    runs.forEach(
        (item, ids) -> {
          if (ids.size() != 1) {
            violations.add(ids.isEmpty() ? "lost: " + item : "doubled: " + item + " in " + ids);
          }
        });
    return violations;
  }
}
