package dev.signalbox.core.setting;

import dev.signalbox.core.collect.ByName;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The replicated settings. Immutable, so that any thread may read them. */
public final class Settings {
  public static final Settings NONE = new Settings(new TreeMap<>(), 0);

  /** The limit for each kind of record. */
  public static final int RECORDS_MAX = 50_000;

  /** The heap size that one setting counts as in the memory budget. */
  public static final long RECORD_BYTES = 1_000;

  /** The settings by their kind's tag, and then by key. No inner map is empty. */
  private final SortedMap<Integer, ByName<Setting>> records;

  private final long version;

  private Settings(SortedMap<Integer, ByName<Setting>> records, long version) {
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
    return of(kind).values().map(kind.type()::cast);
  }

  public <T extends Setting> Stream<T> after(Setting.Kind<T> kind, String key) {
    return of(kind).after(key).stream().map(kind.type()::cast);
  }

  public List<Setting> all() {
    return records.values().stream().flatMap(ByName::values).toList();
  }

  public int count(Setting.Kind<?> kind) {
    return of(kind).size();
  }

  public boolean isEmpty() {
    return records.isEmpty();
  }

  private ByName<Setting> of(Setting.Kind<?> kind) {
    return records.getOrDefault(kind.tag(), ByName.empty());
  }

  /** Removes records, and then adds or replaces others. */
  public Settings changed(List<Setting> removed, List<Setting> added) {
    SortedMap<Integer, ByName<Setting>> next = new TreeMap<>(records);
    removed.forEach(
        each -> next.computeIfPresent(each.kind().tag(), (_, own) -> own.with(each.key(), null)));
    for (Setting each : added) {
      int tag = each.kind().tag();
      next.put(tag, next.getOrDefault(tag, ByName.empty()).with(each.key(), each));
    }
    next.values().removeIf(ByName::isEmpty);
    return new Settings(next, version);
  }
}
