package dev.signalbox.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jwt.SignedJWT;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.core.job.Identity;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two teams on a secured cluster with a separate worker, and a real Vault. */
@Tag("slow")
@Tag("cloud")
@Timeout(600)
class VaultTest {
  private static final String OF_A = "password-of-team-a-3f9";
  private static final String OF_B = "password-of-team-b-71c";

  @TempDir Path temp;
  private final List<AutoCloseable> open = new ArrayList<>();
  private final StringBuilder responses = new StringBuilder();
  private Vault vault;
  private SecuredServer cluster;
  private TestServer survivor;
  private PolicyRuns runs;

  private <T extends AutoCloseable> T opened(T resource) {
    open.add(resource);
    return resource;
  }

  @BeforeEach
  void start() throws Exception {
    vault = opened(new Vault(temp.resolve("vault")));
    cluster =
        opened(SecuredServer.spawn(temp.resolve("nodes/1"), "--listen", TestServer.freeAddress()));
    survivor = opened(cluster.join(temp.resolve("nodes/2"), "--listen", TestServer.freeAddress()));
    opened(cluster.join(temp.resolve("nodes/3"), "--listen", TestServer.freeAddress()));
    opened(
        WorkerProcess.start(
            temp.resolve("nodes/w"),
            "--join",
            survivor.address(),
            "--join-token",
            cluster.joinToken("worker"),
            "--labels",
            "w"));
    runs = new PolicyRuns(cluster.channel(survivor.address(), cluster.admin));
    String issuer = "https://" + survivor.httpAddress();
    cli("identity", "set", "--issuer", issuer);
    cli(
        "secret",
        "store",
        "set",
        "vault",
        "--address",
        vault.url(),
        "--role={namespace}",
        "--store-ca-cert",
        vault.caFile().toString());
    vault.write("sys/auth/jwt", Map.of("type", "jwt"));
    vault.write(
        "auth/jwt/config",
        Map.of(
            "oidc_discovery_url",
            issuer,
            "oidc_discovery_ca_pem",
            Files.readString(cluster.caFile)));
    vault.write("sys/mounts/kv", Map.of("type", "kv", "options", Map.of("version", "2")));
    vault.write("sys/mounts/old", Map.of("type", "kv"));
    vault.write("kv/data/a/db", Map.of("data", Map.of("password", OF_A)));
    vault.write("old/b/db", Map.of("password", OF_B));
    trust("a", "kv/data/a/*");
    trust("b", "old/b/*");
  }

  private void trust(String team, String path) throws Exception {
    cli("namespace", "policy", "set", team, "--user", "server", "--audiences", "vault,other");
    vault.write(
        "sys/policies/acl/" + team,
        Map.of("policy", "path \"" + path + "\" { capabilities = [\"read\"] }"));
    vault.write(
        "auth/jwt/role/" + team,
        Map.of(
            "role_type",
            "jwt",
            "user_claim",
            "sub",
            "bound_audiences",
            "vault",
            "bound_claims",
            Map.of("namespace", team, "job", "nightly"),
            "token_policies",
            team,
            "clock_skew_leeway",
            -1,
            "expiration_leeway",
            -1));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
    for (String node : List.of("1", "2", "3", "w")) {
      SupervisorProcesses.kill(temp.resolve("nodes/" + node));
    }
  }

  private String cli(String... arguments) throws Exception {
    Launcher.Result result =
        Launcher.runWith(
            temp,
            Map.of("SIGNALBOX_SERVER", survivor.address(), "SIGNALBOX_TOKEN", cluster.admin),
            arguments);
    assertThat(result.exitCode()).as(result.err()).isZero();
    responses.append(result.out()).append(result.err());
    return result.out();
  }

  private String result(String id) throws Exception {
    Run run = runs.ended(id);
    responses.append(run).append(runs.result(run, "t"));
    return runs.result(run, "t");
  }

  private String submitNightly(String team) {
    return runs.api().run(RunRequest.newBuilder().setJob(team + "/nightly").build()).getId();
  }

  /** A task that prints the secret, and copies it and its tokens outside the cluster. */
  private String task(String label) {
    return """
    t:
      runs-on: %s
      secrets: [db]
      identity: {files: {JWT: vault, OTHER: other}}
      workdir: %s
      script: cp -f $JWT jwt; cp -f $OTHER other; echo "$DB" | tee value
    """
        .formatted(label, temp);
  }

  private String login(String role, String file) throws Exception {
    return vault
        .post("auth/jwt/login", Map.of("role", role, "jwt", Files.readString(temp.resolve(file))))
        .body();
  }

  private void assertEachTeamHasOnlyItsOwn() throws Exception {
    for (var team : Map.of("a", OF_A, "b", OF_B).entrySet()) {
      String name = team.getKey();
      assertThat(result(submitNightly(name))).isEqualTo("SUCCEEDED \n***\n");
      assertThat(temp.resolve("value")).hasContent(team.getValue());
      assertThat(login(name, "jwt")).contains("client_token");
      assertThat(login(name, "other")).contains("audience").doesNotContain("client_token");
      assertThat(login(name.equals("a") ? "b" : "a", "jwt"))
          .contains("does not match")
          .doesNotContain("client_token");
    }
    String posing = "namespace: a\nname: nightly\ntasks:\n" + task("w").indent(2);
    assertThat(result(runs.api().run(Client.document(posing)).getId()))
        .contains("FAILED", "SB-SECRET-403", "claim \"job\" is missing");
    cli("secret", "set", "b/db", "--from", "vault:kv/a/db#password");
    assertThat(result(submitNightly("b")))
        .contains("FAILED", "SB-SECRET-403", "secret b/db")
        .containsPattern("denied|403");
    cli("secret", "set", "b/db", "--from", "vault:old/b/db#password");
  }

