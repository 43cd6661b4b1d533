package dev.signalbox.e2e.upgrade;

/** A cluster of 0.3.0 upgrades directly, without the releases in between. */
class ThirdReleaseUpgradeTest extends SkippedReleaseUpgradeTest {
  @Override
  Release release() {
    return new Release("0.3.0", 3);
  }
}
