package dev.signalbox.core.machine;

import dev.signalbox.core.run.RunEvent;

/** A state change. Only events change the state, and each feature declares its own. */
public interface Event {
  record OfRun(RunEvent event) implements Event {}
}
