package dev.signalbox.core.job;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;

/**
 * The slots of a pool that each attempt of a task takes.
 *
 * @param name the pool's full name; empty for none
 */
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
