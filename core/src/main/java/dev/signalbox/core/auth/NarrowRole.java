package dev.signalbox.core.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A role for one cluster-wide duty, without access to any namespace. Ordinals are stored. */
public enum NarrowRole {
  BACKUP(Role.ADMIN),
  METRICS(Role.VIEWER);

  private final Role includedIn;

  NarrowRole(Role includedIn) {
    this.includedIn = includedIn;
  }

  public static Optional<NarrowRole> parse(String text) {
    return Stream.of(values()).filter(role -> role.text().equals(text)).findFirst();
  }

  /** The role that includes this one when it is granted in all namespaces. */
  public Role includedIn() {
    return includedIn;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
