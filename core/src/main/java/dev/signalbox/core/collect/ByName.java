package dev.signalbox.core.collect;

import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map sorted by name. It is split into parts, and an update copies only the parts that
 * change. Updating a map of a million entries therefore costs about as much as copying a few
 * thousand.
 */
public final class ByName<V> {
  private static final int PART_MAX = 512;

  /** The parts, keyed by a lower bound that is greater than every name in the previous part. */
  private final NavigableMap<String, NavigableMap<String, V>> parts;

  private final int size;

  private ByName(NavigableMap<String, NavigableMap<String, V>> parts, int size) {
    this.parts = parts;
    this.size = size;
  }

  public static <V> ByName<V> empty() {
    NavigableMap<String, NavigableMap<String, V>> parts = new TreeMap<>();
    parts.put("", new TreeMap<>());
    return new ByName<>(parts, 0);
  }

  public int size() {
    return size;
  }

  public @Nullable V get(String name) {
    return parts.floorEntry(name).getValue().get(name);
  }

  /** The values whose names sort after {@code name}. The empty name selects all values. */
  public Collection<V> after(String name) {
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return partsFrom(name).flatMap(part -> part.values().stream()).iterator();
      }

      @Override
      public int size() {
        return name.isEmpty() ? size : partsFrom(name).mapToInt(Map::size).sum();
      }
    };
  }

  private Stream<NavigableMap<String, V>> partsFrom(String name) {
    return parts.tailMap(parts.floorKey(name), true).values().stream()
        .map(part -> part.tailMap(name, false));
  }

  /** Returns a copy with the given entries put and the given names removed. */
  public ByName<V> with(Map<String, V> changed, Collection<String> removed) {
    if (size == 0 && removed.isEmpty() && !changed.isEmpty()) {
      return of(inOrder(changed));
    }
    NavigableMap<String, NavigableMap<String, V>> all = new TreeMap<>(parts);
    Set<String> copied = new TreeSet<>();
    int count = size;
    @Nullable NavigableMap<String, V> part = null;
    @Nullable String next = null;
    for (Map.Entry<String, V> each : inOrder(changed).entrySet()) {
      String name = each.getKey();
      if (part == null || (next != null && name.compareTo(next) >= 0)) {
        part = own(all, name, copied);
        next = all.higherKey(name);
      }
      count += part.put(name, each.getValue()) == null ? 1 : 0;
      if (part.size() > PART_MAX) {
        split(all, part, copied);
        part = null;
      }
    }
    for (String name : removed) {
      count -= own(all, name, copied).remove(name) == null ? 0 : 1;
    }
    // Drop empty parts, except the first: it receives names that sort before all others.
    all.tailMap("", false).values().removeIf(Map::isEmpty);
    return new ByName<>(all, count);
  }

  private static <V> ByName<V> of(SortedMap<String, V> all) {
    List<Map.Entry<String, V>> entries = new ArrayList<>(all.entrySet());
    NavigableMap<String, NavigableMap<String, V>> parts = new TreeMap<>();
    for (int first = 0; first < entries.size(); first += PART_MAX) {
      TreeMap<String, V> part = new TreeMap<>();
      TreeMaps.putAll(part, entries.subList(first, Math.min(entries.size(), first + PART_MAX)));
      parts.put(first == 0 ? "" : part.firstKey(), part);
    }
    return new ByName<>(parts, entries.size());
  }

  private static <V> SortedMap<String, V> inOrder(Map<String, V> changed) {
    return changed instanceof SortedMap<String, V> sorted ? sorted : new TreeMap<>(changed);
  }

  /** Returns the sub-map that the name belongs in, copying it before its first change. */
  private static <V> NavigableMap<String, V> own(
      NavigableMap<String, NavigableMap<String, V>> all, String name, Set<String> copied) {
    Map.Entry<String, NavigableMap<String, V>> part = all.floorEntry(name);
    if (!copied.add(part.getKey())) {
      return part.getValue();
    }
    NavigableMap<String, V> copy = new TreeMap<>(part.getValue());
    all.put(part.getKey(), copy);
    return copy;
  }

  private static <V> void split(
      NavigableMap<String, NavigableMap<String, V>> all,
      NavigableMap<String, V> part,
      Set<String> copied) {
    String middle = part.keySet().stream().skip(part.size() / 2).findFirst().orElseThrow();
    NavigableMap<String, V> second = new TreeMap<>(part.tailMap(middle, true));
    part.tailMap(middle, true).clear();
    all.put(middle, second);
    copied.add(middle);
  }
}
