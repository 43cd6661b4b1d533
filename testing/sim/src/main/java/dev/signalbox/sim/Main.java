package dev.signalbox.sim;

import dev.signalbox.sim.world.Bug;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** The command {@code ./dev sim}. */
public final class Main {
  private static final long SEEDS_DEFAULT = 500;
  private static final int LINES_MAX = 60;

  private Main() {}

  public static void main(String[] args) throws IOException {
    List<String> options = new ArrayList<>(List.of(args));
    try {
      Optional<Long> seed = Settings.take(options, "--seed").map(Long::parseLong);
      long seeds =
          Settings.take(options, "--seeds")
              .map(Long::parseLong)
              .orElse(seed.isPresent() ? 1 : SEEDS_DEFAULT);
      long first = seed.orElse(ThreadLocalRandom.current().nextLong(1_000_000_000));
      System.exit(run(Settings.parse(options), first, seeds) ? 0 : 1);
    } catch (IllegalArgumentException e) {
      System.err.println(
          (e instanceof NumberFormatException ? "not a number: " : "") + e.getMessage());
      System.err.println(
          "usage: ./dev sim [--seed N] [--seeds COUNT] [--steps N] [--level N] [--bug NAME] [FLAGS]");
      System.err.println("flags: " + String.join(" ", Settings.FLAGS));
      System.err.println(
          "bugs: " + String.join(", ", Stream.of(Bug.values()).map(Bug::word).toList()));
      System.exit(2);
    }
  }

  private static boolean run(Settings settings, long first, long seeds) throws IOException {
    long beganNs = System.nanoTime();
    boolean tracing = settings.has("--trace");
    long runs = 0;
    for (long seed = first; seed < first + seeds; seed++) {
      Simulation.Result result = Simulation.run(settings, seed, tracing);
      runs += result.runs();
      if (result.failure() != null) {
        List<String> lines = Simulation.run(settings, seed, true).world().lines();
        lines.stream()
            .skip(tracing ? 0 : Math.max(0, lines.size() - LINES_MAX))
            .forEach(System.out::println);
        System.out.println(result.failure());
        System.out.println(settings.command(seed, commit()));
        return false;
      }
      if (seeds == 1) {
        result.world().lines().forEach(System.out::println);
        System.out.printf("seed %d: trace %016x%n", seed, result.world().traceHash());
      }
    }
    double seconds = (System.nanoTime() - beganNs) / 1e9;
    System.out.printf("%d seeds from %d passed: %d runs, %.1f s%n", seeds, first, runs, seconds);
    return true;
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
