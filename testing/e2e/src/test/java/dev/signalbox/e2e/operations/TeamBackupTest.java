package dev.signalbox.e2e.operations;

import static dev.signalbox.e2e.operations.ScheduledBackupTest.out;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.signalbox.api.v1.ListResultsRequest;
import dev.signalbox.api.v1.OutputServiceGrpc;
import dev.signalbox.api.v1.Run;
import dev.signalbox.core.codec.Hashes;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.S3Server;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.SupervisorProcesses;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.server.platform.bucket.Bucket;
import dev.signalbox.server.platform.disk.Disk;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of two teams whose databases belong to their own OS users. */
@Tag("slow")
@Timeout(900)
class TeamBackupTest {
  private static final List<String> TEAMS = List.of("alpha", "beta");
  private static final String ARCHIVE = "--archive.url=s3://signalbox/archive";
  private static final String SOON = "--archive.after=1s";
  private static final int FIRST_UID = 61_020;
  private static final String LOAD =
      """
      table: {sql: 'create table ledger as select range as n, uuid() as id from range(100000); from ledger limit 50'}
      file: {script: 'head -c 6000000 /dev/urandom >out; od -N 50000 out', artifacts: out}
      """;

  @TempDir Path temp;
  private final Map<String, String> variables = new HashMap<>();

  /** Servers see the teams' accounts in a mount namespace of their own. */
  @BeforeEach
  void createAccounts() throws Exception {
    assumeThat(System.getProperty("user.name"))
        .as("changing the user takes root")
        .isEqualTo("root");
    Files.setAttribute(temp, "unix:mode", 0755);
    StringBuilder accounts = new StringBuilder(Files.readString(Path.of("/etc/passwd")));
    for (String team : TEAMS) {
      int uid = FIRST_UID + TEAMS.indexOf(team);
      Files.setAttribute(Files.createDirectory(temp.resolve(team)), "unix:uid", uid);
      accounts.append("%s:x:%d:%d::%s:/bin/sh\n".formatted(team, uid, uid, temp.resolve(team)));
    }
    Files.writeString(temp.resolve("passwd"), accounts);
    String script =
        "#!/bin/sh\nexec unshare -m sh -c 'mount --bind $0/passwd /etc/passwd && exec \"$@\"' %s %s \"$@\"\n"
            .formatted(temp, Launcher.path());
    Files.setAttribute(Files.writeString(temp.resolve("launcher"), script), "unix:mode", 0700);
  }

  private TestServer start(String name, String... options) throws Exception {
    TestServer server =
        TestServer.spawnRelease(temp.resolve("launcher"), temp.resolve(name), options);
    variables.put("SIGNALBOX_SERVER", server.address());
    return server;
  }

  private Launcher.Result cli(String... words) throws Exception {
    return Launcher.runWith(temp, variables, words);
  }

  /**
   * Gives each team a policy and a secret, and runs the LOAD job for it. Returns the run ids by
   * team.
   */
  private Map<String, String> load(SecuredServer server) throws Exception {
    variables.put("SIGNALBOX_TOKEN", server.admin);
    Map<String, String> runs = new TreeMap<>();
    for (String team : TEAMS) {
      server.setPolicy(PolicyRuns.policy(team, team).addDataSources("default"));
      String secret = "{\"name\": \"%s/pw\", \"value\": \"%s\"}".formatted(team, UUID.randomUUID());
      assertThat(server.http(server.admin, "POST", "/v1/secrets", secret).statusCode())
          .isEqualTo(200);
      runs.put(team, new PolicyRuns(server.channel(server.admin)).run(team, LOAD).getId());
    }
    return runs;
  }

  private static String ledger(PolicyRuns runs, String team) throws Exception {
    Run run =
        runs.run(
            team,
            "a: {sql: 'select concat(count(*), chr(32), sum(hash(n, id))) as \"values.v\" from ledger'}");
    assertThat(runs.result(run, "a")).startsWith("SUCCEEDED");
    return PolicyRuns.task(run, "a").getValuesOrThrow("v");
  }

