package dev.signalbox.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.worker.engine.container.HostPrograms;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * The Helm chart on a real Kubernetes. It takes the cluster for itself, because it needs the CPU.
 */
@Tag("slow")
@Tag("kubernetes")
@ResourceLock(KubernetesCluster.LOCK)
@Timeout(1800)
class HelmInstallTest {
  private static final List<String> TASKS = List.of("a", "b", "c", "d", "e", "f");
  private static final String[] SETTINGS = {"workers.replicas=1", "monitoring.enabled=true"};

  @TempDir Path temp;
  @RegisterExtension final KubernetesNamespace namespace = new KubernetesNamespace();
  private final List<String> started = new CopyOnWriteArrayList<>();
  private final AtomicBoolean mayEnd = new AtomicBoolean();
  private HelmRelease release;
  private HttpServer witness;
  private String token = "";

  @BeforeEach
  void prepare() throws IOException {
    HostPrograms.requireAsRoot("helm");
    release = new HelmRelease(namespace, temp);
    namespace.enforceRestricted();
    // Delete the fixture's role, whose name collides with the Helm release's.
    namespace.kubectl("delete", "role,rolebinding", "signalbox");
    witness = HttpServer.create(new InetSocketAddress(KubernetesCluster.HOST, 0), 0);
    witness.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          boolean start =
              path.startsWith("/started/") && started.add(path.substring("/started/".length()));
          exchange.sendResponseHeaders(start || mayEnd.get() ? 200 : 404, -1);
          exchange.close();
        });
    witness.start();
  }

  @AfterEach
  void remove() {
    mayEnd.set(true);
    try {
      release.uninstall();
    } finally {
      witness.stop(0);
    }
  }

  @Test
  void podTasksRunOnceThroughADeletedServerAndAnUpgrade() throws Exception {
    try {
      install();
      String run = startTasks("default", "container: " + KubernetesCluster.IMAGE);
      deleteLeader();
      upgrade();
      mayEnd.set(true);
      assertRanOnce(run);
      replaceAVolume();
      assertRanOnce(run);
      runSqlInAPodAndACommandOnTheWorker();
      rollOutTheWorkers();
    } catch (Exception | AssertionError e) {
      System.err.println(release.logs());
      throw e;
    }
  }

  private String cli(String... arguments) throws Exception {
    Launcher.Result result = release.cli(token, arguments);
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
    return result.out();
  }

  private void install() throws Exception {
    for (int i = 0; i < 3; i++) {
      release.addVolume();
    }
    String notes = release.apply(SETTINGS);
    token =
        namespace
            .kubectl(commandIn(notes, "exec signalbox-0"))
            .lines()
            .filter(line -> line.startsWith("sbt_"))
            .findAny()
            .orElseThrow();
    cli(commandIn(notes, "namespace policy set"));
    assertThat(release.cli("", "list").err()).contains("SB-AUTH-401");
    namespace.await(
        "all servers vote", () -> cli("cluster", "status").split(" votes ", -1).length == 3);
    namespace.await("poddisruptionbudget/signalbox", ".status.disruptionsAllowed", "1");
    String account = "--as=system:serviceaccount:" + namespace.name() + ":signalbox";
    assertThatThrownBy(() -> namespace.kubectl("get", "secrets", account))
        .hasMessageContaining("forbidden");
    assertThatThrownBy(() -> namespace.kubectl("get", "pods", account))
        .hasMessageContaining("forbidden");
    assertThat(
            namespace
                .kubectl("logs", "signalbox-0")
                .lines()
                .filter(line -> !line.startsWith("ready ")))
        .isNotEmpty()
        .allMatch(line -> line.startsWith("{"));
    assertThat(
            namespace.kubectl(
                "exec", "signalbox-0", "--", "wget", "-qO-", "http://127.0.0.1:7090/metrics"))
        .contains("signalbox_has_leader 1");
  }

  /** Extracts the arguments of the command that starts with {@code words} in the chart's notes. */
  private static String[] commandIn(String notes, String words) {
    String line = notes.substring(notes.indexOf(words)).lines().findFirst().orElseThrow();
    return line.replaceAll(" > .*|'", "").split(" ", -1);
  }

  private String startTasks(String jobNamespace, String place) throws Exception {
    String url = "http://" + KubernetesCluster.HOST + ":" + witness.getAddress().getPort();
    Files.writeString(
        temp.resolve("job.yaml"),
        TASKS.stream()
            .map(task -> task(task, place, url))
            .collect(Collectors.joining("", "tasks:\n", "")));
    String run = cli("submit", "--namespace", jobNamespace, "job.yaml").strip();
    namespace.await("all tasks have started", () -> started.containsAll(TASKS));
    return run;
  }

  /** A task without retries that reports its start, and counts until the URL /end succeeds. */
  private static String task(String name, String place, String witnessUrl) {
    return """
      %1$s:
        %2$s
        script: |
          wget -qO- %3$s/started/%1$s
          n=0; until wget -qO- %3$s/end 2>/dev/null; do n=$((n + 1)); echo "%1$s $n"; sleep 2; done
          echo "%1$s counted to $n"
    """
        .formatted(name, place, witnessUrl);
  }

  private void deleteLeader() throws Exception {
    Matcher leader =
        Pattern.compile("(signalbox-\\d)\\.\\S+ +leads").matcher(cli("cluster", "status"));
    assertThat(leader.find()).isTrue();
    replacePod(leader.group(1));
  }

  private void replacePod(String name) throws Exception {
    Set<String> before = podIds();
    namespace.kubectl("delete", "pod", name);
    namespace.await("the pod is replaced", () -> !before.containsAll(podIds()));
    release.awaitServers();
  }

  private Set<String> podIds() {
    return release.servers().stream()
        .map(pod -> pod.getMetadata().getUid())
        .collect(Collectors.toSet());
  }

  private void upgrade() throws Exception {
    Set<String> before = podIds();
    release.apply(SETTINGS[0], SETTINGS[1], "server.config.queues.etl.concurrency=2");
    assertThat(podIds()).hasSize(3).doesNotContainAnyElementsOf(before);
    assertThat(cli("queue", "list")).contains("etl");
  }

  private void assertRanOnce(String run) throws Exception {
    namespace.await(
        "the run has ended", () -> !release.cli(token, "status", run).out().contains("RUNNING"));
    List<String> lines = cli("fetch", run, "--follow").lines().toList();
    assertThat(cli("list")).contains("SUCCEEDED");
    assertThat(started).containsExactlyInAnyOrderElementsOf(TASKS);
    for (String task : TASKS) {
      Pattern own = Pattern.compile("\\b" + task + " (counted to )?\\d+$");
      List<String> printed =
          lines.stream()
              .flatMap(line -> own.matcher(line).results())
              .map(MatchResult::group)
              .toList();
      int count = printed.size() - 1;
      assertThat(printed)
          .hasSizeGreaterThan(2)
          .isEqualTo(
              Stream.concat(
                      IntStream.rangeClosed(1, count).mapToObj(n -> task + " " + n),
                      Stream.of(task + " counted to " + count))
                  .toList());
    }
  }

  /** Replaces the founding server's volume. That server must not start a second cluster. */
  private void replaceAVolume() throws Exception {
    assertThat(cli("cluster", "status")).containsPattern("n1 +signalbox-0");
    release.addVolume();
    namespace.kubectl("delete", "pvc", "data-signalbox-0", "--wait=false");
    replacePod("signalbox-0");
    namespace.await(
        "a new server has replaced n1",
        () -> {
          String status = release.cli(token, "cluster", "status").out();
          return status.split(" votes ", -1).length == 3 && !status.contains("n1 ");
        });
  }

  private void rollOutTheWorkers() throws Exception {
    mayEnd.set(false);
    started.clear();
    String run = startTasks("trusted", "runs-on: workers");
    String old = workerPods();
    namespace.kubectl("rollout", "restart", "deployment/signalbox-worker");
    namespace.await(
        "the old worker has been asked to stop",
        () -> namespace.kubectl("logs", old).contains("worker-leaving"));
    assertThat(cli("run", "--namespace", "trusted", "--runs-on", "workers", "--", "hostname"))
        .startsWith("signalbox-worker-")
        .doesNotContain(old);
    mayEnd.set(true);
    assertRanOnce(run);
    namespace.await("the old worker has exited", () -> !workerPods().contains(old));
  }

  private String workerPods() {
    return namespace
        .kubectl("get", "pods", "-o", "name")
        .lines()
        .filter(name -> name.startsWith("pod/signalbox-worker-"))
        .map(name -> name.substring("pod/".length()))
        .collect(Collectors.joining(" "));
  }

  private void runSqlInAPodAndACommandOnTheWorker() throws Exception {
    cli(
        "namespace",
        "policy",
        "set",
        "default",
        "--user",
        "1000",
        "--engines",
        "kubernetes",
        "--data-sources",
        "duckdb:");
    Files.writeString(
        temp.resolve("sql.yaml"),
        "{container: '%s', datasource: 'duckdb::memory:', sql: select 6 * 7000 as answer}"
            .formatted(Packages.imageName()));
    assertThat(cli("run", "sql.yaml")).contains("42000");
    cli("namespace", "policy", "set", "trusted", "--user", "server");
    assertThat(
            cli(
                    "run",
                    "--namespace",
                    "trusted",
                    "--runs-on",
                    "workers",
                    "--",
                    "sh",
                    "-c",
                    "hostname; ls /etc/signalbox/bootstrap")
                .lines())
        .satisfiesExactly(
            line -> assertThat(line).startsWith("signalbox-worker-"),
            line -> assertThat(line).isEqualTo("ca.crt"),
            line -> assertThat(line).isEqualTo("worker.secret"));
  }
}
