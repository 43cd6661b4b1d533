package dev.signalbox.core.value;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Named values with their types, such as the outputs of a task. Immutable, and sorted by name.
 *
 * <p>This class is also their codec. The log, the API and the files of tasks have them as a map of
 * strings, in which a second entry holds a value's type: {@code _sb_type_rows} for {@code rows},
 * and {@code tasks.load._sb_type_rows} for {@code tasks.load.rows}. An instance keeps that map, so
 * that it is written exactly as it was read.
 */
public final class Values {
  public static final Values NONE = new Values(Map.of());

  private static final String TYPE_PREFIX = "_sb_type_";

  /** The flag for {@link #resolvesDefaults}. It looks like a type entry, so it is not listed. */
  private static final String DEFAULTS_HAVE_VARIABLES = "vars." + TYPE_PREFIX;

  private static final String COLUMNS = "columns";

  private final Map<String, String> encoded;
  private final boolean hasTypes;

  private Values(Map<String, String> encoded) {
    this.encoded = encoded;
    hasTypes = encoded.keySet().stream().anyMatch(Values::isTypeKey);
  }

  /** Reads the stored form. A map of plain texts gives values without types. */
  public static Values of(Map<String, String> encoded) {
    return encoded.isEmpty()
        ? NONE
        : new Values(Collections.unmodifiableMap(new TreeMap<>(encoded)));
  }

  /** The stored form, for codecs and size limits. */
  public Map<String, String> encoded() {
    return encoded;
  }

  /** The text of each value by name, without the entries that store types. */
  public Map<String, String> texts() {
    if (!hasTypes) {
      return encoded;
    }
    Map<String, String> texts = new TreeMap<>(encoded);
    texts.keySet().removeIf(Values::isTypeKey);
    return Collections.unmodifiableMap(texts);
  }

  public boolean isEmpty() {
    return encoded.isEmpty();
  }

  public boolean has(String name) {
    return encoded.containsKey(name);
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(encoded.get(name));
  }

  public Optional<TypedValue> find(String name) {
    return text(name)
        .map(text -> new TypedValue(text, hasTypes ? typeOf(name) : ValueType.UNKNOWN));
  }

  private ValueType typeOf(String name) {
    String stored = encoded.get(typeKey(name));
    return Stream.of(ValueType.values())
        .filter(type -> type.name().equals(stored))
        .findFirst()
        .orElse(ValueType.UNKNOWN);
  }

  public Values filter(Predicate<String> keep) {
    Builder filtered = edit();
    return filtered.encoded.keySet().removeIf(key -> !keep.test(nameOf(key)))
        ? filtered.build()
        : this;
  }

  /** The values whose names start with a prefix that ends in a dot, without that prefix. */
  public Values below(String prefix) {
    Builder found = NONE.edit();
    encoded.forEach(
        (key, text) -> {
          if (key.startsWith(prefix)) {
            found.encoded.put(key.substring(prefix.length()), text);
          }
        });
    return found.build();
  }

  /** Whether variables are substituted in the defaults of these run parameters. */
  public boolean resolvesDefaults() {
    return encoded.containsKey(DEFAULTS_HAVE_VARIABLES);
  }

  /** Whether the value is a column of a query's result. */
  public boolean isColumn(String name) {
    return COLUMNS.equals(encoded.get(name.substring(0, name.lastIndexOf('.') + 1) + TYPE_PREFIX));
  }

  public Values with(String name, TypedValue value) {
    return edit().put(name, value).build();
  }

  /** Returns these values, overridden by {@code others}. */
  public Values with(Values others) {
    return others.isEmpty() ? this : isEmpty() ? others : edit().putAll("", others).build();
  }

  public Builder edit() {
    return new Builder(encoded);
  }

  private static String typeKey(String name) {
    int last = name.lastIndexOf('.') + 1;
    return name.substring(0, last) + TYPE_PREFIX + name.substring(last);
  }

  private static boolean isTypeKey(String key) {
    return key.startsWith(TYPE_PREFIX, key.lastIndexOf('.') + 1);
  }

  private static String nameOf(String key) {
    int last = key.lastIndexOf('.') + 1;
    return isTypeKey(key)
        ? key.substring(0, last) + key.substring(last + TYPE_PREFIX.length())
        : key;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Values values && encoded.equals(values.encoded);
  }

  @Override
  public int hashCode() {
    return encoded.hashCode();
  }

  @Override
  public String toString() {
    return encoded.toString();
  }

  /** Builds {@link Values}. Each {@code prefix} argument must be empty or end in a dot. */
  public static final class Builder {
    private final Map<String, String> encoded;

    private Builder(Map<String, String> first) {
      encoded = new TreeMap<>(first);
    }

    public boolean has(String name) {
      return encoded.containsKey(name);
    }

    /** Sets a value, and replaces its type. */
    public Builder put(String name, TypedValue value) {
      encoded.put(name, value.text());
      if (value.type() == ValueType.UNKNOWN) {
        encoded.remove(typeKey(name));
      } else {
        encoded.put(typeKey(name), value.type().name());
      }
      return this;
    }

    /** Sets a value's text, and keeps its current type. */
    public Builder putText(String name, String text) {
      encoded.put(name, text);
      return this;
    }

    /** Sets values, and replaces their types. */
    public Builder putAll(String prefix, Values values) {
      values.encoded.keySet().forEach(key -> encoded.remove(typeKey(prefix + key)));
      return merge(prefix, values);
    }

    /** Sets values. An untyped value inherits the type of the value that it replaces. */
    public Builder merge(String prefix, Values values) {
      values.encoded.forEach((key, text) -> encoded.put(prefix + key, text));
      return this;
    }

    public Builder markColumns(String prefix) {
      return putText(prefix + TYPE_PREFIX, COLUMNS);
    }

    public Builder resolvingDefaults() {
      return putText(DEFAULTS_HAVE_VARIABLES, "defaults");
    }

    public Values build() {
      return of(encoded);
    }
  }
}
