package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shared;
import dev.signalbox.e2e.support.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Datasets and lineage, through the command line. */
@Tag("slow")
class DatasetCommandsTest {
  @RegisterExtension static final Shared<TestServer> SHARED = Shared.server();
  private static final String JOBS =
      """
      name: load
      schedule: {cron: 0 3 * * *, end: 2021-01-01}
      tasks: {get: {script: test ! -e broken, produces: orders}}
      ---
      name: revenue
      on: {all: [orders, rates]}
      tasks: {sum: {script: echo revenue >>ran, reads: revenue, produces: revenue}}
      ---
      name: bill
      schedule: {cron: 0 6 * * *, end: 2021-01-01}
      after: {datasets: [revenue]}
      tasks: {send: {script: echo bill >>ran, reads: orders}}
      """;
  @TempDir Path temp;
  private String namespace = "";

  private String cli(String line) throws Exception {
    String out =
        new ClusterClient(SHARED.get().address(), temp)
            .succeeds((line + " -n " + namespace).split(" ", -1));

    return out.replace(namespace + "/", "").replaceAll(" +", " ");
  }

  /** The output of a command that may fail. */
  private String attempt(String line) throws Exception {
    var result =
        new ClusterClient(SHARED.get().address(), temp)
            .run((line + " -n " + namespace).split(" ", -1));
    return result.out() + result.err();
  }

  private String apply(String to) throws Exception {
    namespace = to;
    Files.writeString(temp.resolve("jobs.yaml"), JOBS);
    return cli("job apply jobs.yaml");
  }

  private List<Run> runs(String job) throws Exception {
    return SHARED
        .get()
        .api()
        .list(ListRequest.newBuilder().setName(namespace + "/" + job).build())
        .getRunsList();
  }

  private void await(String job, String state) throws Exception {
    Await.until(
        job + " has " + state,
        () -> runs(job).stream().anyMatch(run -> run.getState().equals(state)));
  }

  @Test
  void updatesStartAJobAndAFailureBlocksIt() throws Exception {
    assertThat(apply("data-a")).contains("dataset rates has no known producer");
    String update = "dataset update rates -f rows=12 --request-id export";
    assertThat(cli(update)).contains("trigger of revenue");
    assertThat(cli(update)).contains("already updated");
    assertThat(cli("why revenue"))
        .contains("has no runs", "orders", "load")
        .doesNotContain("rates");

    Files.createFile(temp.resolve("broken"));
    cli("submit load");
    await("load", "FAILED");
    assertThat(cli("status load"))
        .contains("not updated orders (may be half written)\nblocks revenue, bill\n");
    assertThat(cli("lineage revenue"))
        .containsSubsequence(
            "UPSTREAM", "└─ job load produces FAILED", "DOWNSTREAM", "job bill after no runs")
        .contains("updates pending");
    assertThat(cli("lineage load --downstream --depth 1 --json"))
        .contains("orders", "\"truncated\": true")
        .doesNotContain("revenue");

    Files.delete(temp.resolve("broken"));
    cli("retry load");
    await("revenue", "SUCCEEDED");
    assertThat(cli("status revenue"))
        .contains(
            "started by update 1 of rates",
            "rows=12",
            "update 1 of orders for 2020-12-30T03",
            "from load r");
    assertThat(cli("why " + runs("load").getLast().getId())).doesNotContain("blocks");
    assertThat(cli("list --cause dataset")).contains("revenue").doesNotContain("load");

    cli("dataset update rates --window 2999-01-31");
    assertThat(cli("dataset get rates"))
        .containsSubsequence("consumers revenue", " 2999-01-31 ", "rows=12");
    cli("dataset discard revenue");
    assertThat(cli("why revenue")).doesNotContain("2999-");
    cli("dataset delete rates");
    assertThat(cli("dataset list")).contains("orders UPDATED", "rates EMPTY");

    Files.writeString(temp.resolve("jobs.yaml"), JOBS.replace(", produces: orders", ""));
    assertThat(cli("job plan jobs.yaml")).contains("removes the last producer of dataset orders");
    assertThat(cli("job delete load")).contains("removes the last producer of dataset orders");
  }

