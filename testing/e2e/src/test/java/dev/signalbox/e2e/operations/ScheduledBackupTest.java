package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.exceptionfactory.jagged.x25519.X25519KeyPairGenerator;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.BackupServiceGrpc;
import dev.signalbox.api.v1.BackupSettings;
import dev.signalbox.api.v1.GetBackupStatusRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.CliScript;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests scheduled backups, and the permissions of the "backup" role. */
@Tag("slow")
class ScheduledBackupTest {
  @TempDir Path temp;

  /** Writes an identity file, and returns its public key. */
  static String newKey(Path file) throws Exception {
    KeyPair key = new X25519KeyPairGenerator().generateKeyPair();
    Files.write(file, key.getPrivate().getEncoded());
    return key.getPublic().toString();
  }

  static String out(Launcher.Result result) {
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
    return result.out();
  }

  @Test
  void aFailingScheduleAlertsAndRecovers() throws Exception {
    List<String> alerts = new CopyOnWriteArrayList<>();
    HttpServer hook = receiver(alerts);
    Path directory = temp.resolve("backups");
    try (TestServer server =
        TestServer.embedded(
            temp.resolve("data"),
            "--alerts.ops.url=http://127.0.0.1:" + hook.getAddress().getPort(),
            "--alerts.ops.for=all",
            "--alerts.ops.every=1s")) {
      var api = server.stub(BackupServiceGrpc::newBlockingStub);
      assertBadSettingsAreRejected(api);
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds(
          "backup",
          "configure",
          "--to",
          directory.toString(),
          "--cron",
          "* * * * * *",
          "--keep",
          "1");
      Await.until("it alerts", () -> !alerts.isEmpty());
      assertThat(alerts.getFirst())
          .contains("cluster backup failed", "does not exist", "\"component\":\"backup\"")
          .doesNotContain("removed");
      assertThat(ClusterClient.metrics(server))
          .contains("signalbox_backup_failing 1", "signalbox_backup_age_seconds +Inf");

      Files.createDirectory(directory);
      var status = GetBackupStatusRequest.getDefaultInstance();
      Await.until("it recovers", () -> api.getStatus(status).getError().isEmpty());
      Path first = Path.of(api.getStatus(status).getLastLocation());
      assertThat(first).hasParentRaw(directory);
      Await.until("retention deletes it", () -> Files.notExists(first));
      Await.until(
          "it reports the recovery", () -> alerts.getLast().contains("\"event\":\"recovery\""));
      assertThat(ClusterClient.metrics(server))
          .contains("signalbox_backup_failing 0")
          .containsPattern("\nsignalbox_backup_age_seconds \\d");
    } finally {
      hook.stop(0);
    }
    assertThat(
            out(
                Launcher.run(
                    "restore", directory + "/", "--data-dir", temp.resolve("new").toString())))
        .contains("are paused");
  }

  static HttpServer receiver(List<String> alerts) throws IOException {
    HttpServer hook =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    hook.createContext(
        "/",
        exchange -> {
          alerts.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    hook.start();
    return hook;
  }

  private void assertBadSettingsAreRejected(BackupServiceGrpc.BackupServiceBlockingStub api) {
    BackupSettings good =
        BackupSettings.newBuilder().setLocation(temp.toString()).setCron("0 3 * * *").build();
    Map.of(
            "need a location",
            good.toBuilder().clearLocation(),
            "absolute directory",
            good.toBuilder().setLocation("here"),
            "s3.endpoint",
            good.toBuilder().setLocation("s3://signalbox/b"),
            "the schedule",
            good.toBuilder().setCron("61 * * * *"),
            "time zone",
            good.toBuilder().setTimezone("Mars"),
            "keep is",
            good.toBuilder().setKeep(-1),
            "age public key",
            good.toBuilder().addRecipients("x"))
        .forEach(
            (message, settings) ->
                assertThatThrownBy(() -> api.configure(settings.build()))
                    .hasMessageContaining(message));
  }

  @Test
  void theRoleBackupGetsOnlyWhatTheAdminCanDecrypt() throws Exception {
    Path identity = temp.resolve("identity");
    String file = temp.resolve("b").toString();
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("data"))) {
      PolicyRuns runs = new PolicyRuns(server.channel(server.admin));
      runs.run("etl", "a: {sql: create table t as from range(3)}");
      String token = server.token("cron", "backup:*");
      assertThat(server.cli(token, "backup", file).err()).contains("backup configure --encrypt-to");
      out(server.cli(server.admin, "backup", "configure", "--encrypt-to", newKey(identity)));
      assertThat(
              server.cli(token, "backup", file, "--encrypt-to", newKey(temp.resolve("own"))).err())
          .contains("-403");
      assertThat(server.cli(token, "backup", "s3://signalbox/b").err()).contains("-403");

      String verified =
          Shell.run(
                  "SIGNALBOX_TOKEN=$1 \"$0\" backup - --audit --server \"$2\" | tee \"$3\" | \"$0\" backup verify - --identity \"$4\"",
                  CliScript.path().toString(),
                  token,
                  server.node.address(),
                  file,
                  identity.toString())
              .orThrow();
      assertThat(verified)
          .contains(
              "audit entries",
              "the shared database: 1 table, 3 rows",
              "The backup can be restored");
      assertThat(Files.readString(Path.of(file), StandardCharsets.ISO_8859_1))
          .startsWith("age-encryption.org/v1");

      runs.run("etl", "a: {sql: delete from t}");
      out(
          server.cli(
              server.admin,
              "backup",
              "restore-database",
              file,
              "--shared",
              "--identity",
              identity.toString()));
      Run count = runs.run("etl", "a: {sql: 'select count(*) as \"values.n\" from t'}");
      assertThat(PolicyRuns.task(count, "a").getValuesMap()).containsEntry("n", "3");
    }
  }

  @Test
  void narrowRolesWorkWithSeveralAddressesAndLearnWhichRoleIsMissing() throws Exception {
    try (SecuredServer server = SecuredServer.embedded(temp.resolve("data"))) {
      Map<String, String> variables =
          Map.of(
              "SIGNALBOX_TOKEN",
              server.token("narrow", "backup:*", "metrics:*"),
              "SIGNALBOX_SERVER",
              server.node.address() + "," + TestServer.freeAddress());
      assertThat(out(Launcher.runWith(temp, variables, "backup", "status")))
          .contains("last backup");
      assertThat(Launcher.runWith(temp, variables, "run", "--", "true").err())
          .contains("needs the role runner");
    }
  }
}
