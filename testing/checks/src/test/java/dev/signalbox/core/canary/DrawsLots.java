package dev.signalbox.core.canary;

import java.util.Random;

/** Deliberately breaks the rule that core has no randomness. */
public final class DrawsLots {
  private final Random random = new Random(1);

  public int draw() {
    return random.nextInt(10);
  }
}
