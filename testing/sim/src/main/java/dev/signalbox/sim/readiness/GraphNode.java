package dev.signalbox.sim.readiness;

import dev.signalbox.sim.job.JobGenerator;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * One job of a random graph. Each output is written by a task of the same name, one after another.
 *
 * @param keys the top-level keys that say when it runs
 * @param upstream the producers that it names in {@code after.jobs}
 */
record GraphNode(
    String name,
    Kind kind,
    String keys,
    List<String> inputs,
    List<String> outputs,
    List<String> upstream) {
  private static final List<String> ZONES =
      List.of("UTC", "Europe/Berlin", "America/New_York", "Asia/Tokyo");
  private static final String BUSINESS_DAYS =
      ", calendar: {weekend: [sat, sun], holidays: [2027-03-26]}";

  enum Kind {
    PRODUCER,
    TRIGGERED,
    /** A scheduled consumer with an {@code after} key. */
    SCHEDULED,
    /** A consumer with a {@code wait-for} task. */
    WAITING
  }

  /** Each job uses only the outputs of earlier ones. */
  static List<GraphNode> graph(Random random) {
    List<GraphNode> jobs = new ArrayList<>();
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      String name = "p" + i;
      List<String> outputs =
          random.nextBoolean() ? List.of(name + "a") : List.of(name + "a", name + "b");
      jobs.add(
          new GraphNode(
              name, Kind.PRODUCER, schedule(random, true), List.of(), outputs, List.of()));
    }
    for (int i = 1 + random.nextInt(3); i > 0; i--) {
      List<String> inputs = someOutputs(jobs, random, 3);
      String keys =
          "on: {all: " + inputs + "}" + (random.nextInt(4) == 0 ? "\nconcurrency: 2" : "");
      jobs.add(
          new GraphNode("t" + i, Kind.TRIGGERED, keys, inputs, List.of("t" + i + "a"), List.of()));
    }
    List<String> after = someOutputs(jobs, random, 2);
    jobs.add(
        new GraphNode(
            "after",
            Kind.SCHEDULED,
            schedule(random, false) + "\nafter: {datasets: " + after + "}",
            after,
            List.of(),
            List.of()));
    jobs.add(
        new GraphNode(
            "waits",
            Kind.WAITING,
            schedule(random, false),
            someOutputs(jobs, random, 1),
            List.of(),
            List.of()));
    // "after.jobs" matches the runs of two jobs by exact times, so the "follows" job gets the same
    // schedule as the job that it waits for.
    GraphNode first = jobs.getFirst();
    if (first.keys.contains("window")) {
      jobs.add(
          new GraphNode(
              "follows",
              Kind.SCHEDULED,
              first.keys + "\nafter: {jobs: [" + first.name + "]}",
              first.outputs,
              List.of(),
              List.of(first.name)));
    }
    return jobs;
  }

  private static List<String> someOutputs(List<GraphNode> jobs, Random random, int countMax) {
    List<String> all = new ArrayList<>(jobs.stream().flatMap(job -> job.outputs.stream()).toList());
    Collections.shuffle(all, random);
    return List.copyOf(all.subList(0, Math.min(all.size(), 1 + random.nextInt(countMax))));
  }

  /**
   * Returns the YAML of a random schedule. Consumers start ten days after producers, so that they
   * never need data from before a producer's first run.
   */
  private static String schedule(Random random, boolean producer) {
    String form =
        "schedule: {cron: '%s', timezone: %s, catchup: all, start: "
            + (producer ? "2027-03-14" : "2027-03-24")
            + "%s}%s";
    String zone = ZONES.get(random.nextInt(ZONES.size()));
    String daily = "0 " + (4 + random.nextInt(6)) + " * * *";
    return switch (random.nextInt(producer ? 7 : 4)) {
      case 0 -> form.formatted(daily, zone, "", "");
      case 1, 2 -> form.formatted(daily, zone, "", "\nwindow: 1d");
      case 3 -> form.formatted("0 6 * * MON", zone, "", "\nwindow: 1w");
      case 4 -> form.formatted("0 */6 * * *", "UTC", "", "");
      default -> form.formatted(daily, zone, BUSINESS_DAYS + ", days-after: 1", "\nwindow: 1d");
    };
  }

  /** Generates the job's file. */
  String text(Scenario scenario) {
    var job = new JobGenerator(scenario, scenario.level(), JobGenerator.Role.READINESS, name);
    job.task(
        "first",
        kind == Kind.WAITING
            ? "wait-for: {dataset: " + inputs.getFirst() + "}"
            : job.program("") + job.loop(scenario.has(Trait.FLOW) ? 0.3 : 0));
    String before = "first";
    for (String output : outputs) {
      job.task(output, job.program("") + ", needs: " + before + ", produces: " + output);
      before = output;
    }
    return job.with(keys).text();
  }
}
