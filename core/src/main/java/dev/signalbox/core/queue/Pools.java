package dev.signalbox.core.queue;

import dev.signalbox.core.budget.StateBudget;
import dev.signalbox.core.budget.StateKind;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.collect.ByName;
import dev.signalbox.core.job.PoolUse;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The pool sizes, and the current usage of pools and other task concurrency limits. */
public final class Pools {
  public static final int COUNT_MAX = 10_000;

  /** {@code waiting} is the number of ready tasks and queued runs that need the pool. */
  public record Usage(String name, int slots, int used, int waiting) {}

  /** The pools between two log entries. Reading them needs no lock. */
  public record Frozen(ByName<Integer> sizes, ByName<Long> used, ByName<Long> waiting) {
    public Usage usage(String name) {
      return new Usage(
          name,
          sizes.getOrDefault(name, 0),
          used.getOrDefault(name, 0L).intValue(),
          waiting.getOrDefault(name, 0L).intValue());
    }

    public Stream<Usage> after(String name) {
      return sizes.namesAfter(name).map(this::usage);
    }
  }

  private volatile ByName<Integer> sizes = ByName.empty();
  private ByName<Long> usedInPools = ByName.empty();
  private ByName<Long> waiting = ByName.empty();
  private final Map<Claim, Integer> usedElsewhere = new TreeMap<>(Claim.BY_LIMIT);
  private final StateBudget budget;

  Pools(StateBudget budget) {
    this.budget = budget;
  }

  /** The slots of each pool, by its full name. Any thread may read it. */
  public ByName<Integer> sizes() {
    return sizes;
  }

  /** Takes constant time, and needs the state's lock. */
  public Frozen frozen() {
    return new Frozen(sizes, usedInPools, waiting);
  }

  /** Sets the number of slots of a pool, or deletes the pool if {@code slots} is negative. */
  public void configure(String name, int slots) {
    int added = (slots < 0 ? 0 : 1) - (sizes.has(name) ? 1 : 0);
    sizes = sizes.with(name, slots < 0 ? null : slots);
    budget.charge(name, StateKind.POOLS, added * QueueDecisions.ENTRY_BYTES, added);
  }

  public int used(Claim claim) {
    return claim.kind() == Claim.Kind.POOL
        ? usedInPools.getOrDefault(claim.name(), 0L).intValue()
        : usedElsewhere.getOrDefault(claim, 0);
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
      if (claim.kind() == Claim.Kind.POOL) {
        usedInPools = ByName.counted(usedInPools, claim.name(), (long) sign * claim.weight());
      } else {
        usedElsewhere.merge(claim, sign * claim.weight(), Integer::sum);
        usedElsewhere.remove(claim, 0);
      }
    }
  }

  void countWaiting(List<Claim> claims, int sign) {
    for (Claim claim : claims) {
      waiting = ByName.counted(waiting, claim.name(), claim.kind() == Claim.Kind.POOL ? sign : 0);
    }
  }

  /** Captures the sizes for a snapshot in constant time. */
  public Consumer<ByteWriter> writer() {
    ByName<Integer> all = sizes;
    return out -> all.entries().forEach(pool -> out.string(pool.getKey()).varint(pool.getValue()));
  }

  public void read(ByteReader in) {
    while (in.remaining() > 0) {
      configure(in.string(), in.count(PoolUse.SLOTS_MAX));
    }
  }
}
