package dev.signalbox.server.rpc;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** HTTP basic authentication, which Armada's clients use. */
public final class BasicAuth {
  private static final String SCHEME = "Basic ";

  private BasicAuth() {}

  /** The {@code USER:PASSWORD} of a header's value; empty if it has another form. */
  public static Optional<String> decode(String header) {
    if (!header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return Optional.empty();
    }
    try {
      byte[] login = Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
      return Optional.of(new String(login, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
