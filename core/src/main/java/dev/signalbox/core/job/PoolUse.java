package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/** The slots that each attempt takes in the pool with this full name, which is empty for none. */
public record PoolUse(String name, int weight) {
  public static final int SLOTS_MAX = 1_000_000;
  public static final PoolUse NONE = new PoolUse("", 0);

  public boolean isNone() {
    return name.isEmpty();
  }

  void write(ByteWriter out) {
    out.string(name).varint(weight);
  }

  static PoolUse read(ByteReader in) {
    return new PoolUse(in.word(), in.count(SLOTS_MAX));
  }
}
