package dev.signalbox.e2e.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tasks in containers of a real Docker daemon. */
@Tag("slow")
@Tag("docker")
@Execution(ExecutionMode.CONCURRENT)
@Timeout(300)
class ContainerTest {
  private static final int LINES = 60;

  private final DockerDaemon daemon = DockerDaemon.shared();

  @TempDir Path temp;

  /** Other tests have containers on the same daemon. */
  private String containersOf(String job) {
    return daemon.docker("ps", "-aq", "--filter=label=dev.signalbox.job=" + job);
  }

  @Test
  void aContainerRunsOnceAcrossKillsOfServerAndSupervisor() throws Exception {
    Path seen = Files.createDirectory(temp.resolve("seen"));
    String job =
        """
        name: survivor
        container: {image: "%s", mounts: ["%s:/seen"], network: none}
        script: |
          echo started >> /seen/witness
          for i in $(seq 1 %d); do echo line $i; sleep 0.1; done
        """
            .formatted(DockerDaemon.IMAGE, seen, LINES);
    try (TestServer server =
        TestServer.spawn(temp.resolve("data"), "--docker.host", daemon.host())) {
      Job run = server.api().run(Client.document(job));
      Await.until("the script has begun", () -> Files.exists(seen.resolve("witness")));
      server.kill();
      server.killSupervisor();
      assertThat(containersOf("survivor")).isNotEmpty();
      Thread.sleep(1_000);
      server.restart();

      Client.Fetched fetched = Client.fetchAll(server, run.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(seen.resolve("witness")).hasContent("started");
      assertThat(fetched.lines())
          .isEqualTo(IntStream.rangeClosed(1, LINES).mapToObj(i -> "line " + i).toList());
      Await.until("nothing is left", () -> containersOf("survivor").isEmpty());
    }
  }

  @Test
  void aSecretIsAFileInTheContainerApartFromItsAssetsAndHiddenInItsLog() throws Exception {
    String job =
        """
        name: secretive
        container: {image: "%s", user: "1000"}
        assets: {a.txt: text}
        secret-files: [key]
        script: ls -A "$SIGNALBOX_ASSETS"; echo "$(cat "$KEY") has $(wc -c <"$KEY")"
        """
            .formatted(DockerDaemon.IMAGE);
    try (TestServer server =
        TestServer.spawn(temp.resolve("data"), "--docker.host", daemon.host())) {
      SecretServiceGrpc.newBlockingStub(server.api().getChannel())
          .set(SetValueRequest.newBuilder().setName("key").setValue("0123456789").build());
      Job run = server.api().run(Client.document(job));
      assertThat(Client.fetchAll(server, run.getToken()).lines())
          .containsExactly("a.txt", "*** has 10");
      Await.until("nothing is left", () -> containersOf("secretive").isEmpty());
    }
  }
}
