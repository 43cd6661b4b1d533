package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.ApprovalAnswer;
import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.DeleteProviderRequest;
import dev.signalbox.api.v1.DeviceLogin;
import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.Grant;
import dev.signalbox.api.v1.GroupRoles;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.api.v1.ListGroupsRequest;
import dev.signalbox.api.v1.PollDeviceLoginRequest;
import dev.signalbox.api.v1.SetProviderRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.api.v1.SsoGrpc;
import dev.signalbox.api.v1.StartDeviceLoginRequest;
import dev.signalbox.api.v1.TokenInfo;
import dev.signalbox.api.v1.WhoAmIRequest;
import dev.signalbox.e2e.support.ApiUser;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.ui.Browser;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logins at a real Keycloak. The cluster has two servers, which browsers reach in turn through an
 * imitated load balancer. It strips a prefix, terminates TLS for the second one, and replaces the
 * Host header.
 */
@Tag("slow")
@Tag("keycloak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SingleSignOnTest {
  private static final String ORIGIN = "https://signalbox.test";
  private static final String PUBLIC_URL = ORIGIN + "/jobs";
  private static final String LOGIN = PUBLIC_URL + "/auth/login?next=/v1/auth/whoami";
  private static final String SECRET = "the-client-secret";
  private static final String SESSION = "__Host-signalbox-session";
  private static final Pattern DEVICE_URL = Pattern.compile("open (https://\\S+) and");

  private Path dir;
  private Keycloak keycloak;
  private SecuredServer first;
  private TestServer second;
  private HttpClient toKeycloak;
  private HttpClient toCluster;
  private SsoGrpc.SsoBlockingStub admin;

  @TempDir private Path home;
  private int requests;

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void start(@TempDir Path shared) throws Exception {
    dir = shared;
    keycloak = new Keycloak(dir.resolve("keycloak"));
    first = SecuredServer.spawn(dir.resolve("first"), "--http-hosts", "signalbox.test");
    second =
        first.join(dir.resolve("second"), "--http-hosts", "signalbox.test", "--tls.required=false");
    toKeycloak = SecuredServer.httpClient(keycloak.caFile);
    toCluster = SecuredServer.httpClient(first.caFile);
    admin = SsoGrpc.newBlockingStub(first.channel(first.admin));
    keycloak.awaitReady();
  }

  @AfterAll
  void stop() throws Exception {
    try (Keycloak _ = keycloak;
        SecuredServer _ = first;
        TestServer _ = second;
        HttpClient _ = toKeycloak;
        HttpClient _ = toCluster) {
      SupervisorProcesses.kill(dir.resolve("second"));
    }
  }

  @BeforeEach
  void configure() throws Exception {
    var _ = admin.setProvider(provider().build());
    bind("runner");
  }

  @AfterEach
  void noCredentialIsLogged() throws Exception {
    assertThat(first.log() + SecuredServer.logOf(second.dataDir()))
        .doesNotContain("sbt_", "eyJ", "sealed:", SECRET, " ERROR ");
  }

  private SetProviderRequest.Builder provider() throws IOException {
    var request = SetProviderRequest.newBuilder().setClientSecret(SECRET);
    request
        .getSettingsBuilder()
        .setIssuer(keycloak.issuer())
        .setClientId("signalbox")
        .setCaCertificates(Files.readString(keycloak.caFile))
        .setPublicUrl(PUBLIC_URL);
    return request;
  }

  private void bind(String role) {
    var request = GroupRoles.newBuilder().setGroup("etl");
    request.addGrantsBuilder().setRole(role).setNamespace("etl");
    var _ = admin.setGroup(request.build());
  }

  private Browser browser() {
    return new Browser(
        (uri, request) -> {
          var text = HttpResponse.BodyHandlers.ofString();
          if (uri.toString().startsWith(keycloak.issuer())) {
            return toKeycloak.send(request.uri(uri).build(), text);
          }
          assertThat(uri.toString()).startsWith(PUBLIC_URL + "/");
          String server =
              requests++ % 2 == 0
                  ? "https://" + first.node.httpAddress()
                  : "http://" + second.httpAddress();
          return toCluster.send(
              request.uri(URI.create(uri.toString().replace(PUBLIC_URL, server))).build(), text);
        });
  }

  private static Browser.Page signIn(Browser browser, String url, String user) throws Exception {
    return browser.submit(browser.open(url), "username=" + user + "&password=password");
  }

  /** Signs in at a device login's address, and responds to the consent page. */
  private void decide(String url, String user, String button) throws Exception {
    Browser browser = browser();
    var _ = browser.submit(signIn(browser, url, user), button + "=x");
  }

  /** Starts an OAuth device login on the first server, and polls the second for the result. */
  private String deviceLogin(String user, String button) throws Exception {
    DeviceLogin login =
        SsoGrpc.newBlockingStub(first.channel(""))
            .startDeviceLogin(StartDeviceLoginRequest.getDefaultInstance());
    decide(login.getUrl(), user, button);
    return SsoGrpc.newBlockingStub(first.channel(second.address(), ""))
        .pollDeviceLogin(PollDeviceLoginRequest.newBuilder().setHandle(login.getHandle()).build())
        .getSession()
        .getToken();
  }

  private TokenInfo whoAmI(String token) throws IOException {
    var _ =
        admin.listGroups(
            ListGroupsRequest.getDefaultInstance()); // This read syncs the first server's state.
    return first.auth(token).whoAmI(WhoAmIRequest.getDefaultInstance());
  }

  private Launcher.Result cli(String... arguments) throws Exception {
    return Launcher.runWith(home, Map.of("XDG_CONFIG_HOME", home.toString()), arguments);
  }

  private String cliLogin(String... arguments) throws Exception {
    Path output = Files.createTempFile(home, "login", ".out");
    var builder = new ProcessBuilder(Launcher.path().toString(), "login");
    builder.command().addAll(List.of(arguments));
    builder.environment().put("XDG_CONFIG_HOME", home.toString());
    Process login = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      Await.until(
          "login prints an address",
          () -> DEVICE_URL.matcher(Files.readString(output)).find() || !login.isAlive());
      Matcher url = DEVICE_URL.matcher(Files.readString(output));
      assertThat(url.find()).as(Files.readString(output)).isTrue();
      decide(url.group(1), "etl-user", "accept");
      assertThat(login.waitFor()).as(Files.readString(output)).isZero();
      return Files.readString(output);
    } finally {
      login.destroyForcibly();
    }
  }

  @Test
  void anAdminSetsItUpAndAUserLogsInWithTheCli() throws Exception {
    var _ = admin.deleteProvider(DeleteProviderRequest.getDefaultInstance());
    String[] cluster = {
      "login", "--server", second.address(), "--ca-cert", first.caFile.toString()
    };
    assertThat(cli(cluster).err()).contains("cannot prompt for a token");
    Launcher.Result set =
        first.cli(
            first.admin,
            "auth",
            "sso",
            "set",
            "--issuer",
            keycloak.issuer(),
            "--client-id",
            "signalbox",
            "--issuer-ca-cert",
            keycloak.caFile.toString(),
            "--client-secret-file",
            Files.writeString(home.resolve("secret"), SECRET + "\n").toString());
    assertThat(set.out())
        .as(set.err())
        .contains("client secret     set", "12h")
        .doesNotContain(SECRET);
    assertThat(first.cli(first.admin, "auth", "sso", "set", "--session-lifetime", "8h").out())
        .contains("client secret     set", "8h", keycloak.issuer());
    assertThat(
            first
                .cli(first.admin, "auth", "group", "set", "etl", "--role", "editor", "-n", "etl")
                .out())
        .isEqualTo("group etl: editor in etl\n");

    assertThat(cli("login", "--server", second.address()).err())
        .contains("single sign-on", "--ca-cert");
    assertThat(cliLogin(Arrays.copyOfRange(cluster, 1, cluster.length)))
        .contains("as sso:etl-user: editor in etl")
        .doesNotContain("sbt_");
    assertThat(cli("list", "-n", "etl").exitCode()).isZero();
    assertThat(cli("auth", "sso", "show").err()).contains("SB-AUTH-403");
    assertThat(cli("logout").exitCode()).isZero();
    assertThat(cliLogin()).contains("as sso:etl-user");
  }

  @Test
  void aContextThatHadATokenNeedsNoCaForSingleSignOn() throws Exception {
    Path token = Files.writeString(home.resolve("token"), first.token("ci", "viewer:etl"));
    assertThat(
            cli("login", "--server", first.node.address(), "--token-file", token.toString())
                .exitCode())
        .isZero();
    assertThat(cli("logout").exitCode()).isZero();
    assertThat(cliLogin()).contains("as sso:etl-user: runner in etl");
  }

  @Test
  void aSessionFollowsItsGroupsAndEndsWithItsProvider() throws Exception {
    String token = deviceLogin("etl-user", "accept");
    assertThat(whoAmI(token).getGroupsList()).containsExactly("etl");
    first.allowTasks("etl");
    var runs = SignalboxGrpc.newBlockingStub(first.channel(token));
    Job job = runs.run(Client.script("etl/sleeper", "exec sleep 600"));
    FetchRequest watch = FetchRequest.newBuilder().setToken(job.getToken()).build();
    var asRunner = runs.watch(watch);
    asRunner.next();
    bind("viewer");
    assertThatThrownBy(() -> asRunner.forEachRemaining(_ -> {}))
        .hasMessageContaining("were reduced");
    assertThat(whoAmI(token).getGrantsList()).map(Grant::getRole).containsExactly("viewer");
    assertThat(first.http(token, "GET", "/v1/runs?namespace=etl", "").statusCode()).isEqualTo(200);
    assertThat(first.http(token, "GET", "/v1/runs?namespace=other", "").statusCode())
        .isEqualTo(403);

    var asViewer = runs.watch(watch);
    asViewer.next();
    var _ = admin.deleteProvider(DeleteProviderRequest.getDefaultInstance());
    assertThatThrownBy(() -> asViewer.forEachRemaining(_ -> {}))
        .hasMessageContaining("provider was removed");
    assertThatThrownBy(() -> whoAmI(token))
        .hasMessageContainingAll("SB-AUTH-401", "provider was removed");
  }

  @Test
  void theAuditLogHasLoginsAndTheirFailuresButNoCredentials() throws Exception {
    String token = deviceLogin("etl-user", "accept");
    assertThat(signIn(browser(), LOGIN, "etl-user").status()).isEqualTo(200);
    assertThatThrownBy(() -> deviceLogin("guest-user", "accept")).hasMessageContaining("no role");
    var audit = AuditGrpc.newBlockingStub(first.channel(first.admin));
    var own = ListAuditRequest.newBuilder().setCaller("sso:etl-user").build();
    var all = ListAuditRequest.newBuilder().setPageSize(1_000).build();
    String id = whoAmI(token).getId();
    Await.until("the denial is recorded", () -> audit.list(all).toString().contains("guest-user"));
    assertThat(audit.list(own).toString()).contains(id, "FinishBrowserLogin");
    assertThat(audit.list(all).toString())
        .contains("SetProvider")
        .doesNotContain("sbt_", "sealed:", SECRET);
  }

  @Test
  void aPublicClientWithGroupsOnlyInUserInfoGetsASessionThatExpires() throws Exception {
    var request = provider().clearClientSecret();
    request.getSettingsBuilder().setClientId("public").getSessionLifetimeBuilder().setSeconds(1);
    var _ = admin.setProvider(request.build());
    String token = deviceLogin("etl-user", "accept");
    Await.until(
        "the session expires",
        () -> first.http(token, "GET", "/v1/auth/whoami", "").statusCode() == 401);
    assertThatThrownBy(() -> whoAmI(token))
        .hasMessageContainingAll("expired at", "signalbox login");
  }

  @Test
  void aFailedLoginNamesItsCause() throws Exception {
    assertThatThrownBy(() -> deviceLogin("etl-user", "cancel"))
        .hasMessageContainingAll("SB-SSO-401", "was denied");
    assertThatThrownBy(() -> deviceLogin("guest-user", "accept"))
        .hasMessageContainingAll("SB-SSO-403", "sso:guest-user", "\"guests\"");

    var request = provider();
    request.getSettingsBuilder().setUsernameClaim("email");
    var _ = admin.setProvider(request.build());
    assertThatThrownBy(() -> deviceLogin("etl-user", "accept"))
        .hasMessageContaining("not verified your email");
    var _ = admin.setProvider(request.setClientSecret("wrong").build());
    assertThatThrownBy(() -> deviceLogin("etl-user", "accept"))
        .hasMessageContainingAll("SB-SSO-409", "its id, secret");
    request.getSettingsBuilder().clearCaCertificates();
    assertThatThrownBy(() -> admin.setProvider(request.build()).getRedirectUri())
        .hasMessageContainingAll("SB-SSO-503", "--issuer-ca-cert");
  }

  @Test
  void aBrowserLogsInWithACookieThatOtherSitesCannotUse() throws Exception {
    assertThat(first.cli(first.admin, "ui", "--no-open").out()).isEqualTo(PUBLIC_URL + "/ui/\n");
    Browser browser = browser();
    Browser.Page page = signIn(browser, LOGIN, "etl-user");
    assertThat(page.uri()).hasToString(PUBLIC_URL + "/v1/auth/whoami");
    assertThat(page.body()).contains("\"sso:etl-user\"", "\"runner\"");
    assertThat(browser.received)
        .filteredOn(header -> header.startsWith(SESSION))
        .singleElement()
        .asString()
        .endsWith("; Path=/; Max-Age=43200; Secure; HttpOnly; SameSite=Lax");
    assertThat(browser.cookies(page.uri())).containsOnlyKeys(SESSION);
    assertThat(browser.history.toString()).doesNotContain("sbt_");
    String token = browser.cookies(page.uri()).getOrDefault(SESSION, "");

    var embedded =
        HttpRequest.newBuilder()
            .headers(
                "Sec-Fetch-Site",
                "same-site",
                "Sec-Fetch-Mode",
                "navigate",
                "Sec-Fetch-Dest",
                "iframe");
    assertThat(browser.send(page.uri(), embedded).body()).contains("SB-HTTP-403");
    assertThat(logout(browser, "Origin", "https://other.test").body()).contains("SB-HTTP-403");
    assertThat(
            logout(
                    browser,
                    "Sec-Fetch-Site",
                    "same-site",
                    "Sec-Fetch-Mode",
                    "navigate",
                    "Sec-Fetch-Dest",
                    "document")
                .body())
        .contains("SB-HTTP-403");
    assertThat(logout(browser, "Accept", "*/*").body()).contains("needs the header Origin");
    assertThat(whoAmI(token).getState()).isEqualTo("active");

    assertThat(logout(browser, "Origin", ORIGIN, "Sec-Fetch-Site", "same-origin").status())
        .isEqualTo(200);
    assertThat(browser.cookies(page.uri())).isEmpty();
    assertThatThrownBy(() -> whoAmI(token)).hasMessageContaining("was revoked");
    assertThat(browser.open(page.uri().toString()).body()).contains("SB-HTTP-403");
  }

  private static Browser.Page logout(Browser browser, String... headers) throws Exception {
    return browser.send(
        URI.create(PUBLIC_URL + "/v1/auth:logout"),
        HttpRequest.newBuilder().headers(headers).POST(HttpRequest.BodyPublishers.noBody()));
  }

  @Test
  void aCallbackWorksOnceAndOnlyInItsOwnBrowser() throws Exception {
    Browser browser = browser();
    assertThat(browser.open(PUBLIC_URL + "/auth/login?next=//other.test").body())
        .contains("SB-SSO-400");
    Browser.Page form = browser.open(PUBLIC_URL + "/auth/login?next=/v1/runs%3Fnamespace%3Detl");
    Map<String, String> during = Map.copyOf(browser.cookies(URI.create(PUBLIC_URL)));
    Browser.Page page = browser.submit(form, "username=etl-user&password=password");
    assertThat(page.uri()).hasToString(PUBLIC_URL + "/v1/runs?namespace=etl");
    assertThat(page.status()).isEqualTo(200);

    String callback = browser.history.get(browser.history.size() - 2).toString();
    Browser other = browser();
    assertThat(other.open(callback).body()).contains("no login in progress");
    var _ = other.open(PUBLIC_URL + "/auth/login");
    assertThat(other.open(callback).body()).contains("not the login that this browser");
    other.cookies(page.uri()).putAll(during);
    assertThat(other.open(callback).body()).contains("invalid_grant");
    assertThat(other.cookies(page.uri())).doesNotContainKey(SESSION);
  }

  @Test
  void aViewerAnswersTheApprovalsThatNameTheUserOrAGroup() throws Exception {
    bind("viewer");
    String token = deviceLogin("etl-user", "accept");
    var user = new ApiUser(token, first.channel(token)).api();
    ApiUser owner = new ApiUser(first.admin, first.channel(first.admin));
    for (String by : List.of("user:etl-user", "group:etl", "user:other", "group:other")) {
      var job = Client.document("tasks: {a: {wait-for: {approval: Go, by: '" + by + "'}}}");
      String run = owner.run(job.toBuilder().setName("etl/release"));
      Await.until(run + " asks", () -> owner.get(run).getTasks(0).getApproval().getOpen());
      var answer = ApprovalAnswer.newBuilder().setRun(run).setTask("a").build();
      if (by.endsWith("other")) {
        assertThatThrownBy(() -> user.approve(answer)).hasMessageContaining("SB-AUTH-403");
      } else {
        assertThat(user.approve(answer).getTasks(0).getValuesMap())
            .containsEntry("by", "sso:etl-user");
      }
    }
  }
}
