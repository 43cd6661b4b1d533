package dev.signalbox.sim;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.sim.upgrade.UpgradeComparison;
import dev.signalbox.sim.world.Bug;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import dev.signalbox.sim.world.World;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of a simulation. Together with a seed, they determine it.
 *
 * @param flags the options without a value
 * @param steps the number of events before faults stop
 * @param level the feature level at the start; null if the seed chooses it
 */
record Settings(List<String> flags, long steps, Bug bug, @Nullable FeatureLevel level) {
  private static final long STEPS_DEFAULT = 800;
  private static final List<String> TARGETS = List.of("--machine", "--server", "--cluster");
  private static final List<String> MODELS =
      List.of("--recovery", "--readiness", "--rebuild", "--compare");
  static final List<String> FLAGS =
      Stream.of(
              TARGETS,
              MODELS,
              List.of("--checkpoints", "--only", "--trace"),
              Stream.of(Trait.values()).map(Trait::flag).toList())
          .flatMap(List::stream)
          .toList();

  /** Throws an {@link IllegalArgumentException} for invalid options. */
  static Settings parse(List<String> options) {
    List<String> flags = new ArrayList<>(options);
    long steps = take(flags, "--steps").map(Long::parseLong).orElse(STEPS_DEFAULT);
    Bug bug = take(flags, "--bug").map(Bug::parse).orElse(Bug.NONE);
    Optional<Long> level = take(flags, "--level").map(Long::parseLong);
    var settings =
        new Settings(
            List.copyOf(flags),
            steps,
            bug,
            level.filter(number -> number >= 4).flatMap(FeatureLevel::of).orElse(null));
    flags.forEach(flag -> require(FLAGS.contains(flag), "there is no option " + flag));
    require(level.isEmpty() || settings.level != null, "--level must be a feature level from 4 on");
    require(TARGETS.stream().filter(flags::contains).count() <= 1, "choose one of " + TARGETS);
    require(
        !settings.hasModel() || settings.servers() == 0,
        "--recovery, --readiness, --rebuild and --compare run only on the bare state machine");
    require(
        MODELS.stream().filter(flags::contains).count() <= 1
            || !(settings.has("--rebuild") || settings.has("--compare")),
        "--rebuild and --compare combine with no other model");
    require(bug == Bug.NONE || !settings.has("--machine"), "--bug needs servers");
    return settings;
  }

  /** Removes an option from the list, and returns its value. */
  static Optional<String> take(List<String> options, String name) {
    int index = options.indexOf(name);
    if (index < 0) {
      return Optional.empty();
    }
    options.remove(index);
    require(index < options.size(), name + " needs a value");
    return Optional.of(options.remove(index));
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException(problem);
    }
  }

  boolean has(String flag) {
    return flags.contains(flag);
  }

  /** Whether a model of the tasks' data plays the users and the workers. */
  boolean hasModel() {
    return MODELS.stream().anyMatch(this::has);
  }

  /** The number of servers; 0 for the bare state machine. */
  int servers() {
    if (has("--cluster") || bug.ofCluster()) {
      return 3;
    }
    boolean bare = has("--machine") || has("--resources") || hasModel();
    return (!bare || has("--server") || bug != Bug.NONE) ? 1 : 0;
  }

  /** Draws what the options leave open. */
  Scenario draw(World world) {
    if (has("--compare")) {
      return UpgradeComparison.scenario(world, level);
    }
    Set<Trait> traits = EnumSet.noneOf(Trait.class);
    bug.trait().ifPresent(traits::add);
    for (Trait trait : Trait.values()) {
      if ((world.chance(0.5) && !has("--only")) || has(trait.flag())) {
        traits.add(trait);
      }
    }
    // The models of recovery, readiness and dataset triggers know only the rules from level 5 on.
    FeatureLevel older =
        (hasModel() || traits.contains(Trait.DATASETS) || world.chance(0.4))
            ? FeatureLevel.L5
            : FeatureLevel.L4;
    FeatureLevel first =
        Objects.requireNonNullElse(
            level, traits.contains(Trait.UPGRADE) ? older : FeatureLevel.CURRENT);
    return new Scenario(
        world,
        traits,
        bug,
        servers(),
        first,
        workers(world, traits.contains(Trait.RESOURCES)),
        world.chance(0.3) ? 0 : 2 + world.below(7));
  }

  /** The servers of a cluster have equal capacities, because any of them may stay down. */
  private List<QueueCommand.RegisterWorker> workers(World world, boolean resources) {
    List<QueueCommand.RegisterWorker> workers = new ArrayList<>();
    boolean differ = resources && servers() == 0;
    int count = differ ? 1 + world.below(3) : Math.max(1, servers());
    Capacity capacity = Capacity.NONE;
    for (int number = 1; number <= count; number++) {
      if (differ || (resources && number == 1)) {
        capacity =
            new Capacity(Scenario.amounts(2 + world.below(7), 2 + world.below(7), world.below(3)));
      }
      int slots = differ ? 2 + world.below(7) : hasModel() ? 100 : Scenario.SLOTS;
      workers.add(
          new QueueCommand.RegisterWorker(
              new WorkerId("n" + number), slots, QueueCommand.RegisterWorker.SERVER, capacity));
    }
    return workers;
  }

  /** Returns the command that repeats a simulation. */
  String command(long seed, String commit) {
    return "SEED=%d COMMIT=%s ./dev sim --seed %1$d".formatted(seed, commit)
        + (steps == STEPS_DEFAULT ? "" : " --steps " + steps)
        + (bug == Bug.NONE ? "" : " --bug " + bug.word())
        + (level == null ? "" : " --level " + level.number())
        + flags.stream().map(flag -> " " + flag).collect(Collectors.joining());
  }
}
