package dev.signalbox.e2e.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.FetchResponse;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.Scraped;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the deletion of old finished runs. */
@Tag("slow")
class RetentionTest {
  @TempDir Path temp;

  private static long outputs(TestServer server) throws IOException {
    return LiveFiles.list(server.dataDir().resolve("output")).size();
  }

  @Test
  void runsAndOutputExpireAndTheirTokensReportIt() throws Exception {
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "2s")) {
      Job live = server.api().run(Client.script("live", "echo here; sleep 600"));
      String token = "";
      for (int i = 0; i < 5; i++) {
        token = server.api().run(Client.script("old", "echo gone")).getToken();
        Client.fetchAll(server, token);
      }
      GetRequest status = GetRequest.newBuilder().setRun(token).build();
      Await.until(
          "the run is forgotten",
          () -> server.api().status(status).getCode() == JobStatus.Code.UNKNOWN);
      Await.until("only the live run has output", () -> outputs(server) == 1);

      FetchResponse fetched = server.api().fetch(FetchRequest.newBuilder().setToken(token).build());
      assertThat(fetched.getEnd()).isTrue();
      assertThat(fetched.getJobStatus().getMessage()).contains("retention has ended");
      assertThat(server.api().list(ListRequest.getDefaultInstance()).getRunsList())
          .extracting(run -> run.getId())
          .containsExactly(live.getId());
    }
  }

  @Test
  void aJobKeepsItsLatestRunWithAllThatARetryNeeds() throws Exception {
    Files.writeString(temp.resolve("small"), "small asset\n");
    Files.writeString(temp.resolve("archived.j2"), "archived asset\n");
    Path job =
        Files.writeString(
            temp.resolve("monthly.yaml"),
            """
    retention: {runs: 1}
    assets: {paths: [small, archived.j2]}
    tasks:
      a: {script: echo extracted | tee rows, artifacts: rows}
      b: {needs: a, script: test -e %s/fixed && cat rows small archived.j2}
    """
                .formatted(temp));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "3s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", job.toString());
      assertThat(cli.run("run", "monthly").exitCode()).isEqualTo(1);
      awaitExpiryOfANewRun(server);
      Files.createFile(temp.resolve("fixed"));
      assertThat(cli.succeeds("retry", "r1", "--failed"))
          .contains("extracted", "small asset", "archived asset");
      awaitExpiryOfANewRun(server);
      assertThat(cli.succeeds("logs", "r1")).contains("extracted");
      cli.succeeds("job", "delete", "monthly");
      Await.until(
          "no run is left",
          () -> server.api().list(ListRequest.getDefaultInstance()).getRunsCount() == 0);
      assertThat(outputs(server)).isZero();
    }
  }

  @Test
  void aRenamedJobKeepsTheRunsOfItsFormerName() throws Exception {
    String job = "{version: 2, retention: {runs: 2}, script: echo report%s}";
    Path old = Files.writeString(temp.resolve("old.yaml"), job.formatted(""));
    Path next = Files.writeString(temp.resolve("new.yaml"), job.formatted(", renamed-from: old"));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", old.toString());
      cli.succeeds("run", "old");
      cli.succeeds("run", "old");
      cli.succeeds("job", "apply", next.toString());
      cli.succeeds("run", "new");
      awaitExpiryOfANewRun(server);
      assertThat(runIds(server)).containsExactly("r3", "r2");
    }
  }

  private static List<String> runIds(TestServer server) {
    return server.api().list(ListRequest.getDefaultInstance()).getRunsList().stream()
        .map(run -> run.getId())
        .toList();
  }

  @Test
  void anUnresolvedFailureStaysWithWhatItsRetryNeeds() throws Exception {
    Path job =
        Files.writeString(
            temp.resolve("incr.yaml"),
            """
            version: 2
            tasks:
              extract:
                state: {last: 0}
                env: {L: "${state.last}"}
                script: echo $((L+1)) >rows; echo last=$(cat rows) >>$SIGNALBOX_VALUES
                artifacts: [rows]
              load:
                needs: extract
                script: test $(cat rows) != 1 -o -e DIR/fixed; cat rows >>DIR/loaded
              report: {needs: [extract, load], script: cat rows >>DIR/reported}
            """
                .replace("DIR", temp.toString()));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", job.toString());
      cli.fails("run", "incr");
      cli.succeeds("run", "incr");
      cli.succeeds("run", "incr");
      awaitExpiryOfANewRun(server);
      assertThat(runIds(server)).containsExactly("r3", "r1");
      assertThat(cli.succeeds("list", "--unresolved")).contains("r1");

      Files.createFile(temp.resolve("fixed"));
      cli.succeeds("retry", "r1", "--task", "load");
      awaitExpiryOfANewRun(server);
      cli.succeeds("retry", "r1", "--failed");

      assertThat(temp.resolve("loaded")).hasContent("2\n3\n1");
      assertThat(temp.resolve("reported")).hasContent("2\n3\n1");
      Await.until("no run is left", () -> runIds(server).isEmpty());
      Await.until("no output is left", () -> outputs(server) == 0);
    }
  }

  @Test
  void theLateRetryOfAFileWarnsOfALaterCorrection() throws Exception {
    Path inbox = Files.createDirectory(temp.resolve("inbox"));
    Files.writeString(inbox.resolve("a.csv"), "id,v\n1,old\n");
    Files.setLastModifiedTime(inbox.resolve("a.csv"), FileTime.fromMillis(1_700_000_000_000L));
    Files.writeString(inbox.resolve("b.csv"), "id,v\n1,new\n");
    Path job =
        Files.writeString(
            temp.resolve("merge.yaml"),
            """
            version: 2
            on: {files: "inbox:*.csv", every: 10s}
            concurrency: 1
            tasks:
              gate: {script: test $SIGNALBOX_PARAM_file_name != a.csv -o -e %s/fixed}
              load: {needs: gate, load: "${params.file}", into: {table: t, mode: merge, keys: id}}
            """
                .formatted(temp));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "3s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds(
          "connection", "set", "inbox", "--kind", "directory", "url=" + inbox, "settle=0s");
      cli.succeeds("job", "apply", job.toString());
      Await.until(
          "b.csv is loaded",
          () -> cli.succeeds("list", "--name", "merge", "--state", "succeeded").contains("merge"));
      awaitExpiryOfANewRun(server);
      Files.createFile(temp.resolve("fixed"));

      Launcher.Result retry = cli.run("retry", "--failed", "--unresolved", "--name", "merge");

      Await.until(
          "the retry has warned: " + retry,
          () -> cli.succeeds("list", "--warning", "run.older-data").contains("merge"));
    }
  }

  @Test
  void applyingADeletedJobWarnsOfTheTimesThatItRepeats() throws Exception {
    Path job =
        Files.writeString(
            temp.resolve("once.yaml"),
            "{version: 2, command: ['true'], schedule: {cron: '@yearly', start: 2020-01-01, end: 2020-02-01, catchup: all}}");
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      assertThat(cli.succeeds("job", "apply", job.toString())).doesNotContain("again");
      awaitExpiryOfANewRun(server);
      cli.succeeds("job", "delete", "once");
      assertThat(cli.run("job", "plan", job.toString()).out())
          .contains("once has already run", "2020-01-01T00:00:00Z", "--skip-missed");
    }
  }

  @Test
  void outputOfARunThatNeverReachedTheHistoryExpires() throws Exception {
    Path job = Files.writeString(temp.resolve("kept.yaml"), "retention: {runs: 1}\nscript: echo a");
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", job.toString());
      cli.succeeds("run", "kept");
      awaitExpiryOfANewRun(server);
      server.stop();
      Path kept = server.dataDir().resolve("output/0/1-0-1.frames");
      Path orphan =
          Files.copy(
              kept, kept.resolveSibling("900-0-1.frames"), StandardCopyOption.COPY_ATTRIBUTES);
      server.restart();
      Await.until("the orphan is deleted", () -> !Files.exists(orphan));
      assertThat(ClusterClient.of(server).succeeds("logs", "r1")).contains("a\n");
    }
  }

  private static void awaitExpiryOfANewRun(TestServer server) throws Exception {
    String token = server.api().run(Client.script("other", "true")).getToken();
    GetRequest status = GetRequest.newBuilder().setRun(token).build();
    Await.until(
        "the run expires", () -> server.api().status(status).getCode() == JobStatus.Code.UNKNOWN);
  }

  @Test
  void aFailureThatBlocksAConsumerCanBeDismissedAfterItsRunHasExpired() throws Exception {
    Path reported = temp.resolve("reported");
    Path load =
        Files.writeString(
            temp.resolve("load.yaml"),
            "{version: 2, params: {file: good}, produces: orders, command: [test, '${params.file}', '!=', bad]}");
    Path report =
        Files.writeString(
            temp.resolve("report.yaml"),
            "{version: 2, on: {all: orders}, command: [touch, '%s']}".formatted(reported));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", load.toString(), report.toString());
      cli.fails("run", "load", "-p", "file=bad");
      cli.succeeds("job", "delete", "load");
      Await.until("r1 has expired", () -> cli.run("status", "r1").err().contains("has expired"));
      cli.succeeds("job", "apply", load.toString());
      cli.succeeds("run", "load", "-p", "file=next");

      Launcher.Result plan = cli.run("repair", "orders", "--dry-run");
      assertThat(plan.out() + plan.err()).contains("signalbox dismiss r1").doesNotContain("retry");
      assertThat(reported).doesNotExist();
      cli.succeeds("dismiss", "r1");
      Await.until("the consumer has run", () -> Files.exists(reported));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"dismiss r1", "job delete mail"})
  void aFailureExpiresOnceItIsGivenUp(String command) throws Exception {
    Path job = Files.writeString(temp.resolve("mail.yaml"), "{version: 2, command: ['false']}");
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", job.toString());
      cli.fails("run", "mail");
      awaitExpiryOfANewRun(server);
      assertThat(runIds(server)).containsExactly("r1");
      assertThat(unresolvedFailures(server)).isEqualTo(1);

      cli.succeeds(command.split(" "));

      Await.until("it has expired", () -> runIds(server).isEmpty());
      Await.until("it is not counted", () -> unresolvedFailures(server) == 0);
    }
  }

  private static double unresolvedFailures(TestServer server) throws Exception {
    return Scraped.of(server).sum("signalbox_unresolved_failures");
  }

  @Test
  void filtersKnowOrWarnOfRunsThatHaveExpired() throws Exception {
    String job =
        "{version: 2, schedule: '0 0 1 1 *', tasks: {a: {produces: %s, command: [test, '${params.window_date}', '!=', '2021-01-01']}%s}}";
    Path load = Files.writeString(temp.resolve("load.yaml"), job.formatted("orders", ""));
    Path mail =
        Files.writeString(
            temp.resolve("mail.yaml"),
            job.formatted("news", ", b: {needs: a, command: ['false']}"));
    try (TestServer server = TestServer.embedded(temp.resolve("data"), "--retention", "1s")) {
      ClusterClient cli = ClusterClient.of(server);
      cli.succeeds("job", "apply", load.toString(), mail.toString());
      cli.succeeds("backfill", "load", "--from", "2021-01-01", "--to", "2022-01-01", "--go-on");
      Await.until(
          "b1 has ended",
          () -> cli.run("backfill", "status", "b1").out().contains("FAILED: 2 of 2 runs done"));
      cli.fails("run", "mail", "-p", "tick=2021-01-01T00:00:00Z");
      // A registered job keeps its failed runs.
      cli.succeeds("job", "delete", "load");
      cli.succeeds("dismiss", "r3");
      Await.until("all runs have expired", () -> cli.succeeds("list").equals("no runs\n"));
      cli.succeeds("job", "apply", load.toString());

      assertThat(cli.run("list", "--unresolved").err())
          .contains("such as r2; see: signalbox repair --dry-run load");
      assertThat(cli.run("list", "--unresolved", "--name", "mail").err()).isEmpty();
      assertThat(dryRun(cli, "load", "failed").out()).contains("deleted FAILED", "1 run of load");
      Launcher.Result missing = dryRun(cli, "load", "missing");
      assertThat(missing.out()).contains("2 runs of load").doesNotContain("2020-01-01");
      assertThat(missing.err()).isEmpty();
      Launcher.Result unknown = dryRun(cli, "mail", "missing");
      assertThat(unknown.out()).contains("3 runs of mail");
      assertThat(unknown.err()).contains("retention may have deleted the runs of 3 of these times");
    }
  }

  private static Launcher.Result dryRun(ClusterClient cli, String job, String only)
      throws Exception {
    return cli.run(
        "backfill", job, "--from", "2021-01-01", "--to", "2023-01-01", "--only", only, "--dry-run");
  }
}
