package dev.signalbox.core.registry;

import dev.signalbox.core.machine.Event;
import java.util.List;

public sealed interface RegistryEvent extends Event {
  record JobsChanged(List<RegisteredJob> jobs, List<String> gone) implements RegistryEvent {}

  /** A job is about to be created that continues the schedule and the results of another. */
  record JobRenamed(String from, String to) implements RegistryEvent {}

  /** None of the job's scheduled times up to now will run. */
  record TicksSkipped(String job) implements RegistryEvent {}

  /** A newer run has replaced the run for this scheduled time, so no job waits for it. */
  record TickReplaced(String job, long timeMs) implements RegistryEvent {}
}
