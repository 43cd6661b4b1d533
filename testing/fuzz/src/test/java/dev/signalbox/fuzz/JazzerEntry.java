package dev.signalbox.fuzz;

import java.util.Arrays;
import java.util.List;

/**
 * The class that Jazzer calls. The first byte of an input selects the target, because starting
 * Jazzer once for each target would take longer than the short run itself.
 */
public final class JazzerEntry {
  static final String PROPERTY = "signalbox.fuzz.target";
  static final String NAME = System.getProperty(PROPERTY, "all");
  static final List<Target> TARGETS = Target.named(NAME);

  private JazzerEntry() {}

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length > 0) {
      TARGETS
          .get(Byte.toUnsignedInt(input[0]) % TARGETS.size())
          .check(Arrays.copyOfRange(input, 1, input.length));
    }
  }
}
