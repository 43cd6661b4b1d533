package dev.signalbox.e2e.security;

import static dev.signalbox.e2e.support.PolicyRuns.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.PolicyRuns;
import dev.signalbox.e2e.support.SecuredServer;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests running tasks as other OS users, on a root server and on non-root workers. */
@Tag("slow")
@Tag("root")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OsUserTest {
  private static final String ETL = "61001";
  private static final String WEB = "61002";
  private static final int WORKER = 61_000;
  private static final String CAPABILITIES = "+setuid,+setgid,+kill";

  private Path temp;
  private SecuredServer server;
  private PolicyRuns runs;
  private Path key;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    assumeThat(System.getProperty("user.name"))
        .as("changing the user takes root")
        .isEqualTo("root");
    Files.setPosixFilePermissions(temp, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.setAttribute(Files.createDirectory(temp.resolve("tasks")), "unix:mode", 01777);
    var process =
        TestServer.spawnRelease(
            withAccount(), temp.resolve("data"), "--listen", TestServer.freeAddress());
    server = SecuredServer.secureWithoutPolicy(process);
    runs = new PolicyRuns(server.channel(server.admin));
    key = process.dataDir().resolve("server.key");
    server.setPolicy(policy("etl", ETL).addDataSources("duckdb:").addDataSources("sqlite:"));
    server.setPolicy(policy("web", WEB));
    String secret = "{\"name\": \"etl/password\", \"value\": \"the-password-of-etl\"}";
    assertThat(server.http(server.admin, "POST", "/v1/secrets", secret).statusCode())
        .isEqualTo(200);
  }

  @AfterAll
  void stop() throws Exception {
    if (server != null) {
      server.close();
    }
  }

  private Path directoryOf(String uid, String name) throws Exception {
    Path directory = Files.createDirectory(temp.resolve(name));
    return Files.setAttribute(directory, "unix:uid", Integer.valueOf(uid));
  }

  /** A launcher whose server sees one more account, in a mount namespace of its own. */
  private Path withAccount() throws Exception {
    String account = "etl-user:x:61010:61010::" + directoryOf("61010", "home") + ":/bin/sh\n";
    Files.writeString(temp.resolve("passwd"), Files.readString(Path.of("/etc/passwd")) + account);
    Files.writeString(temp.resolve("group"), "etl-user:x:61010:\nanalysts:x:61011:etl-user\n");
    return launcher(
        "server",
        "unshare -m sh -c 'mount --bind $0/passwd /etc/passwd && mount --bind $0/group /etc/group && exec \"$@\"' "
            + temp);
  }

  private Path launcher(String name, String prefix) throws Exception {
    Path file = temp.resolve(name + ".sh");
    Files.writeString(
        file,
        "#!/bin/sh\nexport SIGNALBOX_TASK_DIR=%s\nexec %s %s \"$@\"\n"
            .formatted(temp.resolve("tasks"), prefix, Launcher.path()));
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  /**
   * Whether the process has exited. Checks its command instead of its existence, because an orphan
   * remains as a zombie until init reaps it.
   */
  private static boolean isDead(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().command()).isEmpty();
  }

  private String firstLine(String id) throws Exception {
    Await.until(
        "the task has printed",
        () -> runs.get(id).hasStartTime() && runs.log(id, "a").contains("\n"));
    return runs.log(id, "a").lines().findFirst().orElseThrow();
  }

  @Test
  void aTaskHasItsAccountsIdentityAndNoPrivileges() throws Exception {
    server.setPolicy(policy("account", "etl-user"));
    Run run =
        runs.run(
            "account",
            """
            a:
              env: {TEXT: "two  words $HOME ' *"}
              limits: {open-files: 100}
              script: |
                echo "$(id -un) $(id -Gn) $USER $HOME $(ulimit -n)" > /dev/stdout
                echo "$TEXT" > /dev/stderr
                grep -E '^(Cap(Inh|Prm|Eff|Amb)|NoNewPrivs)' /proc/self/status | tr -d '\\t\\n' | tr -s 0
            """);
    assertThat(runs.result(run, "a"))
        .startsWith("SUCCEEDED")
        .contains(
            "etl-user etl-user analysts etl-user " + temp.resolve("home") + " 100",
            "two  words $HOME ' *")
        .contains("CapInh:0CapPrm:0CapEff:0CapAmb:0NoNewPrivs:1");
  }

  @Test
  void aPythonEnvironmentBelongsToTheUser() throws Exception {
    server.setPolicy(policy("python", "etl-user"));
    Path project = directoryOf("61010", "python");
    Files.writeString(project.resolve("requirements.txt"), "");
    Files.writeString(
        project.resolve("where.py"),
        "import os, sys\ndef get(): return {'owner': os.stat(sys.prefix).st_uid, 'home': sys.prefix}");
    Run run =
        runs.run(
            "python", "a: {python: 'where:get', env: {PATH: /usr/bin}, workdir: " + project + "}");
    assertThat(run.getTasks(0).getValuesMap())
        .as(runs.result(run, "a"))
        .containsEntry("owner", "61010");
    assertThat(run.getTasks(0).getValuesOrThrow("home")).startsWith(temp + "/home/.cache/");
  }

  @Test
  void theServersOwnUidIsRejectedUnderAnyName() throws Exception {
    try (var _ = worker("same", CAPABILITIES)) {
      server.setPolicy(policy("same", Integer.toString(WORKER)));
      runs.waitsBecause(
          runs.submit("same", "a: {runs-on: [same], command: [id]}"), "the worker's own user");
    }
  }

  @Test
  void variablesAndTheWorkdirTakeEffectOnlyAfterTheSwitch() throws Exception {
    Run run =
        runs.run(
            "etl",
            """
            loader: {env: {LD_DEBUG: files, PATH: /nowhere}, command: [/bin/true]}
            inside: {workdir: %s, command: [ls]}
            """
                .formatted(key.resolveSibling("raft")));
    assertThat(runs.result(run, "loader")).contains("/bin/true").doesNotContain("setpriv");
    assertThat(runs.result(run, "inside")).startsWith("FAILED").contains("SB-EXEC-003");
  }

  @Test
  void noKindOfTaskReadsTheServersKey() throws Exception {
    Run run =
        runs.run(
            "etl",
            """
            command: {command: [cat, %1$s]}
            sql:
              datasource: "duckdb::memory:"
              sql: select string_agg(filename) as "values.read" from read_blob(['%1$s', '/bin/sh'])
            wait: {wait-for: {file: %1$s}, timeout: 3s}
            outputs: {script: 'ln -s %1$s "$SIGNALBOX_VALUES"'}
            link: {script: ln -s %1$s key, artifacts: [key]}
            parent: {script: ln -s %2$s data, artifacts: [data/server.key]}
            """
                .formatted(key, key.getParent()));
    assertThat(runs.result(run, "command")).startsWith("FAILED").contains("Permission denied");
    assertThat(runs.result(run, "wait")).startsWith("FAILED").contains("cannot be accessed");
    assertThat(runs.result(run, "outputs")).startsWith("SUCCEEDED");
    assertThat(PolicyRuns.task(run, "outputs").getValuesMap()).isEmpty();
    assertThat(runs.result(run, "link")).startsWith("FAILED SB-FILE-400");
    assertThat(runs.result(run, "parent")).startsWith("FAILED SB-FILE-404");
    assertThat(PolicyRuns.task(run, "sql").getValuesMap()).containsEntry("read", "/bin/sh");
    assertThat(key).exists();
  }

  @Test
  void aClientOnTheServersMachineDoesNotImposeItsDirectoryOnAnotherUser() throws Exception {
    Path own =
        Files.createDirectory(
            temp.resolve("own"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.writeString(
        own.resolve("job.yaml"), "name: where\nnamespace: etl\nscript: mkdir out; pwd\n");
    server.setPolicy(policy("trusted", "server"));
    Map<String, String> login =
        Map.of("SIGNALBOX_SERVER", server.node.address(), "SIGNALBOX_TOKEN", server.admin);

    assertThat(Launcher.runWith(own, login, "job", "apply", "job.yaml").exitCode()).isZero();
    for (String line : List.of("run -n etl -- pwd", "run job.yaml", "run etl/where")) {
      Launcher.Result result = Launcher.runWith(own, login, line.split(" "));
      assertThat(result.out()).as(result.err()).contains("signalbox-task-");
    }
    assertThat(Launcher.runWith(own, login, "run", "-n", "trusted", "--", "pwd").out())
        .isEqualTo(own + "\n");
  }

  @Test
  void sqlAndWaitForRunAsTheUser() throws Exception {
    Path own = directoryOf(ETL, "sql");
    Run run =
        runs.run(
            "etl",
            """
            duck:
              datasource: "duckdb::memory:"
              sql: copy (select 1) to '%1$s/one.csv'; select 42 as "values.answer"
            lite: {datasource: "sqlite:%1$s/lite.db", sql: create table t (a)}
            wait: {needs: [duck], wait-for: {file: %1$s/one.csv}}
            """
                .formatted(own));
    assertThat(runs.result(run, "duck")).startsWith("SUCCEEDED");
    assertThat(runs.result(run, "lite")).startsWith("SUCCEEDED");
    assertThat(PolicyRuns.task(run, "duck").getValuesMap()).containsEntry("answer", "42");
    assertThat(PolicyRuns.task(run, "wait").getValuesMap()).containsEntry("size", "4");
    for (String file : List.of("one.csv", "lite.db")) {
      assertThat(Files.getAttribute(own.resolve(file), "unix:uid")).hasToString(ETL);
    }
  }

  @Test
  void aNamespaceHasItsOwnDefaultDatabase() throws Exception {
    server.setPolicy(policy("tables", "etl-user").addDataSources("default"));
    Run run =
        runs.run(
            "tables",
            """
            a: {sql: create table t as select 5 n}
            b: {needs: [a], sql: 'select n as "values.n" from t'}
            """);
    assertThat(PolicyRuns.task(run, "b").getValuesMap()).containsEntry("n", "5");
    assertThat(temp.resolve("home/.signalbox/databases/tables/default.duckdb")).exists();
    assertThat(key.resolveSibling("duckdb")).isEmptyDirectory();
  }

  @Test
  void anHttpTaskRunsAsTheUser() throws Exception {
    Path own = directoryOf(ETL, "http");
    HttpServer service =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            HttpHandlers.of(200, new Headers(), "text"));
    service.start();
    try {
      Run run =
          runs.run(
              "etl",
              "a: {workdir: %s, http: {url: 'http://127.0.0.1:%d/', save: page}}"
                  .formatted(own, service.getAddress().getPort()));
      assertThat(runs.result(run, "a")).startsWith("SUCCEEDED");
      assertThat(Files.getAttribute(own.resolve("page"), "unix:uid")).hasToString(ETL);
    } finally {
      service.stop(0);
    }
  }

  @Test
  void sqlFindsTheOperatorsDrivers() throws Exception {
    try (Stream<Path> jars = Files.list(Path.of(System.getProperty("signalbox.test.drivers")))) {
      Files.copy(jars.findFirst().orElseThrow(), key.resolveSibling("drivers").resolve("h2.jar"));
    }
    server.setPolicy(policy("drivers", ETL).addDataSources("h2:"));
    Run run = runs.run("drivers", "a: {datasource: 'jdbc:h2:mem:', sql: select 1}");
    assertThat(runs.result(run, "a")).startsWith("SUCCEEDED");
  }

  @Test
  void assetsAndTemplatesReachTheUser() throws Exception {
    Path job = Files.createDirectory(temp.resolve("job"));
    Files.writeString(job.resolve("name.txt.j2"), "{{ run.namespace }}");
    Files.write(job.resolve("large"), new byte[3_000_000]);
    Files.writeString(
        job.resolve("job.yaml"),
        """
        namespace: etl
        assets: [name.txt.j2, large]
        workdir: /
        script: cd "$SIGNALBOX_ASSETS"; echo $(cat name.txt) $(wc -c < large) $(stat -c %u large)
        """);
    Launcher.Result result = server.cli(server.admin, "run", job.resolve("job.yaml").toString());
    assertThat(result.out()).as(result.err()).contains("etl 3000000 " + ETL);
  }

  @Test
  void itsTokenIsPrivateAndRenewed() throws Exception {
    server.cli(server.admin, "identity", "set", "--issuer=https://example.com", "--lifetime=10s");
    server.setPolicy(PolicyRuns.policy("cloud", String.valueOf(ETL)).addAudiences("vault"));
    String script =
        "f=$SIGNALBOX_IDENTITY_FILE; cp $f first; while cmp -s first $f; do sleep 0.1; done; stat -c %u:%a $f; cat $f";
    Run run = runs.run("cloud", "a: {identity: vault, script: '" + script + "'}");
    assertThat(runs.result(run, "a")).isEqualTo("SUCCEEDED \n" + ETL + ":600\n***");
  }

  @Test
  void anotherNamespaceCannotReadARunningTasksSecrets() throws Exception {
    String id =
        runs.submit(
            "etl",
            """
            a:
              secret-files: {FILE: password}
              env: {PASSWORD: "${secrets.password}"}
              script: '[ "$(cat "$FILE")" = "$PASSWORD" ] && echo "$FILE /proc/$$/environ $0" && sleep 600'
            """);
    String paths = firstLine(id);
    Run other = runs.run("web", "a: {script: 'cat %s 2>&1 | grep -c denied'}".formatted(paths));
    assertThat(runs.log(other.getId(), "a")).isEqualTo("3\n");
    var _ = runs.api().cancel(CancelRequest.newBuilder().setRun(id).build());
    assertThat(runs.ended(id).getState()).isEqualTo("CANCELLED");
    for (String path : paths.split(" ", -1)) {
      Await.until(path + " is gone", () -> !Files.exists(Path.of(path)));
    }
  }

  @Test
  void outputsAndArtifactsAreCollectedAfterARestartAndAPolicyChange() throws Exception {
    server.setPolicy(policy("restart", ETL));
    Path go = temp.resolve("go");
    String id =
        runs.submit(
            "restart",
            """
            a:
              script: echo up; until [ -e %s ]; do sleep 0.1; done; id -u > f; echo n=7 > "$SIGNALBOX_VALUES"
              artifacts: [f]
            b: {needs: [a], env: {N: "${tasks.a.n}"}, script: 'echo $N $(cat f) $(id -u)'}
            """
                .formatted(go));
    firstLine(id);
    server.setPolicy(policy("restart", WEB));
    server.node.kill();
    Files.createFile(go);
    server.node.restart();
    runs = new PolicyRuns(server.channel(server.admin));
    assertThat(runs.result(runs.ended(id), "b")).endsWith("7 " + ETL + " " + WEB + "\n");
  }

  @Test
  void aWorkerWithThreeCapabilitiesPassesFilesOnAndKills() throws Exception {
    try (var _ = worker("capable", CAPABILITIES)) {
      Run run =
          runs.run(
              "etl",
              """
              a:
                runs-on: [capable]
                script: mkdir d; echo a > d/f; echo x > d/gone; echo n > named; echo file=named > "$SIGNALBOX_VALUES"
                artifacts: [d]
              b:
                needs: [a]
                runs-on: [capable]
                env: {NAMED: "${tasks.a.file}"}
                script: cat "$NAMED" >> d/f; rm d/gone; mkdir -p ro/x; chmod 500 ro; pwd
              c:
                needs: [b]
                runs-on: [capable]
                script: echo $(cat d/f) $(ls d) $(id -u) $(grep -c '^Cap\\(Prm\\|Amb\\):.0*$' /proc/self/status)
              """);
      assertThat(runs.result(run, "c")).endsWith("a n f " + ETL + " 2\n");
      Path workdir = Path.of(runs.log(run.getId(), "b").strip());
      assertThat(workdir.startsWith(temp.resolve("tasks"))).isTrue();
      Await.until("the directory is removed", () -> !Files.exists(workdir.getParent()));

      String id =
          runs.submit("etl", "a: {runs-on: [capable], script: 'setsid sleep 600 & echo $!; wait'}");
      long pid = Long.parseLong(firstLine(id));
      var _ = runs.api().cancel(CancelRequest.newBuilder().setRun(id).build());
      assertThat(runs.ended(id).getState()).isEqualTo("CANCELLED");
      Await.until("the child is gone", () -> ProcessHandle.of(pid).isEmpty());

      String lost =
          runs.submit("etl", "a: {runs-on: [capable], script: 'setsid sleep 600 & echo $!; wait'}");
      long orphan = Long.parseLong(firstLine(lost));
      ProcessHandle task = ProcessHandle.of(orphan).flatMap(ProcessHandle::parent).orElseThrow();
      task.parent().orElseThrow().destroyForcibly();
      Await.until("the next supervisor has killed the task", () -> isDead(orphan));
    }
  }

  @Test
  void aWorkerWithoutCapabilitiesNamesThem() throws Exception {
    try (var _ = worker("plain", "-all")) {
      runs.waitsBecause(
          runs.submit("etl", "a: {runs-on: [plain], command: [id]}"),
          "CAP_SETUID, CAP_SETGID and CAP_KILL");
    }
  }

  /** A worker that is not root, with capabilities as systemd's AmbientCapabilities gives them. */
  private WorkerProcess worker(String label, String capabilities) throws Exception {
    String prefix =
        "setpriv --reuid=%1$d --regid=%1$d --clear-groups --inh-caps=%2$s --ambient-caps=%2$s"
            .formatted(WORKER, capabilities);
    Path launcher = launcher(label, prefix);
    return WorkerProcess.startRelease(
        launcher,
        directoryOf(Integer.toString(WORKER), label),
        "--join",
        server.node.address(),
        "--join-token",
        server.joinToken("worker"),
        "--labels",
        label);
  }

  @Test
  void aViewerPreviewsParquetOnlyAsTheNamespacesUser() throws Exception {
    server.setPolicy(policy("report", ETL).addDataSources("duckdb:"));
    Run run =
        runs.run(
            "report",
            """
        a: {datasource: 'duckdb::memory:', sql: "COPY (SELECT 'seen' AS a) TO 'a.parquet'", artifacts: a.parquet}
        """);
    String path = "/v1/runs/" + run.getId() + "/artifacts:previewParquet?task=a&path=a.parquet";
    String viewer = server.token("reader", "viewer:report");
    assertThat(server.http(viewer, "GET", path, "").body()).contains("\"seen\"");

    server.setPolicy(policy("report", "no-such-account"));
    assertThat(server.http(viewer, "GET", path, "").body())
        .contains("SB-FILE-415", "no-such-account");
  }
}
