package dev.signalbox.server.raft.leader;

import dev.signalbox.core.level.Feature;
import dev.signalbox.core.machine.Command;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.state.State;
import java.time.Duration;
import java.util.Optional;

/**
 * Makes it safe for servers to have different {@code lease} settings. The state records the longest
 * lease that a worker may hold. A leader grants a longer one only after it is recorded, and records
 * a shorter one only after the leases of earlier leaders have expired.
 */
final class LeaseLength {
  private final State state;
  private final Duration configured;
  private final long inheritedEndNs;

  LeaseLength(State state, Duration configured, long nowNs) {
    this.state = state;
    this.configured = configured;
    this.inheritedEndNs = nowNs + WorkerLeases.withMarginNs(recorded().toNanos());
  }

  private Duration recorded() {
    long leaseMs = state.readyQueues().policy().leaseMs();
    return leaseMs == 0 ? configured : Duration.ofMillis(leaseMs);
  }

  Duration granted() {
    return recorded().compareTo(configured) < 0 ? recorded() : configured;
  }

  /** Whether a worker may still hold a lease from an earlier leader. */
  boolean inheritedMayLast(long nowNs) {
    return nowNs - inheritedEndNs <= 0;
  }

  /** The command that replicates this leader's lease duration, if that is needed and safe now. */
  Optional<Command> due(long nowNs) {
    boolean due =
        state.readyQueues().policy().leaseMs() != configured.toMillis()
            && state.level().has(Feature.WORKER_POLICY)
            && state.workers().size() > 1
            && (recorded().compareTo(configured) <= 0 || !inheritedMayLast(nowNs));
    return due ? Optional.of(new QueueCommand.SetLease(configured.toMillis())) : Optional.empty();
  }
}
