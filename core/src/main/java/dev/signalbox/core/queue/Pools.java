package dev.signalbox.core.queue;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.job.PoolUse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The pool sizes, and the current usage of pools and other task concurrency limits. */
public final class Pools {
  public static final int COUNT_MAX = 10_000;

  private final SortedMap<String, Integer> sizes = new ConcurrentSkipListMap<>();
  private final Map<Claim, Integer> used = new TreeMap<>(Claim.BY_LIMIT);

  private final StateBudget budget;

  Pools(StateBudget budget) {
    this.budget = budget;
  }

  /** The slots of each pool, by its full name. Any thread may read it. */
  public SortedMap<String, Integer> sizes() {
    return Collections.unmodifiableSortedMap(sizes);
  }

  /** Sets the number of slots of a pool, or deletes the pool if {@code slots} is negative. */
  public void configure(String name, int slots) {
    Integer before = slots < 0 ? sizes.remove(name) : sizes.put(name, slots);
    int added = (slots < 0 ? 0 : 1) - (before == null ? 0 : 1);
    budget.charge(name, StateKind.POOLS, added * QueueDecisions.ENTRY_BYTES, added);
  }

  public int used(Claim claim) {
    return used.getOrDefault(claim, 0);
  }

  /** The total slots of the pool or other limit; 0 for a pool that does not exist. */
  public int slots(Claim claim) {
    return claim.kind() == Claim.Kind.POOL ? sizes.getOrDefault(claim.name(), 0) : claim.slots();
  }

  public boolean hasRoom(Claim claim) {
    return used(claim) + claim.weight() <= slots(claim);
  }

  /** Acquires the slots if {@code sign} is 1, and releases them if it is -1. */
  void count(List<Claim> claims, int sign) {
    for (Claim claim : claims) {
      used.merge(claim, sign * claim.weight(), Integer::sum);
      used.remove(claim, 0);
    }
  }

  public void write(ByteWriter out) {
    sizes.forEach((name, slots) -> out.string(name).varint(slots));
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      configure(in.string(), in.count(PoolUse.SLOTS_MAX));
    }
  }
}
