package dev.signalbox.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sim.world.Violation;
import dev.signalbox.sim.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Runs simulations with the options of {@code ./dev sim}. */
final class Seeds {
  static final long SEED = Long.getLong("signalbox.seed", 0);

  private Seeds() {}

  static Settings settings(String options) {
    return Settings.parse(List.of(options.split(" ", -1)));
  }

  static Simulation.Result run(String options, long seed) {
    try {
      return Simulation.run(settings(options), seed, options.contains("--trace"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static World pass(String options, long seed) {
    Simulation.Result result = run(options, seed);
    if (result.failure() != null) {
      throw new AssertionError(settings(options).command(seed, "HEAD"), result.failure());
    }
    return result.world();
  }

  /** Asserts that the seeds pass, and returns the situations that occurred. */
  static Set<String> allPass(String options, long first, long count) {
    Set<String> cases = new TreeSet<>();
    LongStream.range(first, first + count)
        .forEach(seed -> cases.addAll(pass(options, seed).cases()));
    return cases;
  }

  /** Like {@link #allPass}, with every fourth seed on a cluster instead of one server. */
  static Set<String> allPassOnServers(String options, long first, long count) {
    Set<String> cases = new TreeSet<>();
    for (long seed = first; seed < first + count; seed++) {
      cases.addAll(pass(options + (seed % 4 == 0 ? " --cluster" : " --server"), seed).cases());
    }
    return cases;
  }

  /** Asserts that each of these checks fails for one of the first seeds. */
  static void violate(String options, int count, String... checks) {
    Set<String> wanted = new TreeSet<>(List.of(checks));
    for (long seed = 0; seed < count && !wanted.isEmpty(); seed++) {
      Throwable failure = run(options, seed).failure();
      if (failure != null) {
        assertThat(failure).isInstanceOf(Violation.class);
        wanted.removeIf(check -> String.valueOf(failure.getMessage()).startsWith(check + ":"));
      }
    }
    assertThat(wanted).as("the faults that were not found").isEmpty();
  }
}
