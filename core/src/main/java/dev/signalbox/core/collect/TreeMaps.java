package dev.signalbox.core.collect;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Builds tree maps in linear time from sorted entries, such as those of a snapshot. */
public final class TreeMaps {
  private TreeMaps() {}

  /** Puts all entries, in linear time if the map is an empty tree map and the keys ascend. */
  public static <K extends Comparable<K>, V> void putAll(
      Map<K, V> map, List<Map.Entry<K, V>> entries) {
    for (int i = 1; i < entries.size(); i++) {
      if (entries.get(i - 1).getKey().compareTo(entries.get(i).getKey()) >= 0) {
        entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
        return;
      }
    }
    map.putAll(new Ascending<>(entries));
  }

  /** Presents entries as a {@link SortedMap}, which {@link TreeMap} copies without sorting. */
  @SuppressWarnings("JdkObsolete") // TreeMap's bulk load requires SortedMap.
  private static final class Ascending<K, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    private final List<Entry<K, V>> entries;

    Ascending(List<Entry<K, V>> entries) {
      this.entries = entries;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Entry<K, V>> iterator() {
          return entries.iterator();
        }

        @Override
        public int size() {
          return entries.size();
        }
      };
    }

    @Override
    public @Nullable Comparator<K> comparator() {
      return null;
    }

    @Override
    public K firstKey() {
      return entries.getFirst().getKey();
    }

    @Override
    public K lastKey() {
      return entries.getLast().getKey();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
      return new TreeMap<>(this).subMap(from, to);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
      return new TreeMap<>(this).headMap(to);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
      return new TreeMap<>(this).tailMap(from);
    }
  }

  public static <V> Map<String, V> mapValues(Map<String, V> map, UnaryOperator<V> change) {
    Map<String, V> changed = new TreeMap<>(map);
    changed.replaceAll((_, value) -> change.apply(value));
    return changed;
  }
}
