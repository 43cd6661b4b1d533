package dev.signalbox.e2e.ui;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.AuditGrpc;
import dev.signalbox.api.v1.ListAuditRequest;
import dev.signalbox.api.v1.RevokeTokenRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.SecuredServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A browser's login with an API token, on a server with a public URL. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class BrowserLoginTest {
  private static final String ORIGIN = "https://jobs.test:8443";
  private static final String SESSION = "__Host-signalbox-session=";
  private static final String CLEARED =
      SESSION + "; Path=/; Max-Age=0; Secure; HttpOnly; SameSite=Lax";

  private SecuredServer server;
  private HttpClient client;

  @BeforeAll
  void start(@TempDir Path dir) throws Exception {
    server =
        SecuredServer.spawn(
            dir.resolve("a"),
            "--public-url",
            ORIGIN + "/signalbox/",
            "--trusted-proxies",
            "127.0.0.1");
    client = SecuredServer.httpClient(server.caFile);
  }

  @AfterAll
  void stop() throws Exception {
    try (SecuredServer _ = server;
        HttpClient _ = client) {
      assertThat(server.log()).doesNotContain("sbt_", " ERROR ");
    }
  }

  private HttpResponse<String> send(String method, String path, String... headers)
      throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create("https://" + server.node.httpAddress() + path))
            .headers(headers)
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> login(String token, String origin) throws Exception {
    return send("POST", "/v1/auth:login", "Authorization", "Bearer " + token, "Origin", origin);
  }

  private static List<String> cookies(HttpResponse<String> response) {
    return response.headers().allValues("Set-Cookie");
  }

  @Test
  void aTokenBecomesACookieAndSurvivesTheLogout() throws Exception {
    String token = server.token("etl-user", "viewer:etl");
    HttpResponse<String> login = login(token, ORIGIN);
    assertThat(login.body()).contains("\"etl-user\"").doesNotContain(token);
    assertThat(cookies(login))
        .containsExactly(
            SESSION + token + "; Path=/; Max-Age=43200; Secure; HttpOnly; SameSite=Lax");
    assertThat(send("GET", "/v1/auth/whoami", "Cookie", SESSION + token).body())
        .contains("\"etl-user\"");

    assertThat(
            cookies(send("POST", "/v1/auth:logout", "Cookie", SESSION + token, "Origin", ORIGIN)))
        .containsExactly(CLEARED);
    assertThat(server.http(token, "GET", "/v1/auth/whoami", "").body()).contains("\"active\"");

    var audit = AuditGrpc.newBlockingStub(server.channel(server.admin));
    var own = ListAuditRequest.newBuilder().setCaller("etl-user").build();
    Await.until("the login is recorded", () -> audit.list(own).toString().contains("Auth/Login"));
    assertThat(audit.list(own).toString()).doesNotContain("sbt_");
  }

  @Test
  void theCookieDoesNotOutliveItsToken() throws Exception {
    var request = SecuredServer.request("brief", "viewer:etl");
    request.getLifetimeBuilder().setSeconds(900);
    String token = server.auth(server.admin).createToken(request.build()).getToken();
    assertThat(cookies(login(token, ORIGIN)).getFirst()).containsPattern("Max-Age=[0-9]{3};");
  }

  @Test
  void aRejectedLoginSetsNoCookie() throws Exception {
    assertRejected(login(server.admin, "https://other.test"), "SB-HTTP-403");
    assertRejected(login(server.admin, "http://jobs.test:8443"), "only over HTTPS");
    assertRejected(login(server.joinToken("worker"), ORIGIN), "join token");
    assertRejected(send("POST", "/v1/auth:login", "Origin", ORIGIN), "SB-AUTH-401");
    assertRejected(
        send("POST", "/v1/auth:login", "Origin", ORIGIN, "Cookie", SESSION + server.admin),
        "SB-AUTH-400");
    // A mistyped token leaves the present session alone.
    assertRejected(
        send(
            "POST",
            "/v1/auth:login",
            "Origin",
            ORIGIN,
            "Cookie",
            SESSION + server.admin,
            "Authorization",
            "Bearer x"),
        "SB-AUTH-401");
  }

  private static void assertRejected(HttpResponse<String> response, String reason) {
    assertThat(response.body()).contains(reason);
    assertThat(cookies(response)).isEmpty();
  }

  @Test
  void aRevokedTokensCookieIsClearedAndPublicRoutesIgnoreIt() throws Exception {
    String token = server.token("former", "viewer:etl");
    var _ =
        server.auth(server.admin).revokeToken(RevokeTokenRequest.newBuilder().setId(token).build());
    HttpResponse<String> rejected = send("GET", "/v1/runs", "Cookie", SESSION + token);
    assertThat(rejected.statusCode()).isEqualTo(401);
    assertThat(cookies(rejected)).containsExactly(CLEARED);
    // Send more requests than the per-address login rate limit allows.
    for (int i = 0; i < 200; i++) {
      assertThat(send("GET", "/v1/auth/options", "Cookie", SESSION + token).body())
          .contains("\"secured\":true", "\"enforced\":true")
          .doesNotContain("\"sso\":true");
    }
  }

  @Test
  void failedLoginsAreRateLimited() throws Exception {
    String[] headers = {
      "Authorization", "Bearer x", "Origin", ORIGIN, "X-Forwarded-For", "192.0.2.7"
    };
    // Lower the rate limit on failed logins, because on a busy machine the default one refills
    // faster than the test can exhaust it.
    assertThat(
            server
                .cli(server.admin, "auth", "rate-limit", "set", "*", "--auth-failures", "2/h")
                .exitCode())
        .isZero();
    try {
      for (String code : List.of("SB-AUTH-401", "SB-AUTH-401", "SB-LOGIN-429")) {
        assertThat(send("POST", "/v1/auth:login", headers).body()).contains(code);
      }
      assertThat(login(server.admin, ORIGIN).statusCode()).isEqualTo(200);
    } finally {
      server.cli(server.admin, "auth", "rate-limit", "reset", "*");
    }
  }

  @Test
  void theCommandLineLinksToThePublicUrlWithoutAToken() throws Exception {
    Launcher.Result ui = server.cli(server.admin, "ui", "--no-open");
    assertThat(ui).isEqualTo(new Launcher.Result(0, ORIGIN + "/signalbox/ui/\n", ""));
  }
}
