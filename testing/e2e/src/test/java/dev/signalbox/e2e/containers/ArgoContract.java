package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.FetchRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Response;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.integrations.SqlFlowClients;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.MariaDbServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import dev.signalbox.kubernetes.argo.ArgoNamespace;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.SharesCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests runs that execute as Argo workflows, with a database that their pods can reach. */
@SharesCluster
public abstract class ArgoContract {
  private static final String HOSTILE = "`a` \"b\" $(HOME) $$ \\n {{workflow.name}} {{=1}} é";

  @RegisterExtension final ArgoNamespace argo;
  @TempDir Path temp;
  @AutoClose private PodDatabase database;
  private @Nullable TestServer started;

  ArgoContract(ArgoNamespace argo) {
    this.argo = argo;
  }

  /** Loads the SQL image, and returns the options of a server that uses it in this namespace. */
  public static String[] settings(ArgoNamespace argo, String... more) throws Exception {
    argo.cluster().load(SqlImage.file());
    return Stream.concat(
            Stream.of(
                "--kubernetes.namespace=" + argo.name(),
                "--kubernetes.config=" + argo.cluster().serversKubeconfig(),
                "--argo.image=" + SqlImage.NAME,
                "--runs-on=argo"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  @BeforeEach
  void createDatabase() throws Exception {
    database = new PodDatabase(argo.name());
  }

  /** Starts on first use, because some tests need other servers. */
  private TestServer server() throws Exception {
    if (started == null) {
      started =
          TestServer.spawn(
              temp.resolve("data"),
              settings(argo, "--argo.url=https://argo.example/", "--worker.slots=64"));
    }
    return started;
  }

  @AfterEach
  void stopServer() {
    if (started != null) {
      started.close();
    }
  }

  private Job sql(String program) throws Exception {
    return server().api().run(Client.sql("program", program, database.url()));
  }

  private Client.Fetched fetch(Job run) throws Exception {
    return Client.fetchAll(server(), run.getToken());
  }

  /** Runs a query on the server itself instead of on Argo, and returns the result. */
  private List<Long> query(String program) throws Exception {
    RunRequest.Builder request = Client.sql("query", program, database.url()).toBuilder();
    request.getSpecBuilder().getTasksBuilder(0).addRunsOn("server");
    return fetch(server().api().run(request.build())).numbers();
  }

  private List<Response> soFar(Job run) throws Exception {
    return server()
        .api()
        .fetch(FetchRequest.newBuilder().setToken(run.getToken()).build())
        .getResponsesList();
  }

  /** Returns the run's workflow name, from the link in its first log line. */
  private String workflow(Job run) throws Exception {
    argo.await("there is a link", () -> soFar(run).stream().anyMatch(Response::hasLog));
    String link =
        soFar(run).stream().filter(Response::hasLog).findFirst().orElseThrow().getLog().getText();
    assertThat(link).startsWith("signalbox: https://argo.example/workflows/" + argo.name() + "/");
    return link.substring(link.lastIndexOf('/') + 1);
  }

  private String field(Job run, String path) throws Exception {
    return argo.kubectl("get", "workflow", workflow(run), "-ojsonpath={" + path + "}");
  }

  private void await(String workflow, String path, String value) {
    argo.await("workflow/" + workflow, path, value);
  }

  private String signalbox(String command, Job run) throws Exception {
    Launcher.Result result = Launcher.run(command, "--server", server().address(), run.getId());
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  void aProgramTrainsInAStepAndRunsAnImageWithItsDataSource() throws Exception {
    String program =
        """
        select 1 as x, 2.5 as y TO TRAIN xgboost.gbtree LABEL y INTO model;
        select 1 TO RUN %s CMD 'sh', '-c', 'echo $SQLFLOW_DATASOURCE | cut -d @ -f 1';
        select 1 as x TO PREDICT result.y USING model;
        select count(y) from result
        """
            .formatted(SqlImage.NAME);

    Client.Fetched fetched = fetch(sql(program));

    assertThat(fetched.numbers()).as(fetched.end()).containsExactly(1L);
    assertThat(fetched.lines()).contains("mysql://tester:***");
  }

  /** Kills the server during a result too large for a pod's log, and again while steps continue. */
  @Test
  void killsOfTheServerRunNoStepTwiceAndLoseNoRow() throws Exception {
    Job run =
        sql(
            """
    create table once (i int);
    select cast(seq as signed), repeat('x', 200) from seq_1_to_200000;
    insert into once select 200001 from gate returning i;
    insert into once values (200002) returning i;
    select 200001 + count(*) from once
    """);
    String workflow = workflow(run);
    argo.await("rows come", () -> soFar(run).stream().anyMatch(Response::hasRow));
    server().kill();
    server().restart();
    await(workflow, ".status.progress", "2/4");
    server().kill();
    argo.restartController();
    database.openGate();
    await(workflow, ".status.progress", "5/6");
    server().restart();
    await(workflow, ".status.phase", "Succeeded");
    assertThat(argo.kubectl("get", "workflows,pods", "-oyaml"))
        .doesNotContain(MariaDbServer.PASSWORD, "create table");
    argo.kubectl("delete", "workflow", workflow, "--cascade=foreground");
    Client.Fetched all = fetch(run);
    assertThat(all.end()).isEqualTo("SUCCEEDED");
    assertThat(all.numbers()).isEqualTo(LongStream.rangeClosed(1, 200_003).boxed().toList());
    assertThat(all.lines()).hasSize(1);
  }

  @Test
  void aPipelineIsOneDagAndItsTextsAreNoTemplates() throws Exception {
    String job =
        """
    params: {text: ""}
    tasks:
      1st:
        env: {TEXT: "${params.text}"}
        script: 'printf "%s {{x}}\\n" "$TEXT"; echo items=a,b >$SIGNALBOX_VALUES'
      each:
        needs: 1st
        for-each: ${tasks.1st.items}
        command: [printf, '%s\\n', "${each} ${params.text}"]
      never: {if: 'params.text == ""', script: echo never}
      slow: {retries: 1, timeout: 12s, script: 'test $SIGNALBOX_ATTEMPT_NUMBER = 2 || sleep 99'}
      last: {needs: each, datasource: "duckdb::memory:", sql: "select getvariable('text')"}
    """;
    Job run =
        server().api().run(Client.document(job).toBuilder().putParams("text", HOSTILE).build());
    Client.Fetched all = fetch(run);
    assertThat(all.end()).isEqualTo("SUCCEEDED");
    assertThat(all.lines().stream().filter(line -> !line.contains("argo.example")))
        .containsExactlyInAnyOrder(HOSTILE + " {{x}}", "a " + HOSTILE, "b " + HOSTILE);
    assertThat(
            all.responses().stream()
                .filter(Response::hasRow)
                .map(row -> row.getRow().getValues(0).getString()))
        .containsExactly(HOSTILE);
    assertThat(field(run, "..tasks[?(@.name=='last-1-statement1')].depends"))
        .contains("each-a", "each-b");
    assertThat(field(run, "..tasks[?(@.name=='slow-2')].depends")).contains("slow-1");
    await(workflow(run), ".status.phase", "Succeeded");
  }

  @Test
  void stoppingAndDeletingAreSeenOnBothSides() throws Exception {
    List<Job> runs = new ArrayList<>();
    for (String retries : List.of("retries: 3\n", "", "")) {
      runs.add(server().api().run(Client.document(retries + "script: echo alive; sleep 999")));
    }
    for (Job run : runs) {
      argo.await("it runs", () -> soFar(run).toString().contains("alive"));
    }
    argo.command("stop", workflow(runs.get(0)));
    argo.command("delete", workflow(runs.get(1)));
    signalbox("cancel", runs.get(2));
    assertThat(fetch(runs.get(0)).end()).isEqualTo("CANCELLED the workflow was stopped in Argo");
    assertThat(fetch(runs.get(1)).end()).contains("SB-ARGO-410");
    assertThat(signalbox("logs", runs.get(1))).contains("alive");
    assertThat(server().api().get(GetRequest.newBuilder().setRun("r2").build()).toString())
        .contains("LOST");
    await(workflow(runs.get(2)), ".status.phase", "Failed");
    assertThat(argo.kubectl("get", "secrets", "-oname")).doesNotContain(workflow(runs.get(2)));
  }

  @Test
  void suspendingAndRetryingFromTheFailedStepAreSeenOnBothSides() throws Exception {
    query("create table steps (i int)");
    Job run = sql("insert into steps select 1 from gate; select i from later");
    String workflow = workflow(run);
    signalbox("suspend", run);
    assertThat(field(run, ".spec.suspend")).isEqualTo("true");
    argo.command("resume", workflow);
    argo.command("suspend", workflow);
    database.openGate();
    argo.await("it waits", () -> soFar(run).toString().contains("suspended"));
    assertThat(signalbox("why", run)).contains("signalbox resume");
    signalbox("resume", run);
    assertThat(fetch(run).end()).contains("SB-SQL-422: statement 2 failed");
    await(workflow, ".status.phase", "Failed");
    query("create table later as select 7 as i");
    argo.command("retry", workflow);
    argo.await(
        "there is a new run",
        () -> server().api().list(ListRequest.getDefaultInstance()).getRunsCount() == 4);
    assertThat(Client.fetchAll(server(), "r4").numbers()).containsExactly(7L);
    assertThat(query("select count(*) from steps")).containsExactly(1L);
    assertThat(field(run, ".metadata.annotations")).contains("r2 was retried as r4");
  }

  /** The other tests of SQLFlow's clients on Argo are in {@code SqlFlowOnArgoTest}. */
  @Test
  @ResourceLock("sqlflow-clients")
  void sqlFlowClientsKeepTheirSessionAndCannotUseTheServersOwnDatabase() throws Exception {
    SqlFlowClients.install();
    for (String client : SqlFlowClients.ALL) {
      String program = "set @a = 5; create temporary table t as select @a as a; select a from t";
      assertThat(
              SqlFlowClients.run(client, server(), database.url(), program)
                  .getFirst()
                  .results()
                  .getFirst()
                  .rows())
          .containsExactly(List.of("int 5"));
    }
    assertThatThrownBy(() -> server().api().run(Client.sql("own", "select 1", "")))
        .hasMessageContainingAll("SB-SPEC-400", "runs-on: server");
  }

  @Test
  void stepsReceiveAssetsAndPassOnArtifacts() throws Exception {
    String job =
        """
        assets: {in.csv: "n\\n20\\n22\\n"}
        tasks:
          sum:
            datasource: "duckdb::memory:"
            sql: copy (from 'in.csv') to 'a.csv'; copy (select sum(n) from 'a.csv') to 'b.csv' (header false)
            artifacts: b.csv
          show: {needs: sum, command: [cat, b.csv]}
        """;
    assertThat(fetch(server().api().run(Client.document(job))).lines()).endsWith("42");
  }

  /** The examples' files and database are on a volume that all pods mount. */
  @Test
  void theExamplesGiveTheSameResultsAsOnTheServer() throws Exception {
    Path examples = temp.resolve("examples");
    Shell.run(
        "cp -r \"$0\" \"$1\"", Launcher.root().resolve("examples").toString(), examples.toString());
    Path pod =
        Files.writeString(
            temp.resolve("pod.yaml"),
            """
    spec:
      volumes: [{name: work, hostPath: {path: %1$s}}]
      containers: [{name: main, volumeMounts: [{name: work, mountPath: %1$s}]}]
    """
                .formatted(examples));
    try (TestServer both =
        TestServer.spawn(
            temp.resolve("both"),
            settings(
                argo,
                "--kubernetes.pod=" + pod,
                "--queues.here.concurrency=9",
                "--queues.here.runs-on=docker"))) {
      String script =
          """
    cd "$1"; export SIGNALBOX_SERVER=$2
    for job in pipeline hello; do
      echo "shared-directory: true" >>$job.yaml
      echo "defaults: {datasource: 'duckdb:$job.db'}" >>$job.yaml
    done
    for queue in here default; do
      "$0" run --queue $queue --datasource duckdb:weather.db weather.sql >$queue.1 &
      "$0" run --queue $queue -p who=you hello.yaml >$queue.2 &
      "$0" run --queue $queue pipeline.yaml >$queue.3 || exit
      wait
      grep -hv ' s)$' $queue.? | sort >$queue
    done
    diff here default && cat default
    """;
      Shell.Result result =
          Shell.run(script, Launcher.path().toString(), examples.toString(), both.address());
      assertThat(result.exitCode()).as(result.output()).isZero();
      assertThat(result.output()).contains("4426.0", "hello, you", "Seattle in 2012");
      assertThat(argo.kubectl("get", "workflows", "-oname").lines()).hasSize(3);
    }
  }

  @Test
  void fiftyWorkflowsThatWaitCostNoCalls() throws Exception {
    List<Job> runs = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      runs.add(
          server()
              .api()
              .run(Client.document("container: {image: any, memory: 900GiB}\nscript: echo")));
    }
    for (Job run : runs) {
      argo.await("it says why", () -> soFar(run).toString().contains("Unschedulable"));
    }
    List<String> before = argo.serverReads();
    assertThat(before).isNotEmpty();
    // Let time pass by running a three-task job. Meanwhile, the server must read only that run's
    // Kubernetes objects, which shows that it does not poll the unschedulable runs.
    String chain =
        "tasks: {a: {script: echo}, b: {needs: a, script: echo}, c: {needs: b, script: echo}}";
    Job other = server().api().run(Client.document(chain));
    assertThat(fetch(other).end()).isEqualTo("SUCCEEDED");
    assertThat(argo.serverReads().stream().skip(before.size()))
        .isNotEmpty()
        .allMatch(uri -> uri.contains(other.getId()));
  }

  /** Runs alone, because three servers with a short lease need the CPU. */
  @Test
  @ResourceLock(KubernetesCluster.LOCK)
  void anotherServerAdoptsAProgramAndItsFollowerGetsEachRowOnce() throws Exception {
    Path program =
        Files.writeString(
            temp.resolve("adopted.sql"),
            """
    select seq as n from seq_1_to_3000;
    create table adopted as select * from gate
    """);
    Path out = temp.resolve("out");
    try (ThreeServers three = ThreeServers.spawn(temp, settings(argo, "--lease=8s"))) {
      Process follower =
          Launcher.start(
              out,
              temp.resolve("err"),
              "run",
              "--server=" + three.addresses(0),
              "--output=csv",
              "--datasource=" + database.url(),
              program.toString());
      argo.await("rows have come", () -> Files.readAllLines(out).size() > 3_000);
      var attempts =
          three
              .get(0)
              .api()
              .get(GetRequest.newBuilder().setRun("r1").build())
              .getTasks(0)
              .getAttemptsList();
      three.all().stream()
          .filter(each -> ThreeServers.info(each).getNode().equals(attempts.getLast().getWorker()))
          .findFirst()
          .orElseThrow()
          .kill();
      database.openGate();
      assertThat(follower.waitFor()).as(Files.readString(temp.resolve("err"))).isZero();
      assertThat(temp.resolve("err")).content().contains("adopted;");
      assertThat(Files.readAllLines(out)).hasSize(3_001).doesNotHaveDuplicates();
    }
  }

  @Test
  void argoChangesDuringServerDowntimeAreFoundAfterwards() throws Exception {
    String job =
        """
    tasks:
      a: {script: echo}
      b: {needs: a, runs-on: server, script: 'echo between; until test -e %s; do sleep 1; done'}
      c: {needs: b, when: always, script: echo last}
    """
            .formatted(temp.resolve("go"));
    List<Job> runs = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      runs.add(server().api().run(Client.document(job)));
    }
    List<String> workflows = new ArrayList<>();
    for (Job run : runs) {
      argo.await("b runs", () -> soFar(run).toString().contains("between"));
      workflows.add(workflow(run));
    }
    Job program = sql("create table ahead (i int); insert into ahead select 1 from gate");
    String ahead = workflow(program);
    server().kill();
    database.openGate();
    argo.command("terminate", workflows.get(0));
    argo.command("delete", workflows.get(1));
    argo.command("suspend", workflows.get(2));
    await(ahead, ".status.progress", "2/3");
    argo.kubectl("delete", "pods", "-l", "workflows.argoproj.io/workflow=" + ahead);
    server().restart();
    assertThat(fetch(runs.get(0)).end()).startsWith("CANCELLED");
    signalbox("cancel", runs.get(2));
    Files.createFile(temp.resolve("go"));
    assertThat(fetch(runs.get(1)).end()).contains("SB-ARGO-410");
    assertThat(fetch(program).end()).contains("has succeeded, but its pod was removed");
    Job rest =
        server()
            .api()
            .run(RunRequest.newBuilder().setRetry(program.getId()).setUnfinished(true).build());
    assertThat(fetch(rest).end()).isEqualTo("SUCCEEDED");
    assertThat(query("select count(*) from ahead")).containsExactly(1L);
    assertThat(fetch(runs.get(2)).lines()).contains("last");
  }
}
