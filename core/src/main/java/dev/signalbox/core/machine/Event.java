package dev.signalbox.core.machine;

import dev.signalbox.core.run.RunEvent;

/** A change of the state, which changes in no other way. Each feature declares its own events. */
public interface Event {
  record OfRun(RunEvent event) implements Event {}
}
