package dev.signalbox.sim.job;

import dev.signalbox.core.job.FullName;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.state.State;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The registered jobs, and what starts them. Calls and data flow one way, to avoid cycles. */
public record JobCatalog(Scenario scenario, World world) {
  /** The jobs that others nest or start. */
  public static final List<String> CALLEES = List.of("inner0", "a/inner1", "b/inner2");

  public static final List<String> SOURCES = List.of("a", "b", "c");

  /** The jobs that write the source datasets. Only producer0's backfills trigger other jobs. */
  public static final List<String> PRODUCERS = List.of("producer0", "producer1");

  public static final List<String> CONSUMERS = List.of("consumer0", "consumer1", "consumer2");

  private static final List<String> CONDITIONS =
      List.of(
          "all: [?]",
          "all: [?, ?]",
          "any: [?, ?]",
          "all: [?, {any: [?, ?]}]",
          "any: [?, {all: [?, ?]}]");

  public List<String> names() {
    return scenario.has(Trait.DATASETS)
        ? Stream.of(CALLEES, PRODUCERS, CONSUMERS).flatMap(List::stream).toList()
        : CALLEES;
  }

  /** Generates a new version of a job. Once faults have stopped, it has no schedule. */
  public JobDefinition generate(String name, State state) {
    var job = new JobGenerator(scenario, state.level(), JobGenerator.Role.SCRIPTED, name);
    if (PRODUCERS.contains(name)) {
      job.producing(List.of("a", "b", "c", "a, b"));
      if (world.chance(0.5)) {
        job.task(Programs.ANNOUNCER, job.program("") + job.produces());
      }
      if (world.chance(0.5)) {
        job.task(
            "wait",
            "wait-for: {dataset: " + world.pick(SOURCES) + "}, timeout: 3s" + job.produces());
      }
    } else if (CONSUMERS.contains(name)) {
      int index = CONSUMERS.indexOf(name);
      job.producing(List.of("out" + index))
          .with(trigger(index))
          .with(index == 1 ? "concurrency: 2" : "");
    } else if (scenario.has(Trait.SCHEDULES) && world.faultsOn()) {
      job.with(world.maybe(0.5, limits())).with(world.maybe(0.4, schedule(name, state)));
    }
    int callees = CALLEES.contains(name) ? CALLEES.indexOf(name) / 2 : 2;
    return job.tasks(1 + world.below(2), CALLEES.subList(0, callees)).definition();
  }

  private String trigger(int consumer) {
    List<String> datasets = new ArrayList<>(SOURCES);
    IntStream.range(0, consumer).forEach(earlier -> datasets.add("out" + earlier));
    String condition = world.pick(CONDITIONS);
    while (condition.contains("?")) {
      condition = condition.replaceFirst("\\?", datasets.remove(world.below(datasets.size())));
    }
    return "on: {" + condition + world.maybe(0.3, ", windows: false") + "}";
  }

  private String limits() {
    return "concurrency: {at-most: %s, when-full: %s}"
            .formatted(1 + world.below(3), world.pick(List.of("wait", "replace", "refuse")))
        + world.maybe(0.5, "\nexpected: 500ms")
        + world.maybe(0.5, "\ndeadline: 2s");
  }

  /** The state machine rejects an upstream job that has no schedule, or that closes a cycle. */
  private String schedule(String name, State state) {
    String overlap = world.pick(List.of("queue", "skip", "cancel", "allow"));
    // After a clock step of days, "all" would start a million runs unless they wait for each other.
    String catchUp =
        world.pick(List.of("latest", "none", "5s", overlap.equals("queue") ? "all" : "20s"));
    String other = world.pick(CALLEES);
    String after =
        "\nafter: {jobs: [%s/%s]%s}"
            .formatted(
                FullName.namespace(other), FullName.name(other), world.maybe(0.5, ", timeout: 3s"));
    boolean waits = !other.equals(name) && state.jobs().get(other).isPresent() && world.chance(0.6);
    return "schedule: {every: 1s, catchup: %s, overlap: %s}".formatted(catchUp, overlap)
        + (waits ? after : "");
  }
}
