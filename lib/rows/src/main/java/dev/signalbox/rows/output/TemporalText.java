package dev.signalbox.rows.output;

import java.time.LocalDate;

/** Formats Arrow's dates and times as the text of a {@link Value}, into a buffer that it reuses. */
final class TemporalText {
  private static final int SECONDS_PER_DAY = 86_400;
  private static final int MICROS = 1_000_000;
  private static final int NANOS = 1_000_000_000;
  private static final long NO_DAY = Long.MIN_VALUE;

  final byte[] bytes = new byte[48];
  private int size;

  /** The day whose text is at the start of the buffer. Adjacent rows often share it. */
  private long day = NO_DAY;

  private int daySize;

  /** The sentinel magnitude for infinity or 24:00:00, which databases have and Arrow lacks. */
  static long special(TypeId type) {
    return switch (type) {
      case DATE -> Integer.MAX_VALUE;
      case TIME -> (long) SECONDS_PER_DAY * MICROS;
      case TIME_NS -> (long) SECONDS_PER_DAY * NANOS;
      default -> Long.MAX_VALUE;
    };
  }

  /** Formats the value into the buffer and returns its length. Always pass the same type. */
  int format(TypeId type, long value) {
    size = 0;
    boolean timeOfDay = type == TypeId.TIME || type == TypeId.TIME_NS;
    if (!timeOfDay
        && Math.abs(value) == (type == TypeId.DATE ? Integer.MAX_VALUE : Long.MAX_VALUE)) {
      day = NO_DAY;
      text(value < 0 ? "-infinity" : "infinity");
    } else if (type == TypeId.DATE) {
      date(value);
    } else {
      int unit = (type == TypeId.TIME_NS || type == TypeId.TIMESTAMP_NS) ? NANOS : MICROS;
      long seconds = Math.floorDiv(value, unit);
      int nanos = (int) (value - seconds * unit) * (unit == NANOS ? 1 : NANOS / MICROS);
      if (!timeOfDay) {
        long sinceMidnight = seconds - day * SECONDS_PER_DAY;
        boolean sameDay = day != NO_DAY && sinceMidnight >= 0 && sinceMidnight < SECONDS_PER_DAY;
        date(sameDay ? day : Math.floorDiv(seconds, SECONDS_PER_DAY));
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
    int minutes = Digits.div60(seconds);
    int hours = Digits.div60(minutes);
    Digits.pair(hours, bytes, size);
    bytes[size + 2] = ':';
    Digits.pair(minutes - 60 * hours, bytes, size + 3);
    bytes[size + 5] = ':';
    Digits.pair(seconds - 60 * minutes, bytes, size + 6);
    size += 8;
    if (nanos != 0) {
      bytes[size++] = '.';
      size = Digits.write(nanos, 9, bytes, size);
      size -= nanos % MICROS == 0 ? 6 : nanos % 1000 == 0 ? 3 : 0;
    }
  }

  private void text(String ascii) {
    for (int i = 0; i < ascii.length(); i++) {
      bytes[size++] = (byte) ascii.charAt(i);
    }
  }
}
