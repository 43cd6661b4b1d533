package dev.signalbox.core.machine;

import dev.signalbox.core.level.FeatureLevel;

/** Changes that concern all features. */
public sealed interface ClusterEvent extends Event {
  /** The wall clock is {@code aheadMs} ahead of log entry time. */
  record ClockSet(long aheadMs) implements ClusterEvent {}

  record LevelRaised(FeatureLevel level) implements ClusterEvent {}
}
