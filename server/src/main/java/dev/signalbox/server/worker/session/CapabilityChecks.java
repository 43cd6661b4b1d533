package dev.signalbox.server.worker.session;

import dev.signalbox.core.queue.Capabilities;
import dev.signalbox.core.queue.Capability;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Periodically checks, in the background, the capabilities that policies need on this machine. */
public final class CapabilityChecks {
  private static final Duration RECHECK = Duration.ofSeconds(30);
  private static final Duration RECHECK_FAILED = Duration.ofSeconds(10);

  /** Concurrent checks: enough that one can run even if every container engine's check hangs. */
  private static final int RUNNING_MAX = 4;

  private final Function<Capability, String> check;
  private final Consumer<Capabilities> onChange;
  private final Executor background;
  private final LongSupplier nanos;
  private final SortedMap<Capability, String> results = new TreeMap<>();
  private final Map<Capability, Long> dueNs = new TreeMap<>();
  private final Set<Capability> running = new TreeSet<>();
  private Set<Capability> wanted = Set.of();

  /**
   * @param check returns the problem, or an empty string; may block
   * @param onChange called in the background with the current results
   */
  public CapabilityChecks(
      Function<Capability, String> check,
      Consumer<Capabilities> onChange,
      Executor background,
      LongSupplier nanos) {
    this.check = check;
    this.onChange = onChange;
    this.background = background;
    this.nanos = nanos;
  }

  /** For a simulated worker, which has every capability. */
  static CapabilityChecks passing() {
    return new CapabilityChecks(_ -> "", _ -> {}, Runnable::run, System::nanoTime);
  }

  public synchronized void want(Collection<Capability> capabilities) {
    wanted = new TreeSet<>(capabilities);
    dueNs.keySet().retainAll(wanted);
    if (results.keySet().retainAll(wanted)) {
      background.execute(this::changed);
    }
  }

  /** Starts the checks that are due, and returns the results so far without waiting. */
  public synchronized Capabilities poll() {
    long nowNs = nanos.getAsLong();
    for (Capability each : wanted) {
      if (running.size() < RUNNING_MAX
          && nowNs - dueNs.getOrDefault(each, nowNs) >= 0
          && running.add(each)) {
        background.execute(() -> run(each));
      }
    }
    return current();
  }

  private synchronized Capabilities current() {
    return new Capabilities(results);
  }

  private void run(Capability capability) {
    if (record(capability, check.apply(capability))) {
      changed();
    }
    var _ = poll();
  }

  private synchronized boolean record(Capability capability, String problem) {
    running.remove(capability);
    dueNs.put(
        capability, nanos.getAsLong() + (problem.isEmpty() ? RECHECK : RECHECK_FAILED).toNanos());
    if (!wanted.contains(capability)) {
      dueNs.remove(capability);
      return false;
    }
    return !problem.equals(results.put(capability, problem));
  }

  /** Uses its own lock, so that a slow disk cannot block {@link #poll} and lease renewals. */
  private void changed() {
    synchronized (onChange) {
      onChange.accept(current());
    }
  }
}
