package dev.signalbox.core.registry;

import dev.signalbox.core.machine.Event;
import java.util.List;

public sealed interface RegistryEvent extends Event {
  record JobsChanged(List<RegisteredJob> jobs, List<String> gone) implements RegistryEvent {}

  /**
   * A job is being renamed. The job {@code to}, which is created next, inherits the schedule
   * progress and run results of {@code from}.
   */
  record JobRenamed(String from, String to) implements RegistryEvent {}

  /** None of the job's scheduled times up to now will run. */
  record TicksSkipped(String job) implements RegistryEvent {}

  /**
   * The job's run for this scheduled time was cancelled in favor of a newer run, so dependent jobs
   * no longer wait for it.
   */
  record TickReplaced(String job, long timeMs) implements RegistryEvent {}
}
