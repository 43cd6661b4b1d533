package dev.signalbox.core.collect;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable map sorted by name. A change takes logarithmic time, and shares the rest. */
public final class ByName<V> {
  private final SortedTree<Map.Entry<String, V>> entries;

  private ByName(SortedTree<Map.Entry<String, V>> entries) {
    this.entries = entries;
  }

  public static <V> ByName<V> empty() {
    return new ByName<>(SortedTree.empty(Map.Entry.comparingByKey()));
  }

  public int size() {
    return entries.size();
  }

  public boolean isEmpty() {
    return size() == 0;
  }

  public @Nullable V get(String name) {
    Map.Entry<String, V> entry = entries.search(name, (key, each) -> key.compareTo(each.getKey()));
    return entry == null ? null : entry.getValue();
  }

  public V getOrDefault(String name, V otherwise) {
    V value = get(name);
    return value == null ? otherwise : value;
  }

  public boolean has(String name) {
    return get(name) != null;
  }

  /** Adds to a counter. A counter at zero has no entry. */
  public static ByName<Long> counted(ByName<Long> counts, String name, long change) {
    if (change == 0) {
      return counts;
    }
    long sum = counts.getOrDefault(name, 0L) + change;
    return counts.with(name, sum == 0 ? null : sum);
  }

  public Stream<Map.Entry<String, V>> entries() {
    return entries.stream();
  }

  public Stream<V> values() {
    return entries().map(Map.Entry::getValue);
  }

  public Stream<String> names() {
    return entries.stream().map(Map.Entry::getKey);
  }

  public Stream<String> namesAfter(String name) {
    return entries.from(each -> each.getKey().compareTo(name) <= 0).map(Map.Entry::getKey);
  }

  /** The values whose names are at least {@code from}, and sort before {@code to}. */
  public Stream<V> between(String from, String to) {
    return entries
        .from(each -> each.getKey().compareTo(from) < 0)
        .takeWhile(each -> each.getKey().compareTo(to) < 0)
        .map(Map.Entry::getValue);
  }

  /** The values whose names sort after {@code name}. The empty name selects all values. */
  public Collection<V> after(String name) {
    return new AbstractCollection<>() {
      @Override
      public Stream<V> stream() {
        return entries.from(each -> each.getKey().compareTo(name) <= 0).map(Map.Entry::getValue);
      }

      @Override
      public Iterator<V> iterator() {
        return stream().iterator();
      }

      @Override
      public int size() {
        return name.isEmpty() ? entries.size() : (int) stream().count();
      }
    };
  }

  /** A null value removes the name. */
  public ByName<V> with(String name, @Nullable V value) {
    if (value != null) {
      return new ByName<>(entries.with(Map.entry(name, value)));
    }
    V old = get(name);
    return old == null ? this : new ByName<>(entries.without(Map.entry(name, old)));
  }

  /** Returns a copy with the given entries put and then the given names removed. */
  public ByName<V> with(Map<String, V> changed, Collection<String> removed) {
    SortedMap<String, V> sorted =
        changed instanceof SortedMap<String, V> own ? own : new TreeMap<>(changed);
    ByName<V> next =
        new ByName<>(
            entries.withSorted(
                sorted.entrySet().stream()
                    .map(each -> Map.entry(each.getKey(), each.getValue()))
                    .toList()));
    for (String name : removed) {
      next = next.with(name, null);
    }
    return next;
  }
}
