package dev.signalbox.core.canary;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;

/**
 * Deliberately breaks the rule that only designated code may branch on the cluster's feature level
 * (its compatibility version). ArchitectureTest must detect this.
 */
public final class AsksTheLevel {
  public boolean decide(FeatureLevel level) {
    return level.has(Feature.READINESS) || LevelRules.at(level).readiness().tracksWork();
  }
}
