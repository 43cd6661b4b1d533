package dev.signalbox.server.sso;

import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.core.token.SecretSeal;
import dev.signalbox.server.auth.AuthStore;
import org.jspecify.annotations.Nullable;

/** Has the client for the cluster's present provider. Nimbus is loaded only when one is used. */
final class Providers {
  private final AuthStore store;
  private final SecretSeal seal;
  private final ProviderHttp.Limits limits;
  private @Nullable OidcClient cached;

  Providers(AuthStore store, SecretSeal seal, ProviderHttp.Limits limits) {
    this.store = store;
    this.seal = seal;
    this.limits = limits;
  }

  SsoProvider settings() {
    return store
        .current()
        .get(SsoProvider.KIND, "")
        .orElseThrow(
            () ->
                SsoErrors.notFound(
                    "the cluster has no identity provider; an admin can add one with: signalbox auth sso set"));
  }

  OidcClient client() {
    SsoProvider provider = settings();
    synchronized (this) {
      if (cached == null || !cached.provider().equals(provider)) {
        // The JDK closes the earlier HTTP client once its last request has ended.
        cached = clientFor(provider);
      }
      return cached;
    }
  }

  OidcClient clientFor(SsoProvider provider) {
    String sealed = provider.client().sealedSecret();
    String secret =
        sealed.isEmpty()
            ? ""
            : seal.open(sealed)
                .orElseThrow(
                    () ->
                        SsoErrors.misconfigured(
                            "the client secret was encrypted with another server.key; set it again with: signalbox auth sso set --client-secret-file FILE"));
    return new OidcClient(provider, secret, limits);
  }

  String sealSecret(String secret) {
    return secret.isEmpty() ? "" : seal.seal("sso", secret);
  }
}
