package dev.signalbox.core.setting;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The replicated settings. Immutable, so that any thread may read them. */
public final class Settings {
  public static final Settings NONE = new Settings(new TreeMap<>(), 0);

  /** The limit for each kind of record. */
  public static final int RECORDS_MAX = 50_000;

  /** The heap size that one setting counts as in the memory budget. */
  public static final long RECORD_BYTES = 1_000;

  /** The settings by their kind's tag, and then by key. No inner map is empty. */
  private final SortedMap<Integer, SortedMap<String, Setting>> records;

  private final long version;

  private Settings(SortedMap<Integer, SortedMap<String, Setting>> records, long version) {
    this.records = records;
    this.version = version;
  }

  /** The number of changes to settings since the cluster reached feature level 5. */
  public long version() {
    return version;
  }

  public Settings withVersion(long other) {
    return new Settings(records, other);
  }

  public <T extends Setting> Optional<T> get(Setting.Kind<T> kind, String key) {
    return Optional.ofNullable(kind.type().cast(of(kind).get(key)));
  }

  /** Sorted by key. */
  public <T extends Setting> Stream<T> all(Setting.Kind<T> kind) {
    return of(kind).values().stream().map(kind.type()::cast);
  }

  public List<Setting> all() {
    return records.values().stream().flatMap(each -> each.values().stream()).toList();
  }

  public int count(Setting.Kind<?> kind) {
    return of(kind).size();
  }

  private SortedMap<String, Setting> of(Setting.Kind<?> kind) {
    return records.getOrDefault(kind.tag(), Collections.emptySortedMap());
  }

  /** Removes records, and then adds or replaces others. */
  public Settings changed(List<Setting> removed, List<Setting> added) {
    SortedMap<Integer, SortedMap<String, Setting>> copied = new TreeMap<>();
    Function<Setting, SortedMap<String, Setting>> copy =
        each -> copied.computeIfAbsent(each.kind().tag(), _ -> new TreeMap<>(of(each.kind())));
    removed.forEach(each -> copy.apply(each).remove(each.key()));
    added.forEach(each -> copy.apply(each).put(each.key(), each));
    SortedMap<Integer, SortedMap<String, Setting>> next = new TreeMap<>(records);
    next.putAll(copied);
    next.values().removeIf(Map::isEmpty);
    return new Settings(next, version);
  }
}
