package dev.signalbox.core.request;

import dev.signalbox.core.run.RunId;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A ring buffer of request ids in time order, with a hash table for lookup. There may be millions,
 * so each id takes five longs, a reference and two table slots instead of an object.
 */
public final class RequestRing {
  private static final int LONGS = 5;

  private final long rememberedMs;
  private long[] ring = new long[16 * LONGS];

  // A hash table with linear probing. Each slot holds a ring position plus 1, or 0 if empty.
  private int[] table = new int[32];
  // The namespace that each position is charged to.
  private String[] owners = new String[16];
  private int first;
  private int size;

  public RequestRing(long rememberedMs) {
    this.rememberedMs = rememberedMs;
  }

  public int size() {
    return size;
  }

  Optional<Requests.Entry> find(long high, long low, long nowMs) {
    int place = table[slot(high, low)];
    return place == 0
        ? Optional.empty()
        : Optional.of(entry(place - 1)).filter(entry -> entry.timeMs() + rememberedMs > nowMs);
  }

  /** Appends the newest entry. Lookups then find it instead of an older entry with the same id. */
  public void add(Requests.Entry entry) {
    if (size * LONGS == ring.length) {
      grow();
    }
    int place = (first + size) & (ring.length / LONGS - 1);
    int at = place * LONGS;
    ring[at] = entry.high();
    ring[at + 1] = entry.low();
    ring[at + 2] = entry.run().value();
    ring[at + 3] = entry.bodyHash();
    ring[at + 4] = entry.timeMs();
    owners[place] = entry.owner();
    table[slot(entry.high(), entry.low())] = place + 1;
    size++;
  }

  boolean anyOld(long nowMs) {
    return size > 0 && ring[first * LONGS + 4] + rememberedMs <= nowMs;
  }

  /** Removes the expired ids, and passes the namespace of each to {@code owner}. */
  void forgetOld(long nowMs, Consumer<String> owner) {
    while (anyOld(nowMs)) {
      owner.accept(owners[first]);
      int slot = slot(ring[first * LONGS], ring[first * LONGS + 1]);
      // Keep the slot if it points to a newer entry with the same id.
      if (table[slot] == first + 1) {
        clear(slot);
      }
      first = (first + 1) & (ring.length / LONGS - 1);
      size--;
    }
  }

  /** A copy for a snapshot to read later with {@link #get}. It has no table for lookups. */
  public RequestRing copy() {
    RequestRing copy = new RequestRing(rememberedMs);
    copy.ring = ring.clone();
    copy.owners = owners.clone();
    copy.first = first;
    copy.size = size;
    return copy;
  }

  /** The n-th oldest entry, counted from 0. */
  public Requests.Entry get(int n) {
    return entry((first + n) & (ring.length / LONGS - 1));
  }

  private Requests.Entry entry(int place) {
    int at = place * LONGS;
    RunId run = new RunId(ring[at + 2]);
    return new Requests.Entry(
        ring[at], ring[at + 1], run, ring[at + 3], ring[at + 4], owners[place]);
  }

  /** The table slot that holds the id, or the empty slot where it would be inserted. */
  private int slot(long high, long low) {
    int slot = (int) high & (table.length - 1);
    while (table[slot] != 0) {
      int at = (table[slot] - 1) * LONGS;
      if (ring[at] == high && ring[at + 1] == low) {
        break;
      }
      slot = (slot + 1) & (table.length - 1);
    }
    return slot;
  }

  /** Empties a slot, and shifts later entries back so that probing still finds them. */
  private void clear(int slot) {
    int mask = table.length - 1;
    int gap = slot;
    for (int next = (gap + 1) & mask; table[next] != 0; next = (next + 1) & mask) {
      int home = (int) ring[(table[next] - 1) * LONGS] & mask;
      if (((next - home) & mask) >= ((next - gap) & mask)) {
        table[gap] = table[next];
        gap = next;
      }
    }
    table[gap] = 0;
  }

  private void grow() {
    RequestRing old = new RequestRing(rememberedMs);
    old.ring = ring;
    old.owners = owners;
    old.first = first;
    old.size = size;
    ring = new long[ring.length * 2];
    owners = new String[owners.length * 2];
    table = new int[table.length * 2];
    first = 0;
    size = 0;
    for (int n = 0; n < old.size; n++) {
      add(old.get(n));
    }
  }
}
