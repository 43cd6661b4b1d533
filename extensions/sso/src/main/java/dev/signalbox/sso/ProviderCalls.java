package dev.signalbox.sso;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.ProviderInfo;
import dev.signalbox.api.v1.ProviderSettings;
import dev.signalbox.api.v1.SetProviderRequest;
import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.platform.tls.Pem;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.security.auth.AuthStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The API calls for the provider's settings. */
record ProviderCalls(AuthStore store, Providers providers) {
  private static final List<String> SCOPES = List.of("openid", "profile", "email");
  private static final Duration SESSION = Duration.ofHours(12);
  private static final Duration SESSION_MAX = Duration.ofDays(30);
  private static final int SCOPES_MAX = 20;
  private static final int SECRET_CHARS_MAX = 4_096;
  private static final int CA_CHARS_MAX = 64 * 1_024;
  private static final int ID_CHARS = 8;
  private static final Pattern WORD = Pattern.compile("[!-~]{1,256}");

  ProviderInfo set(Caller caller, SetProviderRequest request) {
    var _ = store.authority();
    SsoProvider wanted = parse(request);
    providers.clientFor(providers.effective(wanted)).check();
    return info(
        store
            .updateKeepingAdmin(
                caller,
                SsoProvider.KIND,
                "",
                before -> Optional.of(before.map(wanted::replacing).orElse(wanted)))
            .orElseThrow());
  }

  ProviderInfo get() {
    return info(providers.settings());
  }

  ProviderInfo delete(Caller caller) {
    ProviderInfo deleted = get();
    store.updateKeepingAdmin(caller, SsoProvider.KIND, "", _ -> Optional.empty());
    return deleted;
  }

  private SsoProvider parse(SetProviderRequest request) {
    ProviderSettings given = request.getSettings();
    long seconds =
        given.hasSessionLifetime() ? given.getSessionLifetime().getSeconds() : SESSION.toSeconds();
    if (seconds < 1 || seconds > SESSION_MAX.toSeconds()) {
      throw SsoErrors.invalid("the session lifetime must be from 1s to 30d");
    }
    return new SsoProvider(
        "provider:" + Logins.random().substring(0, ID_CHARS),
        client(request),
        new SsoProvider.Claims(
            claim(given.getUsernameClaim(), "preferred_username"),
            claim(given.getGroupsClaim(), "groups")),
        Urls.publicUrl(given.getPublicUrl()),
        seconds * 1_000);
  }

  private SsoProvider.Client client(SetProviderRequest request) {
    ProviderSettings given = request.getSettings();
    if (request.getClientSecret().length() > SECRET_CHARS_MAX) {
      throw SsoErrors.invalid("the client secret is longer than 4096 characters");
    }
    var client =
        new SsoProvider.Client(
            Urls.issuer(given.getIssuer()),
            word(given.getClientId(), "the client id"),
            providers.sealSecret(request.getClientSecret()),
            scopes(given.getScopesList()),
            certificates(given.getCaCertificates()));
    // Reuses the stored secret only for the same client, so no other provider receives it.
    return store
        .now()
        .get(SsoProvider.KIND, "")
        .map(SsoProvider::client)
        .filter(_ -> request.getKeepClientSecret() && request.getClientSecret().isEmpty())
        .filter(client::isSameAs)
        .map(
            old ->
                new SsoProvider.Client(
                    old.issuer(),
                    old.id(),
                    old.sealedSecret(),
                    client.scopes(),
                    client.caCertificates()))
        .orElse(client);
  }

  /** Extracts only the certificates from PEM text, which might also hold a private key. */
  private static String certificates(String text) {
    if (text.length() > CA_CHARS_MAX) {
      throw SsoErrors.invalid("the provider's CA file is larger than 64 KiB; give only its own CA");
    }
    StringBuilder pem = new StringBuilder();
    try {
      for (X509Certificate each :
          text.isEmpty() ? List.<X509Certificate>of() : Pem.certificates(text)) {
        pem.append(Pem.text(each));
      }
    } catch (CertificateException e) {
      throw SsoErrors.invalid("cannot use the provider's CA: " + e.getMessage());
    }
    return pem.toString();
  }

  private static List<String> scopes(List<String> given) {
    if (given.size() > SCOPES_MAX) {
      throw SsoErrors.invalid("there are more than " + SCOPES_MAX + " scopes");
    }
    return given.isEmpty()
        ? SCOPES
        : Stream.concat(Stream.of("openid"), given.stream())
            .map(scope -> word(scope, "a scope"))
            .distinct()
            .toList();
  }

  private static String claim(String given, String fallback) {
    return given.isEmpty() ? fallback : word(given, "a claim's name");
  }

  private static String word(String text, String what) {
    if (!WORD.matcher(text).matches()) {
      throw SsoErrors.invalid(
          "%s must have 1 to 256 ASCII characters without spaces, unlike %s"
              .formatted(what, Quoting.quote(text)));
    }
    return text;
  }

  private ProviderInfo info(SsoProvider provider) {
    return ProviderInfo.newBuilder()
        .setSettings(
            ProviderSettings.newBuilder()
                .setIssuer(provider.client().issuer())
                .setClientId(provider.client().id())
                .addAllScopes(provider.client().scopes())
                .setUsernameClaim(provider.claims().username())
                .setGroupsClaim(provider.claims().groups())
                .setPublicUrl(provider.publicUrl())
                .setCaCertificates(provider.client().caCertificates())
                .setSessionLifetime(Durations.fromMillis(provider.sessionMs())))
        .setHasClientSecret(!provider.client().sealedSecret().isEmpty())
        .setRedirectUri(providers.effective(provider).redirectUri())
        .build();
  }
}
