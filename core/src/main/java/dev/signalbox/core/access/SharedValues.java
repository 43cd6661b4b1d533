package dev.signalbox.core.access;

import dev.signalbox.core.access.SharedValue.Kind;
import dev.signalbox.core.collect.ByName;
import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** All secrets and variables of the cluster. Immutable, so that any thread may read them. */
public final class SharedValues {
  public static final SharedValues NONE = new SharedValues(ByName.empty(), 0);

  /** The most secrets, variables and data sources in total, excluding secrets' former values. */
  public static final int COUNT_MAX = 10_000;

  /** Limits the total text, which every server holds in memory. Updates do not copy the text. */
  public static final long CHARS_MAX = 64L * 1024 * 1024;

  /** The values, keyed by kind and name, as in {@code SECRET team-a/db-password}. */
  private final ByName<SharedValue> all;

  private final long chars;

  private SharedValues(ByName<SharedValue> all, long chars) {
    this.all = all;
    this.chars = chars;
  }

  private static String key(Kind kind, String name) {
    return kind + " " + name;
  }

  public Optional<SharedValue> get(Kind kind, String name) {
    return Optional.ofNullable(all.get(key(kind, name)));
  }

  public Optional<String> variable(String fullName) {
    return get(Kind.VARIABLE, fullName).map(SharedValue::text);
  }

  /** Returns the values of one kind, sorted by name. */
  public Collection<SharedValue> all(Kind kind) {
    // "!" is the character after the keys' space separator, so it ends the range.
    return all.between(key(kind, ""), kind + "!").toList();
  }

  public Collection<SharedValue> all() {
    return all.after("");
  }

  public SharedValues with(SharedValue value) {
    String key = key(value.kind(), value.name());
    return new SharedValues(all.with(key, value), chars + length(value) - length(all.get(key)));
  }

  public SharedValues without(Kind kind, String name) {
    String key = key(kind, name);
    return new SharedValues(all.with(key, null), chars - length(all.get(key)));
  }

  private static int length(@Nullable SharedValue value) {
    return value == null || value.kind() == Kind.RETIRED_SECRET ? 0 : value.text().length();
  }

  /** Whether the values exceed the cluster's limits. Former values of secrets do not count. */
  public boolean tooMany() {
    return all.size() - all(Kind.RETIRED_SECRET).size() > COUNT_MAX || chars > CHARS_MAX;
  }
}
