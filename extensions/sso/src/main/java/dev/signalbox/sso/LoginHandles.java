package dev.signalbox.sso;

import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.rpc.ServiceException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/**
 * Encrypts the state of a login in progress into an opaque string, the handle. The client sends it
 * back with the next step, and any server can decrypt it.
 *
 * @param seal the cipher, created on first use because setting up cryptography would slow the
 *     server's start
 */
record LoginHandles(Supplier<SecretSeal> seal, InstantSource clock) {
  /**
   * Creates a handle.
   *
   * @param flow a word that tells the kinds of handle apart
   * @param values without line breaks
   */
  String create(String flow, SsoProvider provider, Duration lifetime, String... values) {
    long expiresMs = clock.millis() + lifetime.toMillis();
    return seal.get()
        .seal(flow, provider.id() + "\n" + expiresMs + "\n" + String.join("\n", values));
  }

  /** Returns the values of a valid handle. */
  List<String> open(String flow, SsoProvider provider, String handle) {
    List<String> parts =
        seal.get()
            .open(handle)
            .filter(_ -> SecretSeal.label(handle).equals(flow))
            .map(text -> List.of(text.split("\n", -1)))
            .orElseThrow(
                () -> SsoErrors.failed("this login was not started by this cluster; log in again"));
    if (!parts.getFirst().equals(provider.id())) {
      throw SsoErrors.failed("the identity provider was replaced during the login; log in again");
    }
    if (clock.millis() >= Long.parseLong(parts.get(1))) {
      throw expired();
    }
    return parts.subList(2, parts.size());
  }

  static ServiceException expired() {
    return SsoErrors.failed("the login expired before it was completed; log in again");
  }
}
