package dev.signalbox.core.queue;

import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.NamespacePolicy;
import dev.signalbox.core.auth.PolicyCheck;
import dev.signalbox.core.auth.Quota;
import dev.signalbox.core.validation.Engines;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Decides which workers a namespace may use, from policies and worker capabilities. Immutable. */
public final class WorkerAccess {
  static final WorkerAccess OPEN = new WorkerAccess(AuthState.NONE);

  private final AuthState auth;

  /** Maps a worker label to the namespaces that have reserved such workers. */
  private final Map<String, List<String>> reservations = new TreeMap<>();

  private final SortedSet<Capability> wanted = new TreeSet<>();

  WorkerAccess(AuthState auth) {
    this.auth = auth;
    for (NamespacePolicy policy : auth.all(NamespacePolicy.KIND).toList()) {
      for (String label : policy.quota().reservedWorkers()) {
        reservations.computeIfAbsent(label, _ -> new ArrayList<>()).add(policy.namespace());
      }
      PolicyCheck.ENGINES.forEach(engine -> wanted.addAll(Capability.needed(policy, engine)));
    }
  }

  /** The capabilities that the worker must check: those that any policy needs for its engines. */
  public SortedSet<Capability> wanted(WorkerSlots worker) {
    Set<String> labels = worker.labels();
    SortedSet<Capability> own = new TreeSet<>(wanted);
    own.removeIf(
        each ->
            switch (each.kind()) {
              case USER -> false;
              case SQL_USER -> !labels.contains(Labels.SERVER);
              case ACCOUNT -> Collections.disjoint(labels, Engines.ALL);
              case ENGINE -> !labels.contains(each.name());
            });
    return own;
  }

  private NamespacePolicy policy(String namespace) {
    return NamespacePolicy.stored(auth, namespace).orElse(NamespacePolicy.OPEN);
  }

  public Quota quota(String namespace) {
    return policy(namespace).quota();
  }

  public boolean hasPolicies() {
    return auth.count(NamespacePolicy.KIND) > 0;
  }

  List<String> namespacesWithQuota() {
    return auth.all(NamespacePolicy.KIND)
        .filter(policy -> !policy.quota().equals(Quota.NONE))
        .map(NamespacePolicy::namespace)
        .filter(name -> !name.equals(Grants.EVERY))
        .toList();
  }

  /** The namespaces that have reserved the worker; empty if none. */
  public List<String> reservedFor(WorkerSlots worker) {
    return worker.labels().stream()
        .flatMap(label -> reservations.getOrDefault(label, List.of()).stream())
        .distinct()
        .sorted()
        .toList();
  }

  /** Why the policies forbid the namespace to use the worker, if they do. */
  public Optional<String> excluded(String namespace, WorkerSlots worker) {
    Quota quota = quota(namespace);
    if (!Collections.disjoint(worker.labels(), quota.reservedWorkers())) {
      return Optional.empty();
    }
    if (!Collections.disjoint(reservations.keySet(), worker.labels())) {
      return Optional.of("reserved for other namespaces");
    }
    boolean allowed =
        quota.workers().isEmpty()
            || worker.labels().stream()
                .anyMatch(label -> PolicyCheck.allows(quota.workers(), label));
    return allowed ? Optional.empty() : Optional.of("not among the policy's workers");
  }

  /** Why the worker cannot take the namespace's task. {@code engine} is empty if it needs none. */
  public Optional<String> obstacle(String namespace, String engine, WorkerSlots worker) {
    if (!hasPolicies()) {
      return Optional.empty();
    }
    return excluded(namespace, worker).or(() -> unable(policy(namespace), engine, worker));
  }

  private static Optional<String> unable(
      NamespacePolicy policy, String engine, WorkerSlots worker) {
    // Workers check no capabilities for a namespace without a policy.
    if (policy.equals(NamespacePolicy.OPEN)) {
      return Optional.empty();
    }
    for (Capability needed : Capability.needed(policy, engine)) {
      String problem = worker.capabilities().results().get(needed);
      if (problem == null) {
        return Optional.of("has not checked " + needed.name() + " yet");
      }
      if (!problem.isEmpty()) {
        return Optional.of(problem);
      }
    }
    return Optional.empty();
  }
}
