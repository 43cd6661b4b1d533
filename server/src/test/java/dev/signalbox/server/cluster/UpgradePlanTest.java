package dev.signalbox.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Build;
import dev.signalbox.core.level.BuildVersion;
import dev.signalbox.core.level.FeatureLevel;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UpgradePlanTest {
  private static final Build NEXT =
      Build.newBuilder().setVersion("9.0").setMinFeatureLevel(8).setMaxFeatureLevel(9).build();

  private static UpgradePlan plan(int level, @Nullable Build other) {
    return new UpgradePlan(
        level,
        new TreeMap<>(Map.of("n1", Optional.of(Builds.OWN), "n2", Optional.ofNullable(other))));
  }

  @Test
  void anOldOrSilentServerBlocksTheUpgrade() {
    assertThat(plan(2, Builds.OWN).blockers()).isEmpty();
    assertThat(plan(2, Builds.UNADVERTISED).blockers()).containsExactly("n2 runs 0.2.0");
    assertThat(plan(2, null).advice()).contains("n2 is not responding", "cluster remove");
  }

  @Test
  void anUpgradeIsPendingAsSoonAsAnyServerIsNewer() {
    int level = FeatureLevel.CURRENT.number();
    assertThat(plan(level, null).advice()).isEmpty();
    assertThat(plan(level, NEXT).blockers()).containsExactly("n1 runs " + BuildVersion.TEXT);
  }

  @Test
  void aBuildMustSupportTheLevelOfTheCluster() {
    Build silent = Build.getDefaultInstance();
    assertThat(Builds.mismatch(silent, FeatureLevel.L2)).isEmpty();
    assertThat(Builds.mismatch(silent, FeatureLevel.L3))
        .get()
        .asString()
        .contains("up to 2", "Install");
    assertThat(Builds.mismatch(NEXT, FeatureLevel.L3))
        .get()
        .asString()
        .contains("needs level 8", "finalize");
  }
}
