package dev.signalbox.sim.workload;

import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.NodeIdentity;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.setting.ChangeSettings;
import dev.signalbox.sim.system.Target;
import dev.signalbox.sim.world.Scenario;
import dev.signalbox.sim.world.Trait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Changes pools, queues, fair shares, namespace policies and the capabilities of workers. */
public final class Administrator extends Workload {
  private static final Capability USER = new Capability(Capability.Kind.USER, "team");

  /** Whether a limit may reject runs or stop all tasks. The models of data know only delays. */
  private final boolean mayBlock;

  public Administrator(Target target, boolean mayBlock) {
    super(target, 300);
    this.mayBlock = mayBlock;
  }

  @Override
  protected void act() {
    growPools(0);
    String namespace = mayBlock ? world.pick(Scenario.NAMESPACES) : FullName.DEFAULT;
    int poolSlots = mayBlock ? world.below(6) : Scenario.WEIGHT_MAX + world.below(3);
    switch (world.below(scenario.has(Trait.QUOTAS) ? 12 : 6)) {
      case 0 -> target.send(new QueueCommand.SetQueue(Scenario.SMALL_QUEUE, 1 + world.below(4)));
      case 1 ->
          target.send(
              new QueueCommand.WeighNamespace(namespace, 1 + world.below(Scenario.WEIGHT_MAX)));
      case 2, 3 -> target.send(new QueueCommand.SetPool(world.pick(Scenario.POOLS), poolSlots));
      case 4 -> changeIdentity();
      case 6, 7, 8, 9 -> setPolicy(namespace, mayBlock && world.chance(0.6));
      case 10, 11 -> {
        var found = new TreeMap<>(Map.of(USER, world.maybe(0.3, "no such account")));
        target.send(
            new QueueCommand.ReportCapabilities(
                world.pick(scenario.workers()).worker(), new Capabilities(found)));
      }
      default -> {}
    }
  }

  /** Lifts the limits that could block a task for ever. Those that only delay it remain. */
  @Override
  protected void windDown() {
    growPools(Scenario.WEIGHT_MAX);
    state()
        .auth()
        .all(NamespacePolicy.KIND)
        .filter(policy -> !policy.runsAsServer())
        .forEach(policy -> setPolicy(policy.namespace(), false));
  }

  private void growPools(int slotsMin) {
    for (String pool : Scenario.POOLS) {
      if (state().readyQueues().pools().sizes().getOrDefault(pool, -1) < slotsMin) {
        target.send(new QueueCommand.SetPool(pool, Scenario.WEIGHT_MAX));
      }
    }
  }

  private void setPolicy(String namespace, boolean blocking) {
    long storedBytes = state().readyQueues().quotas().usage(namespace).storedBytes();
    Quota quota =
        blocking
            ? new Quota(
                world.below(4),
                world.below(6),
                world.chance(0.3) ? storedBytes + 1 : 0,
                someWorkers(),
                someWorkers())
            : new Quota(world.below(5), 0, 0, List.of(), List.of());
    if (scenario.has(Trait.RESOURCES)
        && state().level().has(Feature.RESOURCES)
        && world.chance(0.7)) {
      quota =
          quota.withResources(
              Scenario.amounts(scenario.cpusMax(), 0, 0), Scenario.amounts(1, 0, 0), 0);
    }
    List<String> any = List.of(NamespacePolicy.ANY);
    String user = blocking ? USER.name() : NamespacePolicy.SERVER;
    var policy = new NamespacePolicy(namespace, user, any, any, any, any, any).with(quota, "");
    var old = state().auth().get(NamespacePolicy.KIND, namespace).stream().toList();
    target.send(
        new ChangeSettings(
            List.copyOf(old), (!old.isEmpty() && world.chance(0.2)) ? List.of() : List.of(policy)));
  }

  private List<String> someWorkers() {
    return scenario.workers().stream()
        .filter(_ -> world.chance(0.2))
        .map(each -> "worker=" + each.worker())
        .toList();
  }

  /** Admits or revokes a worker, from a state that may be out of date. */
  private void changeIdentity() {
    String id = "w" + world.below(3);
    Optional<NodeIdentity> known = state().auth().get(NodeIdentity.KIND, id);
    NodeIdentity next =
        known.map(NodeIdentity::revoke).orElse(new NodeIdentity(id, false, "key", 0, false));
    target.send(
        new ChangeSettings(known.isPresent() ? List.of(known.get()) : List.of(), List.of(next)));
  }
}