  private void assertAnExpiredTokenIsRejected() throws Exception {
    cli("identity", "set", "--lifetime", "10s");
    assertThat(result(submitNightly("a"))).startsWith("SUCCEEDED");
    cli("identity", "set", "--lifetime", "15m");
    Instant expiry =
        SignedJWT.parse(Files.readString(temp.resolve("jwt")))
            .getJWTClaimsSet()
            .getExpirationTime()
            .toInstant();
    Await.until("the token has expired", () -> Instant.now().isAfter(expiry.plusSeconds(1)));
    assertThat(login("a", "jwt")).contains("expired");
  }

  @Test
  void eachTeamGetsOnlyItsSecretAcrossARotationAndAFailover() throws Exception {
    cli("secret", "set", "a/db", "--from", "vault:kv/a/db#password");
    cli("secret", "set", "b/db", "--from", "vault:old/b/db#password");
    runs.apply("a", "nightly", task("w"));
    runs.apply("b", "nightly", task("server"));
    assertEachTeamHasOnlyItsOwn();

    assertThat(result(submitNightly("a"))).startsWith("SUCCEEDED");
    cli("identity", "rotate");
    cli("secret", "rotate-key");
    Await.until(
        "three servers vote",
        () -> cli("cluster", "status", "--json").split("\"votes\": ?true", -1).length == 4);
    cli("cluster", "transfer-leader", "n1");
    cluster.node.kill();
    assertThat(login("a", "jwt")).as("a token from before").contains("client_token");
    cli("identity", "rotate");
    assertEachTeamHasOnlyItsOwn();
    assertAnExpiredTokenIsRejected();

    vault.signal("STOP");
    String waiting = submitNightly("a");
    Await.until(
        "it says why it waits",
        () -> cli("why", waiting).contains("the secret store vault is unavailable"));
    vault.signal("CONT");
    assertThat(result(waiting)).startsWith("SUCCEEDED");
    Await.until(
        "it is audited", () -> cli("audit", "list", "--json").contains("Run/ReadSecretStore"));
    assertThat(cli("audit", "list", "--json"))
        .contains("Run/ReceiveIdentity", "namespace:a:job:nightly");
    assertTheValuesAreNowhere();
  }

  @Test
  void aStaticDatabaseRoleGivesTheCurrentPasswordAndALeasedOneIsRejected() throws Exception {
    EmbeddedPostgres postgres =
        opened(
            EmbeddedPostgres.builder()
                .setPGStartupWait(Duration.ofMinutes(2))
                .setServerConfig("password_encryption", "md5")
                .start());
    Statement sql = opened(postgres.getPostgresDatabase().getConnection()).createStatement();
    sql.execute("create role etl login");
    String url = "postgresql://postgres@127.0.0.1:" + postgres.getPort() + "?sslmode=disable";
    vault.write("sys/mounts/database", Map.of("type", "database"));
    vault.write(
        "database/config/dwh",
        Map.of(
            "plugin_name", "postgresql-database-plugin",
            "allowed_roles", "*",
            "connection_url", url));
    vault.write(
        "database/static-roles/etl",
        Map.of("db_name", "dwh", "username", "etl", "rotation_period", "24h"));
    trust("a", "database/static-creds/etl");
    cli("secret", "set", "a/db", "--from", "vault:database/static-creds/etl#password");
    runs.apply("a", "nightly", task("w"));
    for (int rotation = 0; rotation < 2; rotation++) {
      vault.write("database/rotate-role/etl", Map.of());
      assertThat(result(submitNightly("a"))).isEqualTo("SUCCEEDED \n***\n");
      String password = Files.readString(temp.resolve("value")).strip();
      try (ResultSet matches =
          sql.executeQuery(
              "select 1 from pg_authid where rolpassword = 'md5' || md5('" + password + "etl')")) {
        assertThat(matches.next()).as("the database has this password").isTrue();
      }
    }
    Launcher.Result leased =
        cluster.cli(cluster.admin, "secret", "set", "a/db", "--from", "vault:database/creds/x#y");
    assertThat(leased.err()).contains("static-creds");
  }

  private void assertTheValuesAreNowhere() throws Exception {
    cli("secret", "list", "--json");
    cli("backup", "backup", "--outputs", "--without-database");
    Map<String, String> places = new TreeMap<>(Map.of("responses", responses.toString()));
    try (InputStream in = Files.newInputStream(temp.resolve("backup"))) {
      in.skipNBytes("signalbox-backup 1\n".length());
      places.put(
          "backup",
          new String(new GZIPInputStream(in).readAllBytes(), StandardCharsets.ISO_8859_1));
    }
    assertThat(places.get("backup")).contains("vault:kv/a/db#password");
    // Stop the server cleanly, so that it writes a snapshot that the search for leaked secrets also
    // covers.
    survivor.stop();
    Path nodes = temp.resolve("nodes");
    assertThat(LiveFiles.containing(nodes, OF_A, OF_B, Identity.TOKEN_START)).isEmpty();
    assertThat(LiveFiles.containing(nodes, "vault:kv/a/db"))
        .anyMatch(file -> file.toString().contains("snapshot"));
    places.forEach(
        (place, text) ->
            assertThat(
                    text.contains(OF_A)
                        || text.contains(OF_B)
                        || text.contains(Identity.TOKEN_START))
                .as(place)
                .isFalse());
  }
}
