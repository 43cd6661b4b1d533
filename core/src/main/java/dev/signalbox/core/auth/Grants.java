package dev.signalbox.core.auth;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A caller's roles.
 *
 * @param roles by namespace; the role under {@link #EVERY} applies to all namespaces, and to the
 *     cluster
 */
public record Grants(SortedMap<String, Role> roles) {
  public static final String EVERY = "*";
  public static final int NAMESPACES_MAX = 100;
  public static final Grants NONE = new Grants(new TreeMap<>());

  /** The grants of a cluster admin. */
  public static final Grants ALL = of(Role.ADMIN, EVERY);

  public Grants {
    roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
  }

  public static Grants of(Role role, String namespace) {
    return new Grants(new TreeMap<>(Map.of(namespace, role)));
  }

  /** Has the higher of both roles in each namespace. */
  public Grants plus(Grants other) {
    SortedMap<String, Role> both = new TreeMap<>(roles);
    other.roles.forEach(
        (namespace, role) -> both.merge(namespace, role, (a, b) -> a.includes(b) ? a : b));
    return new Grants(both);
  }

  public boolean allows(Role needed, String namespace) {
    return has(needed, EVERY) || has(needed, namespace);
  }

  public boolean allowsEverywhere(Role needed) {
    return has(needed, EVERY);
  }

  /** Whether there is a namespace in which the caller has the role. */
  public boolean allowsSomewhere(Role needed) {
    for (Role role : roles.values()) {
      if (role.includes(needed)) {
        return true;
      }
    }
    return false;
  }

  /** Whether these allow everything that the others do. */
  public boolean includes(Grants other) {
    return other.roles.entrySet().stream().allMatch(each -> allows(each.getValue(), each.getKey()));
  }

  private boolean has(Role needed, String key) {
    Role role = roles.get(key);
    return role != null && role.includes(needed);
  }

  /** For messages, as in "runner in etl, viewer in all namespaces". */
  public String text() {
    return roles.isEmpty()
        ? "no role"
        : roles.entrySet().stream()
            .map(each -> text(each.getValue(), each.getKey()))
            .collect(Collectors.joining(", "));
  }

  public static String text(Role role, String namespace) {
    return role.text() + " in " + (namespace.equals(EVERY) ? "all namespaces" : namespace);
  }

  public ByteWriter write(ByteWriter out) {
    out.varint(roles.size());
    roles.forEach((namespace, role) -> out.string(namespace).u8(role.ordinal()));
    return out;
  }

  public static Grants read(ByteReader in) {
    SortedMap<String, Role> roles = new TreeMap<>();
    for (int count = in.count(in.remaining()); count > 0; count--) {
      roles.put(in.string(), in.oneOf(Role.values()));
    }
    return new Grants(roles);
  }
}
