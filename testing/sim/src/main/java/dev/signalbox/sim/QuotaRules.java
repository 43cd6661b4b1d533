package dev.signalbox.sim;

import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.FullName;
import dev.signalbox.core.job.Resources;
import dev.signalbox.core.machine.Decision;
import dev.signalbox.core.machine.Event;
import dev.signalbox.core.queue.Quotas;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunEvent;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.state.State;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks each start against namespace policies and quotas, recounting usage from the runs. */
final class QuotaRules {
  private final Function<RunId, Run> truth;
  private final Map<String, Long> stored = new TreeMap<>();
  private final Set<String> cases = new TreeSet<>();

  QuotaRules(Function<RunId, Run> truth) {
    this.truth = truth;
  }

  /**
   * Returns the names of the limits that this simulation reached, so that tests can verify
   * coverage.
   */
  Set<String> cases() {
    return cases;
  }

  void applied(State state, Decision decision) {
    if (decision instanceof Decision.Accepted accepted) {
      for (Event event : accepted.events()) {
        if (event instanceof Event.OfRun(RunEvent ofRun)) {
          happened(state, ofRun);
        }
      }
    }
    for (String name : QuotaClients.NAMESPACES) {
      var counted =
          new Quotas.Usage(
              name,
              tasks(state, name),
              runs(state, name),
              stored.getOrDefault(name, 0L),
              Resources.NONE,
              quota(state, name));
      Quotas.Usage told = state.readyQueues().quotas().usage(name);
      Violation.unless(counted.equals(told), "I8", told, " should be ", counted);
    }
  }

  private void happened(State state, RunEvent event) {
    Run run = truth.apply(event.run());
    String own = FullName.namespace(run.spec().name());
    if (event instanceof RunEvent.AttemptEnded end) {
      stored.merge(own, end.outcome().outputBytes(), Long::sum);
    } else if (event instanceof RunEvent.RunSubmitted) {
      within("runs", runs(state, own), quota(state, own).runsMax());
    } else if (event instanceof RunEvent.AttemptAssigned start && takesSlot(run, start.task())) {
      for (String name : namespaces(run, start.task())) {
        within("tasks", tasks(state, name), quota(state, name).tasksMax());
        within("bytes", stored.getOrDefault(name, 0L) + 1, quota(state, name).storedBytesMax());
      }
      checkWorker(state, TaskSecrets.namespaceOf(run, start.task()), start.worker());
    }
  }

  private void within(String what, long used, long limit) {
    Violation.unless(
        limit == 0 || used <= limit, "I8", used, " ", what, " exceed the quota of ", limit);
    if (limit > 0 && used == limit) {
      cases.add(what);
    }
  }

  private static void checkWorker(State state, String namespace, WorkerId worker) {
    String label = "worker=" + worker;
    List<String> owners =
        QuotaClients.NAMESPACES.stream()
            .filter(name -> quota(state, name).reservedWorkers().contains(label))
            .toList();
    List<String> pool = quota(state, namespace).workers();
    boolean allowed =
        owners.isEmpty() ? (pool.isEmpty() || pool.contains(label)) : owners.contains(namespace);
    boolean able =
        state.auth().get(NamespacePolicy.KIND, namespace).isEmpty()
            || !state.worker(worker).orElseThrow().capabilities().users().isEmpty();
    Violation.unless(allowed && able, "I8", namespace, " must not use ", worker);
  }

  private static Quota quota(State state, String name) {
    return state
        .auth()
        .get(NamespacePolicy.KIND, name)
        .map(NamespacePolicy::quota)
        .orElse(Quota.NONE);
  }

  private static boolean takesSlot(Run run, int task) {
    return !(run.taskSpec(task).action() instanceof Action.Wait);
  }

  private static List<String> namespaces(Run run, int task) {
    return List.of(FullName.namespace(run.spec().name()), TaskSecrets.namespaceOf(run, task));
  }

  private static int runs(State state, String name) {
    return (int)
        state.runs().values().stream()
            .filter(run -> FullName.namespace(run.spec().name()).equals(name))
            .count();
  }

  private static int tasks(State state, String name) {
    int count = 0;
    for (Run run : state.runs().values()) {
      for (int task = 0; task < run.tasks().size(); task++) {
        if (run.task(task).live().isPresent()
            && takesSlot(run, task)
            && namespaces(run, task).contains(name)) {
          count++;
        }
      }
    }
    return count;
  }
}
