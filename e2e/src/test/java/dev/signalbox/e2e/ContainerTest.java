package dev.signalbox.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.SecretServiceGrpc;
import dev.signalbox.api.v1.SetValueRequest;
import dev.signalbox.worker.engine.docker.DockerDaemon;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks in containers of a real Docker daemon. */
@Tag("slow")
@Tag("docker")
class ContainerTest {
  private static final int LINES = 60;
  private static final DockerDaemon DAEMON = new DockerDaemon();

  @TempDir Path temp;

  @BeforeAll
  static void startDaemon() {
    DAEMON.begin();
  }

  @AfterAll
  static void endDaemon() {
    DAEMON.close();
  }

  @Test
  void aContainerRunsOnceAcrossKillsOfServerAndKeeper() throws Exception {
    Path seen = Files.createDirectory(temp.resolve("seen"));
    String job =
        """
        container: {image: "%s", mounts: ["%s:/seen"], network: none}
        script: |
          echo started >> /seen/witness
          for i in $(seq 1 %d); do echo line $i; sleep 0.1; done
        """
            .formatted(DockerDaemon.IMAGE, seen, LINES);
    try (ServerProcess server =
        ServerProcess.start(temp.resolve("data"), "--docker.host", DAEMON.host())) {
      Job run = server.api().run(Client.document(job));
      Await.until("the script has begun", () -> Files.exists(seen.resolve("witness")));
      server.kill();
      server.killKeeper();
      Thread.sleep(1_000);
      server.restart();

      Client.Fetched fetched = Client.fetchAll(server, run.getToken());
      assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
      assertThat(seen.resolve("witness")).hasContent("started");
      assertThat(fetched.lines())
          .isEqualTo(IntStream.rangeClosed(1, LINES).mapToObj(i -> "line " + i).toList());
      Await.until("nothing is left", () -> DAEMON.docker("ps", "-aq").isEmpty());
    }
  }

  @Test
  void aSecretIsAFileInTheContainerApartFromItsAssetsAndHiddenInItsLog() throws Exception {
    String job =
        """
        container: {image: "%s", user: "1000"}
        assets: {a.txt: text}
        secret-files: [key]
        script: ls -A "$SIGNALBOX_ASSETS"; echo "$(cat "$KEY") has $(wc -c <"$KEY")"
        """
            .formatted(DockerDaemon.IMAGE);
    try (ServerProcess server =
        ServerProcess.start(temp.resolve("data"), "--docker.host", DAEMON.host())) {
      SecretServiceGrpc.newBlockingStub(server.api().getChannel())
          .set(SetValueRequest.newBuilder().setName("key").setValue("0123456789").build());
      Job run = server.api().run(Client.document(job));
      assertThat(Client.fetchAll(server, run.getToken()).lines())
          .containsExactly("a.txt", "*** has 10");
      Await.until("nothing is left", () -> DAEMON.docker("ps", "-aq").isEmpty());
    }
  }
}
