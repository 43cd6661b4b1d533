package dev.signalbox.core.canary;

import dev.signalbox.core.compat.LevelRules;
import dev.signalbox.core.level.Feature;
import dev.signalbox.core.level.FeatureLevel;

/** Deliberately branches on the feature level, and chooses old rules itself. */
public final class AsksTheLevel {
  public boolean decide(FeatureLevel level) {
    return level.has(Feature.READINESS) || LevelRules.at(level).readiness().tracksWork();
  }
}