  private static List<String> everything(
      SecuredServer cluster, TestServer server, Map<String, String> ids) throws Exception {
    PolicyRuns runs = new PolicyRuns(cluster.channel(server.address(), cluster.admin));
    List<String> all = new ArrayList<>();
    for (var team : ids.entrySet()) {
      all.add(ledger(runs, team.getKey()));
      all.add(
          runs.result(
              runs.run(team.getKey(), "a: {secrets: [pw], script: 'echo $PW | sha256sum'}"), "a"));
      all.add(runs.log(team.getValue(), "file"));
      String result =
          OutputServiceGrpc.newBlockingStub(runs.channel())
              .listResults(
                  ListResultsRequest.newBuilder().setRun(team.getValue()).setTask("table").build())
              .getResultsList()
              .getLast()
              .getId();
      for (String route :
          List.of(
              "rows:export?task=table&result=" + result, "artifacts:download?task=file&path=out")) {
        URI url =
            URI.create(
                "https://%s/v1/runs/%s/%s".formatted(server.httpAddress(), team.getValue(), route));
        try (HttpClient http = SecuredServer.httpClient(cluster.caFile)) {
          var response =
              http.send(
                  HttpRequest.newBuilder(url)
                      .header("Authorization", "Bearer " + cluster.admin)
                      .build(),
                  HttpResponse.BodyHandlers.ofByteArray());
          assertThat(response.statusCode()).as(route).isEqualTo(200);
          all.add(Hashes.sha256Hex(response.body()));
        }
      }
    }
    assertThat(all).doesNotHaveDuplicates();
    return all;
  }

  private Path database(String team) {
    return temp.resolve(team + "/.signalbox/databases/" + team + "/default.duckdb");
  }

  private boolean isArchived() throws Exception {
    return Shell.run("find \"$0\"/*/output \"$0\"/*/blobs -type f -size +100k", temp.toString())
        .output()
        .isEmpty();
  }

  private void backUpToTheBucket(SecuredServer server) throws Exception {
    String key = ScheduledBackupTest.newKey(temp.resolve("key"));
    assertThat(out(cli("backup", "s3://signalbox/once", "--encrypt-to", key)))
        .contains("encrypted", "alpha, beta", "Not included: the audit log");
    assertThat(cli("backup", "s3://signalbox/once").err()).contains("exists");
    PolicyRuns runs = new PolicyRuns(server.channel(server.admin));
    assertThat(runs.result(runs.run("beta", "a: {sql: drop table ledger}"), "a"))
        .startsWith("SUCCEEDED");
    out(
        cli(
            "backup",
            "restore-database",
            "s3://signalbox/once",
            "--of",
            "beta",
            "--identity",
            "key"));
    out(
        cli(
            "backup",
            "configure",
            "--to=s3://signalbox/all",
            "--keep=1",
            "--outputs",
            "--audit",
            "--encrypt-to=" + key));
    assertThat(
            server.http(server.token("cron", "backup:*"), "POST", "/v1/backups:start", "{}").body())
        .contains("-manual.backup.age")
        .doesNotContain("alpha");
    assertThat(out(cli("backup", "start"))).contains("alpha, beta").doesNotContain("Not included");
  }

