package dev.signalbox.core.auth;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** The replicated security settings. Immutable, so that any thread may read them. */
public final class AuthState {
  public static final AuthState NONE = new AuthState(new TreeMap<>());

  /** The limit for each kind of record. */
  public static final int RECORDS_MAX = 50_000;

  /** By tag and key. No inner map is empty. */
  private final SortedMap<Integer, SortedMap<String, AuthRecord>> records;

  private AuthState(SortedMap<Integer, SortedMap<String, AuthRecord>> records) {
    this.records = records;
  }

  public <T extends AuthRecord> Optional<T> get(AuthRecord.Kind<T> kind, String key) {
    return Optional.ofNullable(kind.type().cast(of(kind).get(key)));
  }

  /** Sorted by key. */
  public <T extends AuthRecord> Stream<T> all(AuthRecord.Kind<T> kind) {
    return of(kind).values().stream().map(kind.type()::cast);
  }

  public List<AuthRecord> all() {
    return records.values().stream().flatMap(each -> each.values().stream()).toList();
  }

  public int count(AuthRecord.Kind<?> kind) {
    return of(kind).size();
  }

  private SortedMap<String, AuthRecord> of(AuthRecord.Kind<?> kind) {
    return records.getOrDefault(kind.tag(), Collections.emptySortedMap());
  }

  /** Empty until {@code auth init}. */
  public Optional<Authority> authority() {
    return get(Authority.KIND, "");
  }

  /** Whether every call needs credentials. */
  public boolean enforced() {
    return authority().filter(Authority::enforced).isPresent();
  }

  /** Removes records, and then adds or replaces others. */
  public AuthState changed(List<AuthRecord> removed, List<AuthRecord> added) {
    SortedMap<Integer, SortedMap<String, AuthRecord>> copied = new TreeMap<>();
    Function<AuthRecord, SortedMap<String, AuthRecord>> copy =
        each -> copied.computeIfAbsent(each.kind().tag(), _ -> new TreeMap<>(of(each.kind())));
    removed.forEach(each -> copy.apply(each).remove(each.key()));
    added.forEach(each -> copy.apply(each).put(each.key(), each));
    SortedMap<Integer, SortedMap<String, AuthRecord>> next = new TreeMap<>(records);
    next.putAll(copied);
    next.values().removeIf(Map::isEmpty);
    return new AuthState(next);
  }
}
