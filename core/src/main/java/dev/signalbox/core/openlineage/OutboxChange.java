package dev.signalbox.core.openlineage;

import dev.signalbox.core.job.DatasetUse;
import dev.signalbox.core.run.RunId;

public sealed interface OutboxChange {
  /** Event collection was enabled or disabled. Disabling discards the pending events. */
  record Enabled(boolean enabled) implements OutboxChange {}

  record Added(LineageEvent event) implements OutboxChange {}

  /** A task of a live run has reported these datasets. */
  record Reported(RunId run, DatasetUse datasets) implements OutboxChange {}

  /** This many events of a finished run were dropped because the outbox was full. */
  record Overflowed(RunId run, int events, long timeMs) implements OutboxChange {}

  /** The effect of {@link LineageCommand.LineageSent}. */
  record Sent(long next, boolean dropped, long timeMs) implements OutboxChange {}
}
