package dev.signalbox.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import dev.signalbox.api.v1.GroupRoles;
import dev.signalbox.api.v1.ListGroupsRequest;
import dev.signalbox.api.v1.ListGroupsResponse;
import dev.signalbox.api.v1.ProviderInfo;
import dev.signalbox.api.v1.ProviderSettings;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.core.auth.ApiToken;
import dev.signalbox.core.auth.Grants;
import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.core.setting.SettingCodec;
import dev.signalbox.core.state.Entry;
import dev.signalbox.server.rpc.Caller;
import dev.signalbox.server.rpc.ServiceException;
import dev.signalbox.server.security.auth.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ProviderCallsTest {
  private final SsoFixture sso = new SsoFixture();
  private final FakeProvider provider = sso.provider;

  ProviderCallsTest() throws Exception {}

  @AfterEach
  void stop() {
    sso.close();
  }

  private void assertRejected(Consumer<ProviderSettings.Builder> change, String message) {
    ProviderInfo before = sso.settings.get();
    assertThatThrownBy(() -> sso.set(change))
        .isInstanceOf(ServiceException.class)
        .hasMessageContaining(message);
    assertThat(sso.settings.get()).isEqualTo(before);
  }

  @Test
  void invalidSettingsAreRejected() {
    for (String issuer :
        List.of(
            "",
            "id.example",
            "http://id.example",
            "https://u:p@id.example",
            "https://id.example?a")) {
      assertRejected(settings -> settings.setIssuer(issuer), "must be an https URL");
    }
    assertRejected(
        settings -> settings.setIssuer(provider.issuer() + FakeProvider.DISCOVERY),
        "before /.well-known/");
    assertRejected(settings -> settings.setPublicUrl("http://box.example"), "https://HOST");
    assertRejected(settings -> settings.setPublicUrl("https://box.example/a/../b"), "https://HOST");
    assertRejected(ProviderSettings.Builder::clearClientId, "the client id");
    assertRejected(settings -> settings.addScopes("a b"), "a scope");
    assertRejected(settings -> settings.setCaCertificates("text"), "no certificate");
    assertRejected(settings -> settings.setSessionLifetime(Durations.fromDays(31)), "1s to 30d");
  }

  @Test
  void discoveryIsChecked() {
    assertRejected(settings -> settings.setIssuer(provider.issuer() + "/typo"), "status 404");
    assertRejected(settings -> settings.setIssuer(provider.issuer() + "/"), "calls itself");
    provider.respond("/keys", 200, Map.of());
    assertRejected(_ -> {}, "did not return the identity provider's keys");
    provider.metadata.put("token_endpoint", "http://id.example/token");
    provider.respond(FakeProvider.DISCOVERY, 200, provider.metadata);
    assertRejected(_ -> {}, "does not use https");
    provider.respond(FakeProvider.DISCOVERY, 200, Map.of());
    assertRejected(_ -> {}, "is not an OpenID Connect discovery document");
  }

  private FakeProvider.Request deviceRequest() {
    var _ = sso.logins.startDevice();
    return Objects.requireNonNull(provider.requests.get("/device_authorization"));
  }

  @Test
  void theSecretIsStoredEncryptedAndStaysWithItsClient() {
    ProviderInfo info =
        sso.settings.set(Caller.ANONYMOUS, sso.request().setClientSecret("s3cret").build());
    assertThat(info.toString() + sso.store.replica().state().settings().all())
        .doesNotContain("s3cret");
    var _ = sso.settings.set(Caller.ANONYMOUS, sso.request().setKeepClientSecret(true).build());
    assertThat(deviceRequest().authorization()).isEqualTo("Basic c2lnbmFsYm94OnMzY3JldA==");
    provider.respond(
        "/token", 401, Map.of("error", "invalid_client", "error_description", "not s3cret"));
    assertThatThrownBy(sso::login)
        .hasMessageContaining("SB-SSO-409")
        .hasMessageNotContaining("s3cret");

    var other = sso.request().setKeepClientSecret(true);
    other.getSettingsBuilder().setClientId("other");
    assertThat(sso.settings.set(Caller.ANONYMOUS, other.build()).getHasClientSecret()).isFalse();
    assertThat(deviceRequest().authorization()).isEmpty();
  }

  @Test
  void theSecretGoesIntoTheFormIfTheProviderTakesOnlyThat() {
    provider.metadata.put("token_endpoint_auth_methods_supported", List.of("client_secret_post"));
    provider.respond(FakeProvider.DISCOVERY, 200, provider.metadata);
    var _ = sso.settings.set(Caller.ANONYMOUS, sso.request().setClientSecret("s3cret").build());
    assertThat(deviceRequest().form()).containsEntry("client_secret", List.of("s3cret"));
  }

  @Test
  void sessionsSurviveATweakButNotAnotherProvider() throws Exception {
    provider.issue(provider.claims());
    TokenInfo session = sso.login();
    sso.set(settings -> settings.setSessionLifetime(Durations.fromHours(1)).addScopes("groups"));
    assertThat(sso.roles(session)).isEqualTo("runner in etl");
    sso.set(settings -> settings.setClientId("other"));
    sso.set(_ -> {});
    assertThat(sso.roles(session)).isEqualTo("no role");

    session = sso.login();
    var _ = sso.settings.delete(Caller.ANONYMOUS);
    assertThatThrownBy(sso::login).hasMessageContaining("SB-SSO-404");
    sso.set(_ -> {});
    assertThat(new Tokens(sso.store).info(sso.stored(session)).getState()).isEqualTo("revoked");
  }

  @Test
  void theRecordsSurviveEncoding() {
    var _ = sso.settings.set(Caller.ANONYMOUS, sso.request().setClientSecret("s3cret").build());
    ByteWriter out = new ByteWriter(0);
    SettingCodec.write(sso.store.replica().state().settings().all(), out);
    assertThat(Entry.SETTINGS.read(new ByteReader(out.toByteArray())))
        .isEqualTo(sso.store.replica().state().settings().all())
        .hasSize(3);
  }

  @Test
  void groupsAreValidatedAndListedInPages() {
    assertThatThrownBy(() -> sso.bind("", "viewer", "*")).hasMessageContaining("a group's name");
    assertThatThrownBy(() -> sso.bind("a", "boss", "*")).hasMessageContaining("is not a role");
    assertThatThrownBy(() -> sso.groups.delete(Caller.ANONYMOUS, "a"))
        .hasMessageContaining("SB-AUTH-404");
    sso.bind("/Data Team/é", "viewer", "*");
    var request = ListGroupsRequest.newBuilder().setPageSize(1);
    ListGroupsResponse first = sso.groups.list(request.build());
    ListGroupsResponse last =
        sso.groups.list(request.setPageToken(first.getNextPageToken()).build());
    assertThat(first.getGroupsList()).map(GroupRoles::getGroup).containsExactly("/Data Team/é");
    assertThat(last.getGroupsList()).map(GroupRoles::getGroup).containsExactly("etl");
    assertThat(last.getNextPageToken()).isEmpty();
  }

  @Test
  void theOnlyAdminCannotRemoveTheirGroupOrProvider() throws Exception {
    sso.bind("etl", "admin", "*");
    provider.issue(provider.claims());
    TokenInfo session = sso.login();
    var admin = new Caller(Caller.Kind.USER, session.getName(), session.getId(), Grants.ALL);
    var lesser = GroupRoles.newBuilder().setGroup("etl");
    lesser.addGrantsBuilder().setRole("admin").setNamespace("etl");
    var other = sso.request();
    other.getSettingsBuilder().setClientId("other");

    for (ThrowingCallable change :
        List.<ThrowingCallable>of(
            () -> sso.groups.set(admin, lesser.build()),
            () -> sso.groups.delete(admin, "etl"),
            () -> sso.settings.set(admin, other.build()),
            () -> sso.settings.delete(admin))) {
      assertThatThrownBy(change).hasMessageContaining("last administrator");
    }

    var _ = sso.settings.set(admin, sso.request().setClientSecret("new").build());
    var holder = new ApiToken.Holder(ApiToken.Use.API, "spare", Grants.ALL, List.of());
    var _ = new Tokens(sso.store).create(holder, "test", Optional.empty());
    var _ = sso.settings.delete(admin);
  }
}
