package dev.signalbox.rows.output;

/**
 * Writes the decimal digits of non-negative numbers. It replaces division with multiplication,
 * because the C1 JIT compiler, which the CLI uses, does not do that itself.
 */
public final class Digits {
  /** The two digits of each number below 100. */
  private static final byte[] PAIRS = new byte[200];

  static {
    for (int number = 0; number < 100; number++) {
      PAIRS[2 * number] = (byte) ('0' + number / 10);
      PAIRS[2 * number + 1] = (byte) ('0' + number % 10);
    }
  }

  private Digits() {}

  public static int count(int number) {
    int count = 1;
    for (long limit = 10; limit <= number; limit *= 10) {
      count++;
    }
    return count;
  }

  /** Pads the number with zeros to {@code count} digits, and returns the index after them. */
  public static int write(int number, int count, byte[] into, int at) {
    int rest = number;
    for (int i = at + count - 2; i >= at; i -= 2) {
      int higher = div100(rest);
      pair(rest - 100 * higher, into, i);
      rest = higher;
    }
    if ((count & 1) != 0) {
      into[at] = (byte) ('0' + rest);
    }
    return at + count;
  }

  /** Writes a number below 100 as two digits. */
  static void pair(int number, byte[] into, int at) {
    into[at] = PAIRS[2 * number];
    into[at + 1] = PAIRS[2 * number + 1];
  }

  static int div60(int number) {
    return (int) ((number * 0x88888889L) >>> 37);
  }

  private static int div100(int number) {
    return (int) ((number * 0x51EB851FL) >>> 37);
  }
}
