package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Job;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ClusterClient;
import dev.signalbox.e2e.support.Launcher;
import dev.signalbox.e2e.support.Shell;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.WorkerProcess;
import dev.signalbox.kubernetes.pod.KubernetesCluster;
import dev.signalbox.kubernetes.pod.KubernetesNamespace;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Assets and artifacts between processes, a real Docker daemon and a real Kubernetes. */
@Tag("slow")
@Tag("kubernetes")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(600)
class FilesInContainersTest {
  private static final long BYTES = Boolean.getBoolean("signalbox.test.long") ? 1L << 30 : 20 << 20;

  @TempDir Path temp;
  @RegisterExtension final KubernetesNamespace namespace = new KubernetesNamespace();

  private String[] withEngines(String... more) {
    return Stream.concat(
            Stream.of(
                "--docker.host=" + DockerDaemon.shared().host(),
                "--kubernetes.namespace=" + namespace.name(),
                "--kubernetes.config=" + namespace.cluster().serversKubeconfig()),
            Stream.of(more))
        .toArray(String[]::new);
  }

  private String withImages(String job) {
    return job.replace("DOCKER", DockerDaemon.IMAGE)
        .replace("POD", KubernetesCluster.IMAGE)
        .replace("TEMP", temp.toString());
  }

  private Launcher.Result run(TestServer server, String job) throws Exception {
    Path file = Files.writeString(temp.resolve("job.yaml"), withImages(job));
    return ClusterClient.of(server).run("run", file.toString());
  }

  @Test
  void filesGoFromAProcessThroughAContainerAndAPodAndBack() throws Exception {
    Shell.run("head -c $1 /dev/urandom >\"$0\"/large", temp.toString(), "" + BYTES).orThrow();
    Files.writeString(temp.resolve("small.sh"), "echo $1 >>'out/é t'/trail\n");
    String job =
        """
        assets: [large, small.sh]
        tasks:
          process: {script: "mkdir -p 'out/é t'; sh small.sh process", artifacts: out}
          docker:
            needs: process
            container: {image: DOCKER, user: '1000'}
            workdir: .
            script: set -e; sh small.sh docker; cp large out/1.bin; ln out/1.bin out/2.bin
            artifacts: ['out/é t', 'out/1*']
          pod:
            needs: docker
            container: {image: POD, user: '1001'}
            runs-on: kubernetes
            script: |
              set -e; cmp out/1.bin $SIGNALBOX_ASSETS/large; test ! -e out/2.bin
              sh $SIGNALBOX_ASSETS/small.sh pod; mv out/1.bin 3.bin; echo n=3 >>$SIGNALBOX_VALUES
            artifacts: ['**/*.bin', 'out/é t/trail']
          back:
            needs: pod
            script: set -e; cmp large $N.bin; test ! -e out/1.bin; echo $(cat out/*/trail)
            env: {N: '${tasks.pod.n}'}
        """;
    try (TestServer server = TestServer.spawn(temp.resolve("data"), withEngines())) {
      Launcher.Result result = run(server, job);
      assertThat(result.out()).as(result.err()).contains("process docker pod");
      namespace.await("nothing is left", () -> namespace.pollPods(pods -> pods.isEmpty()));
    }
  }

  @Test
  void pythonTasksInstallAndRunInAContainerAndAPod() throws Exception {
    Files.writeString(temp.resolve("requirements.txt"), "");
    Files.writeString(
        temp.resolve("steps.py"),
        "import sys\ndef add(n: int): return {'n': n + 1, 'venv': sys.prefix != sys.base_prefix}");
    // The images have only busybox, so they borrow this machine's Python.
    String mounts =
        Stream.of("/usr", "/lib", "/lib64")
            .filter(path -> Files.exists(Path.of(path)))
            .map(path -> "'%s:%<s:ro'".formatted(path))
            .collect(Collectors.joining(", "));
    String job =
        """
    assets: {paths: [steps.py, requirements.txt]}
    defaults: {env: {PATH: '/usr/bin:/bin'}}
    tasks:
      docker:
        python: steps:add
        params: {n: 1}
        container: {image: DOCKER, user: '1000', mounts: [%s]}
      pod:
        needs: docker
        python: steps:add
        params: {n: '${tasks.docker.n}'}
        container: {image: POD, mounts: [%<s]}
        runs-on: kubernetes
      show: {needs: pod, command: [echo, 'got ${tasks.pod.n} ${tasks.pod.venv}']}
    """
            .formatted(mounts);
    try (TestServer server = TestServer.spawn(temp.resolve("data"), withEngines())) {
      Launcher.Result result = run(server, job);
      assertThat(result.out()).as(result.err()).contains("got 3 true");
    }
  }

  @Test
  void failuresAreReportedAsOnAServer() throws Exception {
    String tasks =
        """
        tasks:
          fails: {script: echo why >log; exit 3, artifacts: log}
          forgets: {script: 'true', artifacts: out/report}
          links: {script: ln -s /etc/passwd link, artifacts: link}
          hangs: {script: 'trap "echo bye; exit" TERM; echo >a; sleep 600 & wait', artifacts: a, timeout: 20s}
          make: {script: echo 7 >n, artifacts: n}
          reads: {needs: make, workdir: /tmp, command: [cat, n]}
        """;
    try (TestServer server = TestServer.spawn(temp.resolve("data"), withEngines())) {
      ClusterClient cli = ClusterClient.of(server);
      var runs =
          Stream.of("{container: DOCKER}", "{container: POD, runs-on: kubernetes}")
              .map(place -> withImages("defaults: " + place + "\n" + tasks))
              .map(job -> server.api().run(Client.document(job)))
              .toList();
      for (Job run : runs) {
        assertThat(Client.fetchAll(server, run.getToken()).lines()).contains("7");
        assertThat(cli.succeeds("status", run.getId()))
            .contains("exit code 3", "SB-FILE-404", "SB-FILE-400: link is a link", "timed out");
        assertThat(cli.succeeds("artifacts", run.getId(), "log", "--print")).isEqualTo("why\n");
      }
    }
  }

  @Test
  void anotherWorkerCollectsTheArtifactsOfAnAdoptedPod() throws Exception {
    String job =
        """
        tasks:
          make:
            container: {image: POD, mounts: ['TEMP/seen:/seen']}
            runs-on: kubernetes
            script: echo started >>/seen/witness; until test -e /seen/go; do sleep 0.1; done; echo 7 >n
            artifacts: n
          use: {needs: make, script: cat n, runs-on: server}
        """;
    Path seen = Files.createDirectory(temp.resolve("seen"));
    try (TestServer server = TestServer.spawn(temp.resolve("data"), "--lease", "8s")) {
      String[] arguments = withEngines("--join", server.address());
      Job run = server.api().run(Client.document(withImages(job)));
      try (var _ = WorkerProcess.start(temp.resolve("first"), arguments)) {
        namespace.await("the script has begun", () -> Files.exists(seen.resolve("witness")));
      }
      Files.createFile(seen.resolve("go"));
      try (var _ = WorkerProcess.start(temp.resolve("second"), arguments)) {
        assertThat(Client.fetchAll(server, run.getToken()).lines()).endsWith("7");
        assertThat(seen.resolve("witness")).hasContent("started");
      }
    }
  }
}
