package dev.signalbox.rows.output;

import java.time.LocalDate;

/** Formats Arrow's dates and times as the text of a {@link Value}, into a buffer that it reuses. */
final class TemporalText {
  private static final int SECONDS_PER_DAY = 86_400;
  private static final int MICROS = 1_000_000;
  private static final int NANOS = 1_000_000_000;

  final byte[] bytes = new byte[48];
  private int size;

  /** The day whose text is at the start of the buffer. Adjacent rows often share it. */
  private long day = Long.MIN_VALUE;

  private int daySize;

  /** Whether the value is an infinity or 24:00:00, which databases support and Arrow does not. */
  static boolean isSpecial(TypeId type, long value) {
    return switch (type) {
      case DATE -> Math.abs(value) == Integer.MAX_VALUE;
      case TIME -> value == (long) SECONDS_PER_DAY * MICROS;
      case TIME_NS -> value == (long) SECONDS_PER_DAY * NANOS;
      default -> Math.abs(value) == Long.MAX_VALUE;
    };
  }

  /** Returns the length of the text. All calls must have the same type. */
  int format(TypeId type, long value) {
    size = 0;
    boolean timeOfDay = type == TypeId.TIME || type == TypeId.TIME_NS;
    if (!timeOfDay && isSpecial(type, value)) {
      day = Long.MIN_VALUE;
      text(value < 0 ? "-infinity" : "infinity");
    } else if (type == TypeId.DATE) {
      date(value);
    } else {
      int unit = (type == TypeId.TIME_NS || type == TypeId.TIMESTAMP_NS) ? NANOS : MICROS;
      long seconds = Math.floorDiv(value, unit);
      int nanos = (int) (value - seconds * unit) * (NANOS / unit);
      if (!timeOfDay) {
        date(Math.floorDiv(seconds, SECONDS_PER_DAY));
        bytes[size++] = 'T';
        seconds -= day * SECONDS_PER_DAY;
      }
      time((int) seconds, nanos);
      if (type == TypeId.TIMESTAMPTZ) {
        bytes[size++] = 'Z';
      }
    }
    return size;
  }

  private void date(long epochDay) {
    if (epochDay != day) {
      text(LocalDate.ofEpochDay(epochDay).toString());
      day = epochDay;
      daySize = size;
    }
    size = daySize;
  }

  private void time(int seconds, int nanos) {
    digits(seconds / 3600, 2);
    bytes[size++] = ':';
    digits(seconds / 60 % 60, 2);
    bytes[size++] = ':';
    digits(seconds % 60, 2);
    if (nanos != 0) {
      bytes[size++] = '.';
      digits(nanos, 9);
      size -= nanos % MICROS == 0 ? 6 : nanos % 1000 == 0 ? 3 : 0;
    }
  }

  private void digits(int number, int count) {
    int rest = number;
    for (int at = size + count - 1; at >= size; at--) {
      int higher = rest / 10;
      bytes[at] = (byte) ('0' + rest - 10 * higher);
      rest = higher;
    }
    size += count;
  }

  private void text(String ascii) {
    for (int i = 0; i < ascii.length(); i++) {
      bytes[size++] = (byte) ascii.charAt(i);
    }
  }
}
