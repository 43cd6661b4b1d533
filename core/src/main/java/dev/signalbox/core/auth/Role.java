package dev.signalbox.core.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a caller may do in a namespace. A role includes the earlier ones. Ordinals are stored. */
public enum Role {
  VIEWER,
  RUNNER,
  EDITOR,
  ADMIN;

  public static final String FORM = "viewer, runner, editor, admin, backup or metrics";

  public static Optional<Role> parse(String text) {
    return Stream.of(values()).filter(role -> role.text().equals(text)).findFirst();
  }

  public boolean includes(Role other) {
    return compareTo(other) >= 0;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
