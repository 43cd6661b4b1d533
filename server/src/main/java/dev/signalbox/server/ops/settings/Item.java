package dev.signalbox.server.ops.settings;

import java.util.Locale;

/** Names one entry of a cluster file. {@code name} is a namespace, a group or a full name. */
record Item(Kind kind, String name) implements Comparable<Item> {
  enum Kind {
    GROUP,
    WEIGHT,
    POLICY,
    QUEUE,
    POOL,
    VARIABLE,
    CONNECTION,
    SECRET;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** The file's key for the entries of this kind. */
    String key() {
      return this == WEIGHT || this == POLICY ? word() : word() + "s";
    }
  }

  @Override
  public int compareTo(Item other) {
    return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
  }

  @Override
  public String toString() {
    return kind.word() + " " + name;
  }
}
