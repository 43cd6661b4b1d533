package dev.signalbox.core.machine;

import dev.signalbox.core.level.FeatureLevel;

/** Changes that concern all features. */
public sealed interface ClusterEvent extends Event {
  /** The wall clock is so far ahead of the time of entries. */
  record ClockSet(long aheadMs) implements ClusterEvent {}

  record LevelRaised(FeatureLevel level) implements ClusterEvent {}
}
