package dev.signalbox.core.queue;

import dev.signalbox.core.machine.Event;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.DefaultEngines;
import java.util.List;

public sealed interface QueueEvent extends Event {
  record WorkerRegistered(WorkerId worker, int slots, List<String> labels) implements QueueEvent {}

  record WorkerLost(WorkerId worker) implements QueueEvent {}

  record CapacityChanged(WorkerId worker, Capacity capacity) implements QueueEvent {}

  record CapabilitiesChanged(WorkerId worker, Capabilities capabilities) implements QueueEvent {}

  record ServerForgotten(String server) implements QueueEvent {}

  record PolicyChanged(WorkerPolicy policy) implements QueueEvent {}

  record OutputExpired(StoredOutput.Expiry expiry) implements QueueEvent {}

  /**
   * A queue was created or changed. Concurrency 0 removes it after its last run. {@code own} means
   * that a user set it, which overrides the configuration file.
   */
  record QueueConfigured(String name, int concurrency, boolean own) implements QueueEvent {}

  record EnginesConfigured(DefaultEngines engines) implements QueueEvent {}

  record NamespaceWeighed(String name, int weight) implements QueueEvent {}

  /** A pool was created or resized, or deleted if {@code slots} is negative. */
  record PoolConfigured(String name, int slots) implements QueueEvent {}
}
