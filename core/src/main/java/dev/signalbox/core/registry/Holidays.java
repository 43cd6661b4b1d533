package dev.signalbox.core.registry;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.BitSet;

/**
 * A set of dates. Calendar files are expanded when a job is applied, so that all servers have the
 * same dates.
 *
 * @param days an immutable bit set, indexed by days since 1970
 * @param firstYear the first year whose holidays are known
 * @param lastYear the last such year
 */
public record Holidays(BigInteger days, int firstYear, int lastYear) {
  public static final int YEAR_MIN = 1970;
  public static final int YEAR_MAX = 2099;
  public static final Holidays NONE = new Holidays(BigInteger.ZERO, 0, Integer.MAX_VALUE);

  public static Holidays of(BitSet days, int firstYear, int lastYear) {
    byte[] bytes = new byte[days.length() / 8 + 1];
    days.stream().forEach(day -> bytes[bytes.length - 1 - day / 8] |= (byte) (1 << (day % 8)));
    return new Holidays(new BigInteger(1, bytes), firstYear, lastYear);
  }

  public boolean contains(LocalDate day) {
    return day.getYear() >= YEAR_MIN
        && day.getYear() <= YEAR_MAX
        && days.testBit((int) day.toEpochDay());
  }

  /** Adds a date from {@link #YEAR_MIN} to {@link #YEAR_MAX}. */
  public Holidays plus(LocalDate day) {
    return new Holidays(days.setBit((int) day.toEpochDay()), firstYear, lastYear);
  }

  /** The union, which is known only for the years that both cover. */
  public Holidays plus(Holidays other) {
    return new Holidays(
        days.or(other.days),
        Math.max(firstYear, other.firstYear),
        Math.min(lastYear, other.lastYear));
  }

  int bytes() {
    return days.bitLength() / 8;
  }

  void write(ByteWriter out) {
    out.bytes(days.toByteArray()).varint(firstYear).varint(lastYear);
  }

  static Holidays read(ByteReader in) {
    return new Holidays(
        new BigInteger(1, in.bytes()), in.count(Integer.MAX_VALUE), in.count(Integer.MAX_VALUE));
  }
}
