package dev.signalbox.e2e.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests the CLI for retrying runs, renaming jobs and setting a task's outcome by hand. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecoveryCommandsTest {
  private Path temp;
  private TestServer server;

  @BeforeAll
  void start(@TempDir Path temp) throws Exception {
    this.temp = temp;
    server = TestServer.embedded(temp.resolve("data"));
  }

  @AfterAll
  void stop() throws IOException {
    server.close();
    server.killSupervisor();
  }

  private Launcher.Result cli(String line) throws Exception {
    return Launcher.runWith(
        temp, Map.of("SIGNALBOX_SERVER", server.address()), line.split(" ", -1));
  }

  private String ok(String line) throws Exception {
    Launcher.Result result = cli(line);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  private void write(String job, String text) throws IOException {
    Files.writeString(temp.resolve(job + ".yaml"), text);
  }

  private Run get(String run) {
    return server.api().get(GetRequest.newBuilder().setRun(run).build());
  }

  private void awaitState(String run, String state) throws Exception {
    Await.until(run + " is " + state, () -> get(run).getState().equals(state));
  }

  private String read(String file) throws IOException {
    return Files.readString(temp.resolve(file));
  }

  @Test
  void onlyUnresolvedFailuresAreRetried() throws Exception {
    write("shops", "{version: 2, params: {shop: a}, script: 'test -e %s/open'}".formatted(temp));
    ok("job apply shops.yaml");
    Map<String, String> runs = new TreeMap<>();
    for (String shop : List.of("dismissed", "repaired", "left")) {
      assertThat(cli("run shops -p shop=" + shop).exitCode()).isOne();
      runs.put(shop, get("shops").getId());
    }
    Files.createFile(temp.resolve("open"));
    ok("dismiss " + runs.get("dismissed"));
    ok("run shops -p shop=repaired");

    assertThat(ok("retry --failed --unresolved --name shops"))
        .hasLineCount(1)
        .contains(" retries " + runs.get("left") + " ");
    awaitState("shops", "SUCCEEDED");
    assertThat(ok("list --unresolved --name shops")).isEqualTo("no runs\n");
  }

  @Test
  void aRenamedJobIsRepairedFromItsOldRun() throws Exception {
    String job =
        """
        name: %s
        params: {customer: acme}
        tasks:
          %s:
            state: {last: "0"}
            state-key: ${params.customer}
            env: {LAST: "${state.last}"}
            script: seq $((LAST + 1)) 3 >batch; echo last=3 >>"$SIGNALBOX_VALUES"
            %s
          load: {needs: %2$s, script: 'test -e fixed && cat batch >>table'}
        """;
    write("orders", job.formatted("orders", "extract", ""));
    ok("job apply orders.yaml");
    assertThat(cli("run orders").exitCode()).isOne();
    String failed = get("orders").getId();
    write("orders", job.formatted("orders", "fetch", ""));
    assertThat(ok("job plan orders.yaml")).contains("renamed-from: extract");
    write("orders", job.formatted("sales", "extract", ""));
    assertThat(ok("job plan orders.yaml")).contains("task state", "renamed-from: orders");

    write("orders", job.formatted("sales\nrenamed-from: orders", "fetch", "renamed-from: extract"));
    assertThat(ok("job apply orders.yaml")).contains("renamed from orders");
    assertThat(ok("state list sales")).containsPattern("fetch@acme .* last +3");
    assertThat(ok("state set sales fetch@bolt last=1")).contains("fetch@bolt");
    assertThat(ok("list --name sales --unresolved")).contains(failed);
    assertThat(cli("retry " + failed).err()).contains("--latest");
    Files.createFile(temp.resolve("fixed"));
    ok("retry " + failed + " --latest");
    assertThat(read("table")).isEqualTo("1\n2\n3\n");
    assertThat(ok("status sales")).contains("fetch read state.last=0");
    assertThat(get(failed).getRepairedBy()).isEqualTo(get("sales").getId());

    assertThat(ok("job rollback sales")).contains("renamed from sales");
    assertThat(ok("state list orders")).containsPattern("extract@acme .* last +3");
  }

  @Test
  void concurrencyKeysThatShareTheStateOfANestedJobGetAWarning() throws Exception {
    write("inner", "state: {n: 0}\nscript: exit");
    write("outer", "concurrency: ${params.customer}\ntasks: {sync: {job: inner}}");
    assertThat(ok("job apply inner.yaml outer.yaml")).contains("share the state of task inner");
  }

  @Test
  void aFailedTeardownIsUnresolvedUntilItIsReleased() throws Exception {
    write(
        "train",
        """
        tasks:
          create: {script: 'touch "cluster-$$"; echo "id=cluster-$$" >>"$SIGNALBOX_VALUES"'}
          train: {needs: create, script: test -e online}
          drop: {tears-down: create, needs: train, env: {ID: "${tasks.create.id}"}, script: 'test -e online && rm "$ID"'}
        """);
    assertThat(cli("run train.yaml").exitCode()).isOne();
    Run failed = get("train");
    Files.createFile(temp.resolve("online"));
    String release = "retry " + failed.getId() + " --task drop";
    assertThat(cli("retry train --failed").err()).contains("warning: ", release);
    assertThat(ok("status " + failed.getId())).contains(release);
    assertThat(ok("list --unresolved --name train")).contains("resources not released");
    ok(release);
    assertThat(temp.resolve(failed.getTasks(0).getValuesOrThrow("id"))).doesNotExist();
    assertThat(get(failed.getId()).getRepairedBy()).isNotEmpty();
  }

  @Test
  void aRetryDoesNotReadTheStagingTableOfALaterRun() throws Exception {
    write(
        "staged",
        """
        version: 2
        params: {n: {type: integer}}
        tasks:
          stage: {sql: "SELECT ${params.n} AS n", into: {table: stage, mode: replace}}
          gate: {needs: stage, command: [test, -e, "%s/open-${params.n}"]}
          total: {needs: gate, sql: 'SELECT sum(n) AS "values.n" FROM stage'}
        """
            .formatted(temp));
    ok("job apply staged.yaml");
    assertThat(cli("run staged -p n=1").exitCode()).isOne();
    String failed = get("staged").getId();
    assertThat(cli("retry " + failed + " --failed").err()).contains("--task stage --downstream");
    Files.createFile(temp.resolve("open-1"));
    Files.createFile(temp.resolve("open-2"));
    ok("run staged -p n=2");

    assertThat(cli("retry " + failed + " --failed").err())
        .contains(get("staged").getId() + " has replaced the rows that task stage wrote");
    ok("retry " + failed + " --task stage --downstream");
    assertThat(get("staged").getTasks(2).getValuesMap()).containsEntry("n", "1");

    assertThat(cli("run staged -p n=3").exitCode()).isOne();
    String third = get("staged").getId();
    Files.createFile(temp.resolve("open-3"));
    ok("run staged -p n=3");
    assertThat(cli("retry " + third).err()).contains("has already repaired " + third);
  }

  @Test
  void aRetryWarnsBeforeItRepeatsARepairedSeparateRun() throws Exception {
    write("callee", "{version: 2, name: callee, command: [test, -e, %s/up]}".formatted(temp));
    write("caller", "{version: 2, name: caller, tasks: {call: {job: callee, separate: true}}}");
    ok("job apply callee.yaml caller.yaml");
    assertThat(cli("run caller").exitCode()).isOne();
    String retry = "retry " + get("caller").getId() + " --failed";
    assertThat(ok(retry + " --dry-run")).doesNotContain("--done");
    Files.createFile(temp.resolve("up"));
    ok("retry callee --failed");
    String repair = get("callee").getId();

    Launcher.Result plan = cli(retry + " --dry-run");
    assertThat(plan.out() + plan.err()).contains(repair + " has already repaired", "--done call");
    assertThat(cli(retry + " --done call").err()).doesNotContain("has already repaired");
    assertThat(get("callee").getId()).isEqualTo(repair);
  }

  @Test
  void anAnswerByJobNameWarnsOfTheOtherRuns() throws Exception {
    write("pay", "tasks: {review: {wait-for: {approval: Pay}}}");
    ok("submit pay.yaml");
    String first = get("pay").getId();
    ok("submit pay.yaml");
    Await.until("it opens", () -> get("pay").getTasks(0).getApproval().getOpen());
    assertThat(cli("approve pay review").err()).contains("to answer " + first);
    assertThat(cli("approve pay review").err()).contains("had this answer already");
    assertThat(cli("approve " + first + " review").err()).isEmpty();
  }

  @Test
  void anEditedTaskRunsWithTheInputsOfAnEarlierRun() throws Exception {
    String job =
        """
        params: {day: {type: text}}
        tasks:
          fetch: {script: 'echo rows=7 >>"$SIGNALBOX_VALUES"; echo data >rows.csv; echo >>fetched', artifacts: rows.csv}
          report: {needs: fetch, env: {IN: "${params.day} ${tasks.fetch.rows}"}, script: '%s'}
        """;
    write("edited", job.formatted("exit 1"));
    assertThat(cli("run edited.yaml -p day=monday").exitCode()).isOne();
    String failed = get("edited").getId();
    write("edited", job.formatted("echo $IN $(cat rows.csv) >report"));
    ok("run edited.yaml --task report --from " + failed);
    assertThat(read("report")).isEqualTo("monday 7 data\n");
    assertThat(read("fetched")).isEqualTo("\n");
    assertThat(get(failed).getUnresolved()).isTrue();
    ok("job apply edited.yaml");
    assertThat(cli("run edited --task report --from " + failed).err())
        .contains("not a run of the registered job");
  }

  @Test
  void aMarkWarnsWhenLaterTasksOvertakeARunningOne() throws Exception {
    write(
        "marked",
        "tasks: {load: {wait-for: {delay: 1h}}, check: {needs: load, script: exit}, publish: {needs: check, script: exit}}");
    ok("submit marked.yaml");
    awaitState("marked", "RUNNING");
    assertThat(cli("mark marked check succeeded").err()).contains("no longer wait", "load");
    ok("cancel marked");
  }
}
