package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.level.Feature;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A caller's roles by namespace. {@link #EVERY} covers all namespaces and the cluster. */
public record Grants(SortedMap<String, Role> roles, SortedSet<NarrowRole> narrow) {
  public static final String EVERY = "*";
  public static final int NAMESPACES_MAX = 100;
  public static final Grants NONE = new Grants(new TreeMap<>(), new TreeSet<>());

  /** The placeholder namespace under which a {@link NarrowRole} is encoded. */
  private static final String NARROW = "";

  /** The grants of a cluster admin. */
  public static final Grants ALL = of(Role.ADMIN, EVERY);

  public Grants {
    roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
    narrow = Collections.unmodifiableSortedSet(new TreeSet<>(narrow));
  }

  public static Grants of(Role role, String namespace) {
    return new Grants(new TreeMap<>(Map.of(namespace, role)), new TreeSet<>());
  }

  public static Grants of(NarrowRole role) {
    return new Grants(new TreeMap<>(), new TreeSet<>(Set.of(role)));
  }

  public boolean isEmpty() {
    return roles.isEmpty() && narrow.isEmpty();
  }

  /** The namespaces in which a caller must be an admin to give or revoke these roles. */
  public Stream<String> managedIn() {
    return narrow.isEmpty() ? roles.keySet().stream() : Stream.of(EVERY);
  }

  /** Merges two sets of grants, keeping the higher role in each namespace. */
  public Grants plus(Grants other) {
    SortedMap<String, Role> both = new TreeMap<>(roles);
    other.roles.forEach(
        (namespace, role) -> both.merge(namespace, role, (a, b) -> a.includes(b) ? a : b));
    SortedSet<NarrowRole> bothNarrow = new TreeSet<>(narrow);
    bothNarrow.addAll(other.narrow);
    return new Grants(both, bothNarrow);
  }

  public boolean allows(NarrowRole needed) {
    return narrow.contains(needed) || allowsEverywhere(needed.includedIn());
  }

  public boolean allows(Role needed, String namespace) {
    return has(needed, EVERY) || has(needed, namespace);
  }

  public boolean allowsEverywhere(Role needed) {
    return has(needed, EVERY);
  }

  public boolean allowsSomewhere(Role needed) {
    for (Role role : roles.values()) {
      if (role.includes(needed)) {
        return true;
      }
    }
    return false;
  }

  /** Whether these grants allow everything that {@code other} does. */
  public boolean includes(Grants other) {
    return other.roles.entrySet().stream().allMatch(each -> allows(each.getValue(), each.getKey()))
        && other.narrow.stream().allMatch(this::allows);
  }

  private boolean has(Role needed, String key) {
    Role role = roles.get(key);
    return role != null && role.includes(needed);
  }

  /** Formats the roles for messages, as in "runner in etl, viewer in all namespaces". */
  public String text() {
    return isEmpty()
        ? "no role"
        : Stream.concat(
                roles.entrySet().stream().map(each -> text(each.getValue(), each.getKey())),
                narrow.stream().map(NarrowRole::text))
            .collect(Collectors.joining(", "));
  }

  public static String text(Role role, String namespace) {
    return role.text() + " in " + (namespace.equals(EVERY) ? "all namespaces" : namespace);
  }

  public ByteWriter write(ByteWriter out) {
    out.varint(roles.size() + narrow.size());
    roles.forEach((namespace, role) -> out.string(namespace).u8(role.ordinal()));
    narrow.forEach(role -> out.uses(Feature.NARROW_ROLES).string(NARROW).u8(role.ordinal()));
    return out;
  }

  public static Grants read(ByteReader in) {
    SortedMap<String, Role> roles = new TreeMap<>();
    SortedSet<NarrowRole> narrow = new TreeSet<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      String namespace = in.string();
      if (namespace.equals(NARROW)) {
        narrow.add(in.oneOf(NarrowRole.values()));
      } else {
        roles.put(namespace, in.oneOf(Role.values()));
      }
    }
    return new Grants(roles, narrow);
  }
}
