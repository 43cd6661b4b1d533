package dev.signalbox.sso;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.BrowserLogin;
import dev.signalbox.api.v1.BrowserSession;
import dev.signalbox.api.v1.DeviceLogin;
import dev.signalbox.api.v1.FinishBrowserLoginRequest;
import dev.signalbox.api.v1.LoginOptions;
import dev.signalbox.api.v1.NewToken;
import dev.signalbox.api.v1.PollDeviceLoginResponse;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.AuthState;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.auth.GroupBinding;
import dev.signalbox.core.auth.SessionRules;
import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.security.auth.Tokens;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the device and browser login flows. The calls need no authentication. */
record Logins(Providers providers, LoginHandles handles, Tokens tokens) {
  private static final Logger LOG = LoggerFactory.getLogger(Logins.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int RANDOM_BYTES = 32;
  private static final String DEVICE = "device";
  private static final String BROWSER = "browser";
  private static final Duration BROWSER_TIME = Duration.ofMinutes(10);
  private static final long DEVICE_SECONDS_MAX = 1_800;
  private static final int GROUPS_SHOWN_MAX = 20;

  /** Reads only this server's state, so that a login page works without a leader. */
  LoginOptions options() {
    AuthState state = tokens.store().now();
    return LoginOptions.newBuilder()
        .setSecured(state.authority().isPresent())
        .setEnforced(state.enforced())
        .setSso(
            state
                .get(SsoProvider.KIND, "")
                .filter(provider -> !providers.effective(provider).publicUrl().isEmpty())
                .isPresent())
        .build();
  }

  DeviceLogin startDevice() {
    OidcClient client = providers.client();
    String verifier = random();
    OidcClient.Device device = client.startDevice(verifier);
    long seconds = Math.clamp(device.lifetimeSeconds(), 1, DEVICE_SECONDS_MAX);
    return DeviceLogin.newBuilder()
        .setHandle(
            handles.create(
                DEVICE, client.provider(), Duration.ofSeconds(seconds), verifier, device.code()))
        .setUrl(device.url())
        .setUserCode(device.userCode())
        .setInterval(Durations.fromSeconds(Math.clamp(device.intervalSeconds(), 1, seconds)))
        .setExpiresIn(Durations.fromSeconds(seconds))
        .build();
  }

  PollDeviceLoginResponse pollDevice(String handle) {
    OidcClient client = providers.client();
    List<String> values = handles.open(DEVICE, client.provider(), handle);
    var response = PollDeviceLoginResponse.newBuilder();
    return switch (client.pollDevice(values.get(1), values.get(0))) {
      case OidcClient.Poll.Pending(boolean slowDown) -> response.setSlowDown(slowDown).build();
      case OidcClient.Poll.Approved(UserClaims user) ->
          response.setSession(session(client.provider(), user)).build();
    };
  }

  BrowserLogin startBrowser(String next) {
    String target = Urls.next(next);
    OidcClient client = browserClient();
    String state = random();
    String nonce = random();
    String verifier = random();
    return BrowserLogin.newBuilder()
        .setUrl(client.authorizationUrl(state, nonce, verifier))
        .setHandle(
            handles.create(
                BROWSER, client.provider(), BROWSER_TIME, state, nonce, verifier, target))
        .setPublicUrl(client.provider().publicUrl())
        .build();
  }

  BrowserSession finishBrowser(FinishBrowserLoginRequest request) {
    OidcClient client = browserClient();
    if (request.getHandle().isEmpty()) {
      throw SsoErrors.failed(
          "this browser has no login in progress: it has expired, or cookies are blocked; open /auth/login");
    }
    List<String> values = handles.open(BROWSER, client.provider(), request.getHandle());
    // Prevents login CSRF: another site could log this browser in to its own account.
    if (!MessageDigest.isEqual(
        values.get(0).getBytes(StandardCharsets.UTF_8), request.getStateBytes().toByteArray())) {
      throw SsoErrors.failed(
          "this is not the login that this browser has started last; open /auth/login");
    }
    if (!request.getError().isEmpty()) {
      throw OidcClient.rejection(request.getError(), "");
    }
    if (request.getCode().isBlank()) {
      throw SsoErrors.invalid("the identity provider's redirect has no code; open /auth/login");
    }
    UserClaims user = client.redeem(request.getCode(), values.get(1), values.get(2));
    return BrowserSession.newBuilder()
        .setSession(session(client.provider(), user))
        .setUrl(client.provider().publicUrl() + values.get(3))
        .build();
  }

  private OidcClient browserClient() {
    OidcClient client = providers.client();
    if (client.provider().publicUrl().isEmpty()) {
      throw SsoErrors.misconfigured(
          "logins in browsers are disabled; an admin can enable them with an https URL in the servers' setting public-url, or with: signalbox auth sso set --public-url URL");
    }
    return client;
  }

  private NewToken session(SsoProvider provider, UserClaims user) {
    String name = user.name();
    AuthState state = tokens.store().now();
    List<String> groups = SessionRules.groupsToStore(user.groups(), state);
    if (GroupBinding.grantsOf(groups, state).isEmpty()) {
      throw SsoErrors.noRole(Quoting.quote(name) + " has no role: " + whyNoRole(user));
    }
    long nowMs = handles.clock().millis();
    SessionRules.toRevoke(name, state, nowMs)
        .forEach(old -> change(old, Optional.of(old.revokedAt(nowMs))));
    SessionRules.toDelete(name, tokens.store().now(), nowMs)
        .forEach(old -> change(old, Optional.empty()));
    NewToken session =
        tokens.create(
            new ApiToken.Holder(ApiToken.Use.SESSION, name, Grants.NONE, groups),
            provider.id(),
            Optional.of(Duration.ofMillis(provider.sessionMs())));
    LOG.info("event=sso-login user={} token={}", SsoErrors.shown(name), session.getInfo().getId());
    return session;
  }

  /** Replaces a session, or deletes it if {@code to} is empty. A deleted session stays deleted. */
  private void change(ApiToken session, Optional<ApiToken> to) {
    tokens.store().update(ApiToken.KIND, session.id(), found -> found.flatMap(_ -> to));
  }

  private static String whyNoRole(UserClaims user) {
    List<String> groups = user.groups();
    if (groups.isEmpty()) {
      return user.whyNoGroups();
    }
    return "none is bound to the groups %s%s. An admin can add one with: signalbox auth group set GROUP --role ROLE --namespace NAME"
        .formatted(
            groups.stream()
                .limit(GROUPS_SHOWN_MAX)
                .map(Quoting::quote)
                .collect(Collectors.joining(", ")),
            groups.size() > GROUPS_SHOWN_MAX
                ? " and " + (groups.size() - GROUPS_SHOWN_MAX) + " more"
                : "");
  }

  /** Returns a random 43-character string, which is also a valid PKCE verifier. */
  static String random() {
    byte[] bytes = new byte[RANDOM_BYTES];
    RANDOM.nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