  @Test
  @Tag("s3")
  void aClusterIsBackedUpToABucketWipedAndRestored() throws Exception {
    try (S3Server s3 = new S3Server(temp.resolve("s3"));
        SecuredServer cluster =
            SecuredServer.secureWithoutPolicy(start("one", s3.options(ARCHIVE, SOON)))) {
      variables.putAll(s3.environment());
      Map<String, String> ids;
      List<String> before;
      // The CLI calls this server, which must relay to the one with the databases.
      try (TestServer second =
          start(
              "two",
              s3.options(
                  ARCHIVE,
                  SOON,
                  "--join",
                  cluster.node.address(),
                  "--join-token",
                  cluster.joinToken("server")))) {
        ids = load(cluster);
        before = everything(cluster, second, ids);
        Await.until("the output has moved to the bucket", this::isArchived);
        backUpToTheBucket(cluster);
      }
      try (Bucket bucket = s3.bucket("s3://signalbox/all")) {
        assertThat(bucket.list("")).hasSize(1);
      }
      cluster.node.kill();
      for (String each : List.of("one", "two")) {
        SupervisorProcesses.kill(temp.resolve(each));
      }
      for (String each : List.of("one", "two", "alpha/.signalbox", "beta/.signalbox")) {
        Disk.deleteTree(temp.resolve(each));
      }
      // Recreate the data directory, because closing the cluster reads it.
      Files.createDirectory(temp.resolve("one"));
      assertThat(out(cli("restore", "s3://signalbox/all/", "--identity=key", "--data-dir=new")))
          .contains("alpha, beta", "revoked after that work again", "The CA is");
      s3.stop();
      try (TestServer restored = start("new")) {
        // A restored database is moved to its OS user's home only when a task first uses it. A
        // backup taken before that must still include it.
        assertThat(out(cli("backup", "again"))).contains("alpha, beta");
        assertThat(everything(cluster, restored, ids)).isEqualTo(before);
        assertCarriesOn(new PolicyRuns(cluster.channel(restored.address(), cluster.admin)));
      }
    }
  }

  private void assertCarriesOn(PolicyRuns runs) throws Exception {
    assertThat(Files.getAttribute(database("alpha"), "unix:uid")).isEqualTo(FIRST_UID);
    runs.run("alpha", "a: {sql: delete from ledger where n >= 12345}");
    assertThat(ledger(runs, "alpha")).startsWith("12345 ");
    assertThat(out(cli("audit", "export")))
        .contains("Policies/SetPolicy", "BackupService/RestoreDatabase", "Offline/Restore")
        .contains(
            "\"request.backup\":\"s3://signalbox/once\"", "\"request.source_namespace\":\"beta\"");
    assertThat(cli("backup", "start").err()).contains("backup resume");
  }

  @Test
  @Tag("root")
  void anUnreadableOrDamagedDatabaseIsNamedAndCanBeReplaced() throws Exception {
    try (SecuredServer server = SecuredServer.secureWithoutPolicy(start("one"))) {
      load(server);
      PolicyRuns runs = new PolicyRuns(server.channel(server.admin));
      String before = ledger(runs, "alpha");
      out(cli("backup", "b"));

      // Root could still read the file, so the failure shows that backups use the team's OS user.
      Files.setAttribute(database("alpha"), "unix:mode", 0);
      try (var file = new RandomAccessFile(database("beta").toFile(), "rw")) {
        file.seek(file.length() / 2);
        file.writeLong(42);
      }
      Launcher.Result partial = cli("backup", "b");
      assertThat(partial.err()).contains("SB-BACKUP-206", "namespace alpha", "permission denied");
      assertThat(partial.exitCode()).isEqualTo(1);
      Launcher.Result verified = cli("backup", "verify", "b.incomplete");
      assertThat(verified.err())
          .contains("namespace alpha", "namespace beta, which cannot be read");
      assertThat(verified.exitCode()).isEqualTo(1);
      assertThat(cli("backup", "restore-database", "b.incomplete", "--of", "alpha").err())
          .contains("It has beta");
      out(
          cli(
              "backup",
              "configure",
              "--to",
              Files.createDirectory(temp.resolve("stored")).toString()));
      assertThat(cli("backup", "start").err()).contains("SB-BACKUP-206");
      assertThat(out(cli("backup", "status"))).contains("the last backup lacks", "namespace alpha");
      assertThat(server.http(server.admin, "GET", "/metrics", "").body())
          .contains("\nsignalbox_backup_failing 1");

      assertThat(out(cli("backup", "restore-database", "b", "--of", "alpha")))
          .contains("1 table, 100000 rows", "replaced-");
      assertThat(ledger(runs, "alpha")).isEqualTo(before);
      out(cli("backup", "start"));
      assertThat(out(cli("backup", "status"))).containsPattern("problem +none");
    }
  }
}