  @Test
  void aBackfillFollowsDatasetsOnlyWithDownstream() throws Exception {
    apply("data-b");
    cli("dataset update rates --window 2020-01-31");
    cli("dataset discard revenue");
    String backfill = "backfill load --from 2020-02-01 --to 2020-02-01";
    assertThat(cli(backfill)).contains("do not start revenue; that needs --downstream");
    await("load", "SUCCEEDED");
    assertThat(runs("revenue")).isEmpty();

    assertThat(cli(backfill + " --downstream")).contains("also start revenue", "runs bill for 1 ");
    await("bill", "SUCCEEDED");
    assertThat(temp.resolve("ran")).hasContent("revenue\nbill\n");
    assertThat(runs("revenue").getFirst().getParamsMap())
        .containsEntry("window_date", "2020-01-31");
  }

  @Test
  void whyExplainsAWaitingBackfillAndAnOverlapStartsNoOther() throws Exception {
    apply("data-c");
    String range = " --from 2020-02-01 --to 2020-02-01";
    cli("backfill bill" + range);
    assertThat(cli("why bill")).containsPattern("its backfill b\\d+ waits for dataset revenue");
    assertThat(attempt("backfill load --downstream" + range)).contains("SB-BACKFILL-409");
    assertThat(cli("backfill list")).doesNotContain("load");
  }

  @Test
  void aCheckOfAMissingColumnFailsAlsoIfItsNameIsAKeyword() throws Exception {
    namespace = "data-keyword";
    Files.writeString(
        temp.resolve("users.yaml"),
        "sql: CREATE OR REPLACE TABLE users AS SELECT 1 AS id\nchecks: {users: [{not-null: [id, user]}]}");
    assertThat(attempt("run users.yaml")).contains("SB-SQL-422", "user");
  }

  @Test
  void aFailedCheckBlocksAConsumerUntilItIsReleased() throws Exception {
    namespace = "data-checks";
    Files.writeString(
        temp.resolve("jobs.yaml"),
        """
        name: load
        schedule: {cron: 0 3 * * *, end: 2021-01-01}
        window: 1d
        params: {second: 2}
        sql: CREATE OR REPLACE TABLE checked AS FROM (VALUES (1, 'a'), (getvariable('second')::INT, NULL)) t(id, shop)
        descriptions: {checked: One row for each order.}
        checks:
          checked:
            - unique: id
            - rows: {min: 2, max: 2}
            - {not-null: shop, severity: warning}
            - {name: small ids, sql: "FROM checked WHERE id > 5; -- none"}
        ---
        name: report
        on: {all: [checked, rates]}
        script: echo "$SIGNALBOX_PARAM_window_start"
        """);
    cli("job apply jobs.yaml");
    cli("run load -p tick=2020-02-02");
    cli("submit load -p tick=2020-02-04 -p second=1");
    await("load", "FAILED");
    assertThat(cli("dataset get checked"))
        .contains(
            "One row for each order.",
            "state FAILING",
            "columns id INTEGER, shop VARCHAR",
            "rows 2")
        .contains("FAILED unique id: 1 repeated value", "WARNING not-null shop", "PASSED small ids")
        .contains("gaps 2020-02-03 failed, 2020-02-02 missing");
    cli("dataset update rates --window 2020-02-03");
    assertThat(cli("why report"))
        .contains("has failed to complete", "signalbox job release report");
    assertThat(cli("job release report")).contains("no longer waits for dataset checked");
    await("report", "SUCCEEDED");
    assertThat(cli("status report")).contains("started without waiting for dataset checked");

    assertThat(cli("run report -p tick=2020-02-02")).contains("2020-02-01T00:00:00Z");
    assertThat(cli("backfill report --from 2020-02-02 --to 2020-02-04 --dry-run"))
        .contains("3 runs of report", "3 of its times will wait");
  }

