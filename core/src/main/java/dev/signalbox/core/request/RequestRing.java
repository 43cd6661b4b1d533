package dev.signalbox.core.request;

import dev.signalbox.core.run.RunId;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A ring buffer of request ids in time order, with a hash table for lookup. There may be millions,
 * so each id takes five longs, a reference and two table slots instead of an object.
 *
 * <p>The ring consists of chunks. Each pass around it fills new ones, so no entry is overwritten,
 * and a {@link #copy} can share them.
 */
public final class RequestRing {
  private static final int LONGS = 5;

  private static final int CHUNK_ENTRIES = 64;

  private static final class Chunk {
    private final long[] longs = new long[CHUNK_ENTRIES * LONGS];

    // The namespace that each entry is charged to.
    private final String[] owners = new String[CHUNK_ENTRIES];
  }

  private final long rememberedMs;
  private Chunk[] ring = new Chunk[2];

  // A hash table with linear probing. Each slot holds a ring position plus 1, or 0 if empty.
  private int[] table = new int[2 * capacity()];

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
    if (size + CHUNK_ENTRIES > capacity()) {
      grow();
    }
    int place = (first + size) & (capacity() - 1);
    int index = place % CHUNK_ENTRIES;
    if (index == 0) {
      ring[place / CHUNK_ENTRIES] = new Chunk();
    }
    Chunk chunk = ring[place / CHUNK_ENTRIES];
    int at = index * LONGS;
    chunk.longs[at] = entry.high();
    chunk.longs[at + 1] = entry.low();
    chunk.longs[at + 2] = entry.run().value();
    chunk.longs[at + 3] = entry.bodyHash();
    chunk.longs[at + 4] = entry.timeMs();
    chunk.owners[index] = entry.owner();
    table[slot(entry.high(), entry.low())] = place + 1;
    size++;
  }

  boolean anyOld(long nowMs) {
    return size > 0 && field(first, 4) + rememberedMs <= nowMs;
  }

  /** Removes the expired ids, and passes the namespace of each to {@code owner}. */
  void forgetOld(long nowMs, Consumer<String> owner) {
    while (anyOld(nowMs)) {
      owner.accept(owner(first));
      int slot = slot(field(first, 0), field(first, 1));
      // Keep the slot if it points to a newer entry with the same id.
      if (table[slot] == first + 1) {
        clear(slot);
      }
      first = (first + 1) & (capacity() - 1);
      size--;
    }
  }

  /** A copy for a snapshot to read later with {@link #get}. It has no table for lookups. */
  public RequestRing copy() {
    RequestRing copy = new RequestRing(rememberedMs);
    copy.ring = ring.clone();

    copy.first = first;
    copy.size = size;
    return copy;
  }

  /** The n-th oldest entry, counted from 0. */
  public Requests.Entry get(int n) {
    return entry((first + n) & (capacity() - 1));
  }

  private int capacity() {
    return ring.length * CHUNK_ENTRIES;
  }

  private long field(int place, int number) {
    return ring[place / CHUNK_ENTRIES].longs[place % CHUNK_ENTRIES * LONGS + number];
  }

  private String owner(int place) {
    return ring[place / CHUNK_ENTRIES].owners[place % CHUNK_ENTRIES];
  }

  private Requests.Entry entry(int place) {
    RunId run = new RunId(field(place, 2));
    return new Requests.Entry(
        field(place, 0), field(place, 1), run, field(place, 3), field(place, 4), owner(place));
  }

  /** The table slot that holds the id, or the empty slot where it would be inserted. */
  private int slot(long high, long low) {
    int slot = (int) high & (table.length - 1);
    while (table[slot] != 0) {
      int place = table[slot] - 1;
      if (field(place, 0) == high && field(place, 1) == low) {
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
      int home = (int) field(table[next] - 1, 0) & mask;
      if (((next - home) & mask) >= ((next - gap) & mask)) {
        table[gap] = table[next];
        gap = next;
      }
    }
    table[gap] = 0;
  }

  private void grow() {
    RequestRing old = copy();
    ring = new Chunk[ring.length * 2];
    table = new int[table.length * 2];
    first = 0;
    size = 0;
    for (int n = 0; n < old.size; n++) {
      add(old.get(n));
    }
  }
}
