package dev.signalbox.armada;

import java.util.Arrays;

/** A job's id. Armada's are ULIDs, which take a third of the memory of their text. */
sealed interface JobId {
  static JobId of(String text) {
    return text.length() == Ulid.CHARS ? Ulid.parse(text) : new Text(text);
  }

  String text();

  /** 128 bits, written as 26 digits of 5 bits. */
  record Ulid(long high, long low) implements JobId {
    private static final int CHARS = 26;
    private static final String DIGITS = "0123456789abcdefghjkmnpqrstvwxyz";
    private static final byte[] VALUES = values();

    private static byte[] values() {
      byte[] values = new byte[128];
      Arrays.fill(values, (byte) -1);
      for (int i = 0; i < DIGITS.length(); i++) {
        values[DIGITS.charAt(i)] = (byte) i;
      }
      return values;
    }

    private static JobId parse(String text) {
      long high = 0;
      long low = 0;
      for (int i = 0; i < CHARS; i++) {
        char c = text.charAt(i);
        int value = c < VALUES.length ? VALUES[c] : -1;
        // 26 digits hold 130 bits, so the first digit may use only three.
        if (value < 0 || (i == 0 && value > 7)) {
          return new Text(text);
        }
        high = high << 5 | low >>> 59;
        low = low << 5 | value;
      }
      return new Ulid(high, low);
    }

    @Override
    public String text() {
      char[] chars = new char[CHARS];
      long restHigh = high;
      long restLow = low;
      for (int i = CHARS - 1; i >= 0; i--) {
        chars[i] = DIGITS.charAt((int) restLow & 31);
        restLow = restLow >>> 5 | restHigh << 59;
        restHigh >>>= 5;
      }
      return new String(chars);
    }
  }

  /** An id that is not a ULID. */
  record Text(String text) implements JobId {}
}
