package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.DataSourceServiceGrpc;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetDataSourceRequest;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.api.v1.VariableServiceGrpc;
import dev.signalbox.e2e.integrations.SqlFlowClients;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.LiveFiles;
import dev.signalbox.e2e.support.MariaDbServer;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the SQL clause TO RUN, which passes rows through a container, on a real Docker. */
@Tag("slow")
@Tag("docker")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // The fields are set in start(), which JUnit runs first.
class ToRunTest {
  private static final String COPY =
      "TO RUN IMAGE CMD 'sh', '-c', 'cp $SIGNALBOX_TO_RUN_INPUT $SIGNALBOX_TO_RUN_OUTPUT'";

  private Path temp;
  private TestServer server;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    server = TestServer.spawn(temp.resolve("data"), "--docker.host", DockerDaemon.shared().host());
  }

  @AfterAll
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static String filled(String text) {
    return text.replace("COPY_ROWS", COPY).replace(" IMAGE", " " + DockerDaemon.IMAGE);
  }

  private Job submit(String program, String datasource) {
    return server.api().run(Client.sql("program", filled(program), datasource));
  }

  private Client.Fetched fetch(Job run) throws Exception {
    return Client.fetchAll(server, run.getToken());
  }

  private String containers() {
    return DockerDaemon.shared().docker("ps", "-q", "--filter=label=dev.signalbox.job=program");
  }

  private void awaitLine(Job run, String line) throws Exception {
    var request = dev.signalbox.api.v1.FetchRequest.newBuilder().setToken(run.getToken()).build();
    Await.until(
        "the container has printed " + line,
        () ->
            server.api().fetch(request).getResponsesList().stream()
                .anyMatch(response -> response.getLog().getText().equals(line)));
  }

  @Test
  void theCliPassesRowsThroughAContainerAndLeavesNoFileBehind() throws Exception {
    Path home = Files.createDirectory(temp.resolve("home"));
    Files.writeString(home.resolve("in.csv"), "n,code\n1,007\n2,\n");
    String program =
        """
        select 'before' as step;
        select n, code, n / 4 as part, n > 1 as big, 'a,"b"' || chr(10) || 'é' as text, '' as empty
          from 'in.csv' COPY_ROWS INTO copied;
        select n + 1, typeof(n), coalesce(code, 'null'), part, typeof(big),
          text = 'a,"b"' || chr(10) || 'é', empty = '' from copied order by n
        """;
    Launcher.Result result =
        Launcher.runIn(
            home, "sql", "--server", server.address(), "--output", "csv", "-e", filled(program));

    assertThat(result.out())
        .as(result.err())
        .containsSubsequence(
            "before", "2,BIGINT,007,0.25,BOOLEAN,true,true", "3,BIGINT,null,0.5,BOOLEAN,true,true");
    assertThat(home.toFile().list()).containsExactly("in.csv");
  }

  @Test
  void laterTasksWaitForTheChainAndGetItsOutputsButNotItsFiles() throws Exception {
    String job =
        """
        params: {word: hello}
        tasks:
          first: {script: 'echo n=5 >>$SIGNALBOX_VALUES'}
          middle:
            needs: first
            datasource: duckdb:%s/a.db
            sql: |
              select 1 as "values.early";
              select 2 as n TO RUN IMAGE CMD "sh", "-c", "echo word=$0 >>$SIGNALBOX_VALUES", "${params.word}";
              select 3 as n COPY_ROWS INTO t;
              select n + getvariable('tasks.first.n')::int as "values.late" from t
          last:
            needs: middle
            env: {ALL: '${tasks.middle.early} ${tasks.middle.word} ${tasks.middle.late}'}
            script: echo "got $ALL [$(ls)]"
        """
            .formatted(temp);

    Client.Fetched fetched = fetch(server.api().run(Client.document(filled(job))));

    assertThat(fetched.lines()).as(fetched.end()).contains("got 1 hello 8 []");
  }

  @Test
  void aBadFileChangesNoTableAndErrorsHaveTheProgramsLines() throws Exception {
    String source = "sqlite:" + temp.resolve("b.db");
    String program =
        """
        create table a as select 1 as n;
        select 2 as n TO RUN IMAGE
          CMD 'sh', '-c', 'IFS=,; set -- $SIGNALBOX_TO_RUN_OUTPUT; cat *input.csv >$1; (echo x,y; echo 1) >$2'
          INTO a, b OVERWRITE;
        drop table a
        """;

    assertThat(fetch(submit(program, source)).end())
        .contains("statement 2 failed at line 4, column 11", "expected 2 fields, but found 1");
    assertThat(fetch(submit("select 2 as n COPY_ROWS INTO a", source)).end())
        .contains("is not the result");
    Client.Fetched later = fetch(submit("select n from a COPY_ROWS INTO b;\nfrom b", source));
    assertThat(later.end()).contains("statement 2 failed at line 2");
    assertThat(fetch(submit("select n from b", source)).numbers()).containsExactly(1L);
  }

  @Test
  void anImageGetsItsDataSourceAsASecretAndRunsOnceAcrossAKill() throws Exception {
    MariaDbServer maria = MariaDbServer.start();
    String script =
        "echo waiting; until test -e /tmp/go; do sleep 0.1; done; env | grep ^SQLFLOW_ | sort;"
            + " echo $SQLFLOW_DATASOURCE | md5sum; echo $SQLFLOW_DATASOURCE | cut -d @ -f 1";
    Job run =
        submit(
            "select 1; select * from t TO RUN IMAGE CMD 'sh', '-c', '%s' INTO a, test.b; select 2"
                .formatted(script),
            maria.url());
    awaitLine(run, "waiting");
    // The container cannot really reach MariaDB, because the test's Docker daemon has its own
    // network namespace. So only check that it uses host networking.
    String network = "--format={{.HostConfig.NetworkMode}}";
    assertThat(DockerDaemon.shared().docker("inspect", network, containers().strip()))
        .contains("host");
    server.kill();
    server.restart();
    DockerDaemon.shared().docker("exec", containers().strip(), "touch", "/tmp/go");

    Client.Fetched fetched = fetch(run);
    String url = maria.sqlFlowUrl().replace("?maxAllowedPacket=0", "");
    assertThat(fetched.numbers()).as(fetched.end()).containsExactly(1L, 2L);
    assertThat(fetched.lines())
        .containsExactly(
            "waiting",
            "SQLFLOW_DATASOURCE=***",
            "SQLFLOW_TO_RUN_IMAGE=" + DockerDaemon.IMAGE,
            "SQLFLOW_TO_RUN_INTO=a,test.b",
            "SQLFLOW_TO_RUN_SELECT=select * from t",
            Shell.run("echo \"$0\" | md5sum", url).orThrow().strip(),
            "mysql://tester:***");
    Run stored = server.api().get(GetRequest.newBuilder().setRun(run.getId()).build());
    assertThat(stored.toString()).doesNotContain(MariaDbServer.PASSWORD);
    assertThat(LiveFiles.containing(server.dataDir(), MariaDbServer.PASSWORD)).isEmpty();
  }

  @Test
  void cancelStopsTheContainerAndTheStatementsAfterIt() throws Exception {
    Job run = submit("select 1 TO RUN IMAGE CMD 'sh', '-c', 'echo up; sleep 900'; select 2", "");
    awaitLine(run, "up");
    server.api().cancel(CancelRequest.newBuilder().setRun(run.getId()).build());

    Client.Fetched fetched = fetch(run);
    assertThat(fetched.end()).startsWith("CANCELLED");
    assertThat(fetched.numbers()).isEmpty();
    assertThat(containers()).isEmpty();
  }

  @Test
  void withoutCmdTheImageRunsItsOwnCommand() throws Exception {
    DockerDaemon daemon = DockerDaemon.shared();
    String id = daemon.docker("create", DockerDaemon.IMAGE, "echo", "own command").strip();
    daemon.docker("commit", id, "own-command:1");
    daemon.docker("rm", id);

    Client.Fetched fetched = fetch(submit("select 1 TO RUN own-command:1", ""));

    assertThat(fetched.lines()).as(fetched.end()).containsExactly("own command");
  }

  @Test
  void aReleasedClientGetsEachResultAndTheContainersFailure() throws Exception {
    SqlFlowClients.install();
    List<SqlFlowClients.Answer> answers =
        SqlFlowClients.run(
            "sqlflow",
            server,
            "",
            filled("select 1 as a; select 2 as b COPY_ROWS INTO c; select * from c;"),
            filled("select 1 TO RUN IMAGE CMD 'sh', '-c', 'exit 3';"));

    assertThat(answers.getFirst().results())
        .as(answers.getFirst().details())
        .containsExactly(
            new SqlFlowClients.Result(List.of("a"), List.of(List.of("int 1"))),
            new SqlFlowClients.Result(List.of("b"), List.of(List.of("int 2"))));
    assertThat(answers.getLast().details()).contains("program.2-run", "exit code 3");
  }

  @Test
  void invalidProgramsAreRejectedBeforeAnythingRuns() throws Exception {
    assertThatThrownBy(() -> submit("select 1;\nbegin; select 1 TO RUN IMAGE", ""))
        .hasMessageContaining("line 2, column 1: SB-TORUN-400");
    String template = "assets: {a.sql.j2: 'select 1; select 2 TO RUN x'}\nsql: {file: a.sql}";
    Client.Fetched fetched = fetch(server.api().run(Client.document(template)));
    assertThat(fetched.end()).contains("SB-TORUN-400");
    assertThat(fetched.numbers()).isEmpty();
  }

  @Test
  void containersGetTheDataSourcesAndVariablesOfTheirNamespace() throws Exception {
    var sources = server.stub(DataSourceServiceGrpc::newBlockingStub);
    var source = SetDataSourceRequest.newBuilder().setName("stored");
    var _ = sources.setDataSource(source.setUrl("duckdb:" + temp.resolve("stored.duckdb")).build());
    var _ =
        server
            .stub(VariableServiceGrpc::newBlockingStub)
            .set(
                SetValueRequest.newBuilder().setName("image").setValue(DockerDaemon.IMAGE).build());
    var script =
        Client.document(
            "{container: '${vars.image}', datasource: stored, script: echo $SIGNALBOX_DATASOURCE | cut -d@ -f1}");
    assertThat(fetch(submit("select 7 as n COPY_ROWS INTO t; from t", "stored")).numbers())
        .containsExactly(7L);
    assertThat(fetch(server.api().run(script)).end()).contains("mount its directory");

    var _ =
        server
            .stub(SecretServiceGrpc::newBlockingStub)
            .set(
                SetValueRequest.newBuilder()
                    .setName("pw")
                    .setValue(MariaDbServer.PASSWORD)
                    .build());
    source.setUrl(MariaDbServer.start().url().replaceFirst("//.*@", "//tester@"));
    var _ = sources.setDataSource(source.setPasswordSecret("pw").build());
    assertThat(fetch(server.api().run(script)).lines()).containsExactly("mysql://tester:***");
    Client.Fetched chain =
        fetch(
            submit(
                "select 1 TO RUN IMAGE CMD 'sh', '-c', 'echo $SQLFLOW_DATASOURCE'; select 2",
                "stored"));
    assertThat(chain.lines()).containsExactly("***");
    assertThat(chain.numbers()).containsExactly(2L);
  }
}
