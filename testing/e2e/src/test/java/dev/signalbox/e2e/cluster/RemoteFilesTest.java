package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Machine;
import dev.signalbox.e2e.support.Machines;
import dev.signalbox.e2e.support.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests file transfer between a client, servers and a worker that share no file system. */
@Tag("slow")
@Tag("machines")
class RemoteFilesTest {
  @TempDir Path temp;
  private Path project;
  private Machines machines;
  private List<Machine> servers;

  @BeforeEach
  void start() throws Exception {
    project = temp.resolve("project");
    machines = Machines.create(temp, project);
    servers = machines.startCluster();
  }

  @AfterEach
  void stop() {
    if (machines != null) {
      machines.close();
    }
  }

  private void onLaptop(String script) throws Exception {
    Shell.run("set -e; cd \"$0\"; " + script, project.toString(), Launcher.root().toString())
        .orThrow();
  }

  private List<String> examples(String directory) throws Exception {
    try (Stream<Path> files = Files.list(project.resolve(directory))) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".sql") || name.matches("[^.]*\\.yaml"))
          .sorted()
          .toList();
    }
  }

  private static String withoutWarnings(ClusterClient cli, String... words) throws Exception {
    Launcher.Result result = cli.run(words);
    assertThat(result.exitCode()).as(List.of(words) + result.err()).isZero();
    assertThat(result.err()).doesNotContain("warning");
    return result.out();
  }

  @Test
  void everyExampleWorksBehindALoadBalancer() throws Exception {
    onLaptop("cp -R \"$1\"/examples .; rm -rf examples/out examples/jobs/out");
    machines.addWorker("w1");
    ClusterClient nginx = machines.cli(machines.addNginx());
    List<String> outputs = new ArrayList<>();
    for (String file : examples("examples")) {
      if (!file.equals("container.yaml")) {
        outputs.add(withoutWarnings(nginx, "run", "examples/" + file));
      }
    }
    // Only plan this example, because the machines have no Docker. See FilesInContainersTest.
    withoutWarnings(nginx, "job", "plan", "examples/container.yaml");

    ClusterClient haproxy = machines.cli(machines.addHaproxy());
    withoutWarnings(haproxy, "job", "apply", "examples/jobs");
    for (String file : examples("examples/jobs")) {
      outputs.add(withoutWarnings(haproxy, "run", file.replace(".yaml", "")));
    }
    assertThat(String.join("", outputs))
        .contains("1461", "month 01   173.3 mm", "try 3: done", "the warmest was 2015", "sun 187");
    assertThat(haproxy.succeeds("artifacts", "month-report", "--print", "out/month/days.csv"))
        .hasLineCount(32);
  }

  @Test
  void aHundredMegabytesOfCsvOrSqlRun() throws Exception {
    onLaptop(
        """
        pad=$(printf '%090d' 0)
        seq -f "%.0f,x$pad" 1050000 >big.csv
        echo "select sum(column0) as total from 'big.csv'" >sum.sql
        { echo 'create table t (n integer, text text); begin;'
          awk -F, '{ printf "%s(%s, \\047%s\\047)%s\\n", NR % 500 == 1 ? "insert into t values " : "", $1, $2,
            NR % 500 ? "," : ";" }' big.csv
          echo "commit; select sum(n) as total, 'é' from t;"; } >dump.sql
        """);
    assertThat(Files.size(project.resolve("big.csv"))).isGreaterThan(100_000_000);
    ClusterClient nginx = machines.cli(machines.addNginx());
    String total = Long.toString(1_050_000L * 1_050_001 / 2);

    assertThat(nginx.succeeds("run", "sum.sql", "--output=csv")).contains(total);
    assertThat(servers).filteredOn(RemoteFilesTest::hasBlob).hasSize(2);
    // Delete the first upload, so that the next one fits on the machines' small disks.
    for (Machine server : servers) {
      server.succeeds("rm -rf " + Machine.DATA_DIR + "/blobs/*");
    }
    assertThat(nginx.succeeds("run", "dump.sql", "--output=csv", "--datasource=sqlite::memory:"))
        .contains(total + ",é");
  }

  private static boolean hasBlob(Machine server) {
    String[] files = server.disk().resolve("data/blobs").toFile().list();
    return files != null && Stream.of(files).anyMatch(name -> !name.endsWith(".part"));
  }

  @Test
  void filesSurviveTheLossOfTheMachineThatHadThem() throws Exception {
    machines.addWorker("w1");
    onLaptop("seq 400000 >'größe 1.txt'");
    Files.writeString(
        project.resolve("chain.yaml"),
        """
        assets: [größe 1.txt]
        tasks:
          first: {runs-on: m2, script: 'mkdir out; tac größe* >out/down', artifacts: out}
          wait: {needs: first, wait-for: {file: %s/go, every: 1s}, runs-on: w1}
          second: {needs: wait, runs-on: w1, script: 'head -1 out/down >top', artifacts: top}
          third: {needs: second, runs-on: m3, script: 'cat top; tail -1 größe*'}
        """
            .formatted(machines.witness()));
    ClusterClient cli = machines.cli();
    cli.succeeds("job", "apply", "chain.yaml");
    String token = cli.succeeds("submit", "chain").strip();
    Await.until("first has ended", () -> cli.succeeds("artifacts", token).contains("out/down"));

    servers.get(1).powerOff();
    Files.createFile(machines.witness().resolve("go"));

    assertThat(cli.succeeds("fetch", "--follow", token)).containsPattern("(?s)400000.*400000");
    cli.succeeds("artifacts", token, "--into", "got");
    assertThat(project.resolve("got/second/top")).hasContent("400000");
    cli.succeeds("job", "get", "chain", "--into", "exported");
    onLaptop("cmp größe* exported/chain/größe*; tac größe* | cmp - got/first/out/down");
  }

  @Test
  void aLiveRunKeepsItsFilesWhileEveryMachineIsReplaced() throws Exception {
    Files.writeString(
        project.resolve("waits.yaml"),
        """
        tasks:
          first: {runs-on: m1, script: echo made; echo 7 >n, artifacts: n}
          second: {needs: first, runs-on: late, script: cat n}
        """);
    ClusterClient cli = machines.cli();
    // Leave the first server no room for blobs, so that it must forward the upload.
    servers
        .getFirst()
        .succeeds(
            "fallocate -l $(($(df -k --output=avail /disk | tail -1) - 70000))K /disk/filler");
    Files.writeString(project.resolve("large"), "x\n".repeat(5_000_000));
    assertThat(
            machines
                .cli(servers.getFirst())
                .succeeds("run", "--asset=large", "--", "wc", "-l", "large"))
        .startsWith("5000000");
    assertThat(hasBlob(servers.getFirst())).isFalse();
    servers.getFirst().freeDisk();

    String token = cli.succeeds("submit", "waits.yaml").strip();
    Await.until("first has ended", () -> cli.succeeds("artifacts", token).contains("first"));
    for (Machine server : servers) {
      server.replace();
      server.restart().awaitReady();
      Await.until("the cluster is healthy", machines::isHealthy);
    }
    machines.addWorker("late");
    assertThat(cli.succeeds("fetch", "--follow", token)).containsPattern("(?s)made.*7");
  }

  @Test
  void workTiedToOneMachineRunsThereOrIsReported() throws Exception {
    onLaptop("echo 'echo backed up' >backup.sh; echo 'script: ./backup.sh' >nightly.yaml");
    ClusterClient cli = machines.cli();
    assertThat(cli.run("job", "apply", "nightly.yaml").err()).contains("assets: [backup.sh]");
    assertThat(cli.succeeds("run", "--asset", "backup.sh", "--", "sh", "backup.sh"))
        .isEqualTo("backed up\n");

    // Every run must use the machine that has the SQLite file. The loop keeps m1 and m2 busy with
    // sleeps, so that a task that was not pinned would go to m3 and find an empty database.
    String count =
        "create table if not exists t(x); insert into t values (1); select count(*) from t";
    for (int run = 1; run <= 3; run++) {
      assertThat(cli.succeeds("sql", "--datasource=sqlite:/disk/l.db", "--output=csv", "-e", count))
          .endsWith("\n" + run + "\n");
      cli.succeeds("submit", "--runs-on", "m" + Math.min(run, 2), "--", "sleep", "600");
    }
    String attach = "{datasource: 'sqlite::memory:', sql: attach '/disk/l.db' as l}";
    Files.writeString(project.resolve("attach.yaml"), attach);
    assertThat(cli.run("job", "apply", "attach.yaml").toString()).contains("always runs on");
    String onServer = "mkdir /disk/home; cd /disk/home; \"$0\" $1 --data-dir " + Machine.DATA_DIR;
    assertThat(
            servers
                .get(1)
                .succeeds(
                    onServer
                        + " -- sh -c 'uname -n; pwd'; \"$0\" sql -e 'select 6 * 7' --data-dir $2",
                    Launcher.path().toString(),
                    "run",
                    Machine.DATA_DIR))
        .contains("m2\n/disk/home\n", "42");
  }
}