  @Test
  void thePollingExampleStartsOneRunForEachRowAndHidesEmptyPolls() throws Exception {
    namespace = "data-polls";
    for (String file : List.of("poll.yaml", "ship.yaml")) {
      String text = Files.readString(Launcher.root().resolve("examples/polling").resolve(file));
      Files.writeString(temp.resolve(file), text.replace("5s", "1s"));
    }
    cli("job apply poll.yaml ship.yaml");
    Await.until(
        "a poll has found nothing", () -> cli("list --cause empty_poll").contains("poll-orders"));
    Files.writeString(
        temp.resolve("add.sql"),
        "INSERT INTO poll_orders VALUES (1, 'north, \"old\"'), (2, 'south')");
    cli("run add.sql");
    Await.until("both orders have run", () -> runs("ship-order").size() == 2);
    cli("job pause poll-orders");
    assertThat(runs("ship-order"))
        .extracting(run -> run.getParamsMap().get("shop"))
        .containsExactly("south", "north, \"old\"");
    assertThat(runs("poll-orders"))
        .filteredOn(run -> run.getState().equals("SUCCEEDED"))
        .hasSize(1);
  }

  @Test
  void aRepairRunsWhatIsOutdatedOrHasFailedOnce() throws Exception {
    namespace = "data-repair";
    Files.writeString(
        temp.resolve("jobs.yaml"),
        """
        name: load
        schedule: {cron: 0 3 * * *, start: 2020-01-02, end: 2020-01-04}
        window: 1d
        env: {DAY: "${params.window_date}"}
        script: cp source-$DAY orders-$DAY
        produces: orders
        ---
        name: report
        on: {all: [orders]}
        env: {DAY: "${params.window_date}"}
        script: cp orders-$DAY report-$DAY
        """);
    cli("job apply jobs.yaml");
    Files.writeString(temp.resolve("source-2020-01-01"), "wrong");
    cli("run load -p window_date=2020-01-01");
    await("report", "SUCCEEDED");
    Files.writeString(temp.resolve("source-2020-01-01"), "corrected");
    cli("backfill load --from 2020-01-02 --to 2020-01-03");
    await("load", "FAILED");
    Files.writeString(temp.resolve("source-2020-01-02"), "late");

    assertThat(cli("repair orders --to 2020-01-02"))
        .containsSubsequence(
            "load 2020-01-02 failed",
            "report 2020-01-01 outdated",
            "report 2020-01-02 downstream",
            "nothing has started");
    assertThat(cli("repair orders --to 2020-01-02 --except report"))
        .contains("load 2020-01-02 failed", "report is left out, and still needs 2 runs")
        .doesNotContain("outdated");
    assertThat(attempt("repair orders --except reprot")).contains("SB-JOB-410");
    assertThat(attempt("repair orders --key acme")).contains("there is no key \"acme\"");
    cli("repair orders --to 2020-01-02 --confirm");
    Await.until(
        "both reports have run",
        () ->
            runs("report").stream().filter(run -> run.getState().equals("SUCCEEDED")).count() == 3);

    assertThat(temp.resolve("report-2020-01-01")).hasContent("corrected");
    assertThat(temp.resolve("report-2020-01-02")).hasContent("late");
    assertThat(cli("repair orders --to 2020-01-02")).contains("nothing to repair");
  }

  @Test
  void aDatasetWithoutWindowsNamesItsProblem() throws Exception {
    namespace = "data-plain";
    Files.writeString(
        temp.resolve("sum.yaml"),
        "after: {datasets: sales}\nschedule: {cron: 0 6 * * *, end: 2021-01-01}\ncommand: ['true']\nproduces: sale");
    assertThat(cli("job apply sum.yaml")).contains("no known producer").doesNotContain("you mean");
    Files.writeString(temp.resolve("sum.yaml"), "command: ['true']\nreads: sales\nproduces: sale");
    cli("job apply sum.yaml");
    cli("run sum");
    cli("dataset update sales");
    assertThat(cli("dataset get sale")).contains("problem OUTDATED");
  }

  @Test
  void aRunForOtherUpdatesRepairsNoFailure() throws Exception {
    namespace = "data-files";
    Files.writeString(
        temp.resolve("ingest.yaml"),
        "on: {any: files}\ncommand: [test, '${run.updates.0.fields.name:-good}', '=', good]");
    cli("job apply ingest.yaml");
    cli("dataset update files -f name=bad");
    await("ingest", "FAILED");
    cli("dataset update files -f name=good");
    await("ingest", "SUCCEEDED");
    cli("run ingest");
    assertThat(runs("ingest").getLast().getUnresolved()).isTrue();
  }
}
