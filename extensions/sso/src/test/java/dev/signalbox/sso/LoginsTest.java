package dev.signalbox.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import dev.signalbox.api.v1.BrowserLogin;
import dev.signalbox.api.v1.BrowserSession;
import dev.signalbox.api.v1.DeviceLogin;
import dev.signalbox.api.v1.FinishBrowserLoginRequest;
import dev.signalbox.api.v1.PollDeviceLoginResponse;
import dev.signalbox.api.v1.ProviderSettings;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.SessionRules;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class LoginsTest {
  private final SsoFixture sso = new SsoFixture();
  private final FakeProvider provider = sso.provider;

  LoginsTest() throws Exception {}

  @AfterEach
  void stop() {
    sso.close();
  }

  private void assertLoginFails(String... parts) {
    int before = sso.store.now().count(ApiToken.KIND);
    assertThatThrownBy(sso::login)
        .isInstanceOf(ServiceException.class)
        .hasMessageContainingAll(parts)
        .hasMessageNotContaining("eyJ");
    assertThat(sso.store.now().count(ApiToken.KIND)).isEqualTo(before);
  }

  private String sent(String path, String parameter) {
    return first(Objects.requireNonNull(provider.requests.get(path)).form(), parameter);
  }

  private static String first(Map<String, List<String>> form, String name) {
    return Objects.requireNonNull(form.get(name), name).getFirst();
  }

  private static String parameter(BrowserLogin login, String name) {
    return first(URLUtils.parseParameters(URI.create(login.getUrl()).getRawQuery()), name);
  }

  private String challengeOfSentVerifier() {
    var verifier = new CodeVerifier(sent("/token", "code_verifier"));
    return CodeChallenge.compute(CodeChallengeMethod.S256, verifier).getValue();
  }

  private static FinishBrowserLoginRequest.Builder callback(BrowserLogin login) {
    return FinishBrowserLoginRequest.newBuilder()
        .setHandle(login.getHandle())
        .setState(parameter(login, "state"))
        .setCode("the-code");
  }

  @Test
  void aDeviceLoginWaitsSlowsDownAndEndsOnAnotherServer() throws Exception {
    DeviceLogin login = sso.logins.startDevice();
    assertThat(login.getUserCode()).isEqualTo("ABCD-EFGH");
    assertThat(login.getInterval().getSeconds()).isEqualTo(5);
    Logins other = sso.server(ProviderHttp.Limits.DEFAULT);
    provider.respond("/token", 400, Map.of("error", "authorization_pending"));
    assertThat(other.pollDevice(login.getHandle()))
        .isEqualTo(PollDeviceLoginResponse.getDefaultInstance());
    provider.respond("/token", 400, Map.of("error", "slow_down"));
    assertThat(other.pollDevice(login.getHandle()).getSlowDown()).isTrue();

    provider.issue(provider.claims());
    TokenInfo session = other.pollDevice(login.getHandle()).getSession().getInfo();
    assertThat(session.getName()).isEqualTo("sso:etl-user");
    assertThat(sso.roles(session)).isEqualTo("runner in etl");
    assertThat(sso.stored(session).expiresMs() - sso.stored(session).createdMs())
        .isEqualTo(Duration.ofHours(12).toMillis());
    assertThat(sent("/token", "device_code")).isEqualTo("the-device-code");
    assertThat(challengeOfSentVerifier())
        .isEqualTo(sent("/device_authorization", "code_challenge"));
  }

  @Test
  void aDeniedOrExpiredDeviceLoginSaysSo() throws Exception {
    provider.respond("/token", 400, Map.of("error", "access_denied"));
    assertLoginFails("SB-SSO-401", "was denied");
    provider.respond("/token", 400, Map.of("error", "expired_token"));
    assertLoginFails("SB-SSO-401", "expired before it was completed");

    provider.issue(provider.claims());
    String handle = sso.logins.startDevice().getHandle();
    sso.later = Duration.ofSeconds(301);
    assertThatThrownBy(() -> sso.logins.pollDevice(handle)).hasMessageContaining("expired before");
  }

  @Test
  void badIdTokensAreRejectedWithTheirCause() throws Exception {
    provider.issue(
        provider.claims().issueTime(FakeProvider.in(-900)).expirationTime(FakeProvider.in(-600)));
    assertLoginFails("SB-SSO-401", "it has expired");
    provider.issue(provider.claims().issueTime(FakeProvider.in(600)));
    assertLoginFails("issued in the future");
    provider.issue(FakeProvider.sign(provider.claims(), FakeProvider.newKey("first")));
    assertLoginFails("its signature is wrong");
    provider.issue(new PlainJWT(provider.claims().build()).serialize());
    assertLoginFails("it is not signed");
    SignedJWT shared = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), provider.claims().build());
    shared.sign(new MACSigner(new byte[32]));
    provider.issue(shared.serialize());
    assertLoginFails("HS256", "only RSA and ECDSA");
    provider.issue(provider.claims().issuer("https://other.example"));
    assertLoginFails("another issuer");
    provider.issue(provider.claims().audience("other-client"));
    assertLoginFails("its audience is another client");
    provider.issue(provider.claims().audience(List.of("other", "signalbox")).claim("azp", "other"));
    assertLoginFails("its audience is another client");
    provider.issue("eyJ-not-a-token");
    assertLoginFails("token response is malformed");
  }

  @Test
  void aRotatedKeyWorksAtOnceAndTheWithdrawnOneDoesNot() throws Exception {
    ECKey old = provider.key();
    provider.issue(provider.claims());
    assertThat(sso.login().getState()).isEqualTo("active");
    provider.publish(FakeProvider.newKey("second"));
    provider.issue(provider.claims());
    assertThat(sso.login().getState()).isEqualTo("active");
    provider.issue(FakeProvider.sign(provider.claims(), old));
    assertLoginFails("a key that the provider does not publish");
  }

  @Test
  void aBrowserLoginUsesPkceAndEndsAtItsTargetOnAnotherServer() throws Exception {
    BrowserLogin login = sso.logins.startBrowser("/v1/runs?namespace=etl");
    assertThat(parameter(login, "redirect_uri")).isEqualTo("https://box.example/auth/callback");
    provider.issue(provider.claims().claim("nonce", parameter(login, "nonce")));
    BrowserSession done =
        sso.server(ProviderHttp.Limits.DEFAULT).finishBrowser(callback(login).build());
    assertThat(done.getUrl()).isEqualTo("https://box.example/v1/runs?namespace=etl");
    assertThat(sso.roles(done.getSession().getInfo())).isEqualTo("runner in etl");
    assertThat(challengeOfSentVerifier()).isEqualTo(parameter(login, "code_challenge"));
  }

  @Test
  void withoutItsOwnPublicUrlALoginEndsInTheUiBelowThatOfTheServers() throws Exception {
    sso.set(ProviderSettings.Builder::clearPublicUrl);
    assertThat(sso.logins.options().getSso()).isTrue();
    assertThat(sso.settings.get().getSettings().getPublicUrl()).isEmpty();
    BrowserLogin login = sso.logins.startBrowser("");
    assertThat(parameter(login, "redirect_uri"))
        .isEqualTo(SsoFixture.SERVERS_URL + "/auth/callback")
        .isEqualTo(sso.settings.get().getRedirectUri());
    provider.issue(provider.claims().claim("nonce", parameter(login, "nonce")));
    assertThat(sso.logins.finishBrowser(callback(login).build()).getUrl())
        .isEqualTo(SsoFixture.SERVERS_URL + "/ui/");
    var _ = sso.settings.delete(Caller.ANONYMOUS);
    assertThat(sso.logins.options().getSso()).isFalse();
  }

  private void assertCallbackFails(FinishBrowserLoginRequest.Builder request, String cause) {
    assertThatThrownBy(() -> sso.logins.finishBrowser(request.build())).hasMessageContaining(cause);
    assertThat(sso.store.now().count(ApiToken.KIND)).isZero();
  }

  @Test
  void aCallbackMustBelongToTheBrowsersOwnLogin() throws Exception {
    BrowserLogin login = sso.logins.startBrowser("");
    provider.issue(provider.claims().claim("nonce", "another"));
    assertCallbackFails(callback(login), "its nonce is not that of this login");
    provider.issue(provider.claims());
    assertCallbackFails(callback(login), "its nonce is not that of this login");

    provider.issue(provider.claims().claim("nonce", parameter(login, "nonce")));
    assertCallbackFails(callback(login).setState("another"), "not the login that this browser");
    assertCallbackFails(callback(login).clearHandle(), "no login in progress");
    for (String handle :
        List.of("x", login.getHandle() + "AAAA", sso.logins.startDevice().getHandle())) {
      assertCallbackFails(callback(login).setHandle(handle), "not started by this cluster");
    }
    assertCallbackFails(callback(login).clearCode(), "has no code");
    assertCallbackFails(callback(login).setError("access_denied"), "was denied");
    sso.later = Duration.ofMinutes(11);
    assertCallbackFails(callback(login), "expired before");
    sso.set(settings -> settings.setClientId("other"));
    assertCallbackFails(callback(login), "was replaced");
  }

  @Test
  void theTargetOfALoginIsAPathOnThisServer() {
    for (String next :
        List.of(
            "https://a.example",
            "//a.example",
            "/\\a.example",
            "@a.example",
            ".a.example",
            "/../other",
            "/ui/%2E%2e/%2e./other",
            "/ui/..%2F..%2Fother",
            "/a\r\nb: c",
            "/" + "a".repeat(1_024))) {
      assertThatThrownBy(() -> sso.logins.startBrowser(next))
          .as(next)
          .hasMessageContaining("next must be a path");
    }
  }

  @Test
  void changedBindingsApplyToAnExistingSession() throws Exception {
    provider.issue(provider.claims());
    TokenInfo session = sso.login();
    sso.bind("staff", "viewer", "*");
    assertThat(sso.roles(session)).isEqualTo("viewer in all namespaces, runner in etl");
    var _ = sso.groups.delete(Caller.ANONYMOUS, "etl");
    assertThat(sso.roles(session)).isEqualTo("viewer in all namespaces");
  }

  @Test
  void userWithoutARoleGetsAnExplanation() throws Exception {
    provider.issue(provider.claims().claim("groups", List.of("/etl", "staff")));
    assertLoginFails("SB-SSO-403", "\"/etl\", \"staff\"", "auth group set");
    provider.issue(provider.claims().claim("groups", null));
    assertLoginFails("SB-SSO-403", "no groups in the claim \"groups\"", "preferred_username");
    provider.issue(
        provider.claims().claim("groups", null).claim("_claim_names", Map.of("groups", "src1")));
    assertLoginFails("SB-SSO-403", "there are too many");
  }

  @Test
  void storesBoundGroupsAndALimitedNumberOfOthers() throws Exception {
    List<String> many = new ArrayList<>(IntStream.range(0, 2_000).mapToObj(n -> "a" + n).toList());
    many.add("etl");
    provider.issue(provider.claims().claim("groups", many));
    assertThat(sso.login().getGroupsList()).contains("etl").hasSize(33);
  }

  @Test
  void aNameCannotPassForAnotherKindOfCaller() throws Exception {
    provider.issue(provider.claims().claim("preferred_username", "system"));
    assertThat(sso.login().getName()).isEqualTo("sso:system");
    provider.issue(provider.claims().claim("preferred_username", "a\nb"));
    assertLoginFails("printable characters");
    provider.issue(provider.claims().claim("preferred_username", null));
    assertLoginFails("no claim \"preferred_username\"", "--username-claim");
  }

  @Test
  void anEmailAddressCountsOnlyIfItIsVerified() throws Exception {
    sso.set(settings -> settings.setUsernameClaim("email"));
    var claims = provider.claims().claim("email", "etl-user@example.com");
    provider.issue(claims);
    assertLoginFails("has not verified your email");
    provider.issue(claims.claim("email_verified", true));
    assertThat(sso.login().getName()).isEqualTo("sso:etl-user@example.com");

    sso.set(settings -> settings.setGroupsClaim("email"));
    sso.bind("etl-user@example.com", "admin", "*");
    assertThat(sso.roles(sso.login())).isEqualTo("admin in all namespaces");
    provider.issue(claims.claim("email_verified", false));
    assertLoginFails("has not verified your email");
  }

  @Test
  void groupsMayBeNestedOrOnlyInUserInfo() throws Exception {
    sso.set(settings -> settings.setGroupsClaim("realm_access.roles"));
    Map<String, Object> roles = Map.of("roles", List.of("etl"));
    provider.issue(provider.claims().claim("realm_access", roles));
    assertThat(sso.login().getGroupsList()).containsExactly("etl");

    provider.issue(provider.claims());
    provider.respond("/userinfo", 200, Map.of("sub", "u1", "realm_access", roles));
    assertThat(sso.login().getGroupsList()).containsExactly("etl");
    provider.respond("/userinfo", 200, Map.of("sub", "u2", "realm_access", roles));
    assertLoginFails("describes another user");
  }

  @Test
  void repeatedLoginsReplaceTheUsersOwnOldestSessions() throws Exception {
    provider.issue(provider.claims().claim("preferred_username", "other-user"));
    TokenInfo other = sso.login();
    provider.issue(provider.claims());
    TokenInfo first = sso.login();
    for (int n = 0; n < 30; n++) {
      var _ = sso.login();
    }
    assertThat(sso.store.now().count(ApiToken.KIND))
        .isEqualTo(1 + SessionRules.ACTIVE_MAX + SessionRules.ENDED_MAX);
    assertThat(sso.store.now().all(ApiToken.KIND).filter(token -> token.revokedMs() == 0))
        .hasSize(1 + SessionRules.ACTIVE_MAX)
        .contains(sso.stored(other))
        .noneMatch(token -> token.id().equals(first.getId()));
  }

  @Test
  @Tag("slow")
  void aProviderThatIsDownSlowOrVerboseFailsTheLogin() throws Exception {
    provider.respond("/token", 502, Map.of());
    assertLoginFails("SB-SSO-503", "status 502");
    provider.respond("/token", 200, Map.of("padding", "x".repeat(2_000_000)));
    assertLoginFails("SB-SSO-503", "/token", "exceeds");

    provider.stall("/device_authorization");
    Logins withShortTimeout =
        sso.server(new ProviderHttp.Limits(Duration.ofMillis(300), 10_000, 1));
    for (int n = 0; n < 2; n++) {
      assertThatThrownBy(withShortTimeout::startDevice)
          .hasMessageContaining("did not respond within");
    }
    provider.close();
    assertLoginFails("SB-SSO-503", provider.issuer());
  }

  @Test
  void requestsBeyondTheLimitDoNotWaitForTheProvider() throws Exception {
    provider.stall("/device_authorization");
    Logins busy = sso.server(new ProviderHttp.Limits(Duration.ofMinutes(1), 10_000, 1));
    var waiting = CompletableFuture.supplyAsync(busy::startDevice, Thread::startVirtualThread);
    while (!provider.requests.containsKey("/device_authorization") && !waiting.isDone()) {
      Thread.sleep(5);
    }
    assertThatThrownBy(busy::startDevice).hasMessageContaining("too many logins");
    provider.close();
    assertThatThrownBy(waiting::join).hasMessageContaining("SB-SSO-503");
  }
}
