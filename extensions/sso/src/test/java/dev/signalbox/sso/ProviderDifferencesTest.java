package dev.signalbox.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.SignedJWT;
import dev.signalbox.core.auth.SsoProvider;
import dev.signalbox.server.rpc.Caller;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where Google, Okta and Entra ID differ from Keycloak. A fake on loopback plays each of them. */
final class ProviderDifferencesTest {
  private static final String EMAIL = "etl@example.com";
  private final SsoFixture sso;
  private final FakeProvider provider;

  ProviderDifferencesTest() throws Exception {
    sso = new SsoFixture();
    provider = sso.provider;
    sso.set(settings -> settings.setGroupsClaim("email"));
    sso.bind(EMAIL, "metrics", "*");
  }

  @AfterEach
  void stop() {
    sso.close();
  }

  @Test
  void googleNamesTheVerificationUrlDifferently() {
    provider.respond(
        "/device_authorization",
        200,
        Map.of(
            "device_code",
            "d",
            "user_code",
            "U",
            "expires_in",
            60,
            "verification_url",
            provider.issuer()));
    assertThat(sso.logins.startDevice().getUrl()).isEqualTo(provider.issuer());
    provider.respond(
        "/device_authorization",
        200,
        Map.of("device_code", "d", "user_code", "U", "expires_in", 60));
    assertThatThrownBy(sso.logins::startDevice).hasMessageContaining("malformed");
  }

  @Test
  void onlyGoogleMayOmitTheSchemeOfItsIssuer() throws Exception {
    assertThat(verifyWithoutScheme(IdTokens.GOOGLE)).containsEntry("sub", "u1");
    assertThatThrownBy(() -> verifyWithoutScheme("https://127.0.0.1"))
        .hasMessageContaining("another issuer");
  }

  /**
   * Verifies a token whose issuer claim lacks "https://". The issuer URL is only compared, never
   * contacted.
   */
  private Map<String, Object> verifyWithoutScheme(String issuer) throws Exception {
    var client = new SsoProvider.Client(issuer, FakeProvider.CLIENT, "", List.of(), "");
    String token =
        FakeProvider.sign(provider.claims().issuer(issuer.replace("https://", "")), provider.key());
    return new IdTokens(client, new JWKSet(provider.key())).verify(SignedJWT.parse(token), "");
  }

  @Test
  void oktaConfirmsTheAddressOnlyInUserInfo() throws Exception {
    provider.issue(provider.claims().claim("email", EMAIL));
    provider.respond("/userinfo", 200, Map.of("sub", "u1", "email", EMAIL, "email_verified", true));
    assertThat(sso.roles(sso.login())).isEqualTo("metrics");
  }

  @Test
  void aFlagForAnotherAddressDoesNotCount() throws Exception {
    for (String flag : UserClaims.EMAIL_FLAGS) {
      provider.issue(provider.claims().claim("email", EMAIL));
      provider.respond(
          "/userinfo", 200, Map.of("sub", "u1", "email", "other-" + EMAIL, flag, true));
      assertThatThrownBy(sso::login).hasMessageContaining("has not verified");
      provider.issue(provider.claims().claim(flag, true));
      provider.respond("/userinfo", 200, Map.of("sub", "u1", "email", EMAIL));
      assertThatThrownBy(sso::login).hasMessageContaining("has not verified");
    }
  }

  @Test
  void oktaGetsTheClientIdOnlyOnceInATokenRequest() throws Exception {
    var _ = sso.settings.set(Caller.ANONYMOUS, sso.request().setClientSecret("s3cret").build());
    provider.issue(provider.claims());
    var _ = sso.login();
    FakeProvider.Request request = Objects.requireNonNull(provider.requests.get("/token"));
    assertThat(request.authorization()).startsWith("Basic ");
    assertThat(request.form()).doesNotContainKeys("client_id", "client_secret");
  }

  @Test
  void entraConfirmsTheAddressOnlyWithAnOptionalClaim() throws Exception {
    var claims = provider.claims().claim("email", EMAIL).claim("preferred_username", EMAIL);
    provider.issue(claims);
    assertThatThrownBy(sso::login).hasMessageContaining("optional claim xms_edov");
    provider.issue(claims.claim("xms_edov", false));
    assertThatThrownBy(sso::login).hasMessageContaining("has not verified");
    for (Object yes : List.<Object>of(true, "1")) {
      provider.issue(claims.claim("xms_edov", yes));
      assertThat(sso.roles(sso.login())).isEqualTo("metrics");
    }
    provider.issue(claims.claim("email_verified", false));
    assertThatThrownBy(sso::login).hasMessageContaining("has not verified");
  }

  @Test
  void entrasOmittedGroupsAndSharedIssuerAreExplained() throws Exception {
    sso.set(_ -> {});
    provider.issue(provider.claims().claim("groups", null).claim("hasgroups", true));
    assertThatThrownBy(sso::login).hasMessageContaining("too many");
    provider.metadata.put("issuer", provider.issuer() + "/{tenantid}/v2.0");
    provider.respond(FakeProvider.DISCOVERY, 200, provider.metadata);
    assertThatThrownBy(() -> sso.set(_ -> {})).hasMessageContaining("your tenant's id");
  }
}
