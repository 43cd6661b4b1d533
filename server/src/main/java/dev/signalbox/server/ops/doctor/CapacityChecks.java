package dev.signalbox.server.ops.doctor;

import dev.signalbox.api.v1.Check;
import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.queue.WorkerSlots;
import dev.signalbox.core.state.State;
import dev.signalbox.core.text.ByteSizes;
import dev.signalbox.wire.doctor.Checks;
import dev.signalbox.worker.posix.Cgroups;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Judges the state budget, and how workers enforce the resources of tasks. */
final class CapacityChecks {
  private CapacityChecks() {}

  static List<Check> judge(State state) {
    return state.level().has(Feature.STATE_BUDGET)
        ? List.of(budget(state.budget()), enforcement(state))
        : List.of();
  }

  private static Check budget(StateBudget budget) {
    List<String> full =
        budget.namespaces().stream()
            .filter(budget::isNearlyFull)
            .map(name -> name + " (" + budget.summary(name) + ")")
            .toList();
    return full.isEmpty()
        ? Checks.ok(
            "state",
            "the replicated state uses %s of its budget of %s"
                .formatted(
                    ByteSizes.text(budget.clusterBytes()),
                    ByteSizes.text(budget.clusterLimitBytes())))
        : Checks.warning(
            "state",
            "the state budget is nearly used by namespace " + Checks.some(full),
            "Delete what signalbox namespace usage NAME lists. Or raise its policy's --state-max, or else the heap of every server.");
  }

  /**
   * Process monitoring is the normal case on a laptop, so it warns only where quotas rely on it.
   */
  private static Check enforcement(State state) {
    Map<String, List<String>> workers = new TreeMap<>();
    for (WorkerSlots worker : state.workers()) {
      if (worker.slots() > 0) {
        workers
            .computeIfAbsent(worker.capacity().enforcement(), _ -> new ArrayList<>())
            .add(worker.id().value());
      }
    }
    List<String> parts = new ArrayList<>();
    workers.forEach((how, ids) -> parts.add("on " + Checks.some(ids) + " by " + how));
    String text =
        parts.isEmpty()
            ? "no worker runs tasks"
            : "limits are enforced " + String.join("; ", parts);
    boolean weak =
        workers.keySet().stream().anyMatch(how -> how.startsWith(Cgroups.FALLBACK))
            && state.lines().quotas().all().stream()
                .anyMatch(each -> !each.quota().resourcesMax().isEmpty());
    return weak
        ? Checks.warning(
            "resources",
            text,
            "Without cgroups, a task can exceed its cpus, and briefly its memory. See docs/guides/resources.md.")
        : Checks.ok("resources", text);
  }
}
