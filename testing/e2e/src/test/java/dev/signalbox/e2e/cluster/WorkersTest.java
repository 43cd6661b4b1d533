package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.signalbox.api.v1.Attempt;
import dev.signalbox.api.v1.CancelRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.InputRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.JobStatus;
import dev.signalbox.api.v1.RetryPolicy;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import dev.signalbox.e2e.support.ThreeServers;
import dev.signalbox.e2e.support.WorkerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers that run nothing themselves, and two workers that do. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WorkersTest {
  private static final int LINES = 10_000;

  private Path temp;
  private ThreeServers servers;
  private WorkerProcess gpu;
  private WorkerProcess plain;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    temp = directory;
    servers = ThreeServers.spawn(temp, "--lease", "8s", "--worker.slots", "0");
    gpu = worker("gpu", servers.addresses(1), "--labels", "gpu,disk=ssd");
    plain = worker("plain", servers.addresses(2));
  }

  private WorkerProcess worker(String name, String servers, String... more) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--join", servers, "--slots", "3"));
    arguments.addAll(List.of(more));
    return WorkerProcess.start(temp.resolve(name), arguments.toArray(new String[0]));
  }

  @AfterAll
  void end() throws Exception {
    gpu.close();
    plain.close();
    servers.close();
  }

  private static RunRequest script(String text, String... labels) {
    RunRequest.Builder request = Client.script("job", text).toBuilder();
    request
        .getSpecBuilder()
        .getTasksBuilder(0)
        .addAllRunsOn(List.of(labels))
        .setRetry(RetryPolicy.newBuilder().setCount(3));
    return request.build();
  }

  private List<Attempt> attempts(Job job) {
    return run(job).getTasks(0).getAttemptsList();
  }

  private dev.signalbox.api.v1.Run run(Job job) {
    return servers.get(0).api().get(GetRequest.newBuilder().setRun(job.getId()).build());
  }

  /** Kills the server that receives the worker's output, and then the worker itself. */
  @Test
  void everyServerReturnsTheSameLinesAfterServerAndWorkerKills() throws Exception {
    Path progress = temp.resolve("progress");
    Job job =
        servers
            .get(0)
            .api()
            .run(
                script(
                    "for i in $(seq 0 99); do seq $((i * 50 + 1)) $((i * 50 + 50)); echo $i >"
                        + progress
                        + "; sleep 0.05; done; seq 5001 10000",
                    "gpu",
                    "disk=ssd"));
    Job quiet = servers.get(0).api().run(script("true", "gpu"));
    assertThat(Client.fetchAll(servers.get(0), quiet.getToken()).lines()).isEmpty();
    Await.until("a quarter is written", () -> reached(progress, 25));
    servers.get(1).kill();
    assertThat(Client.fetchAll(servers.get(2), quiet.getToken()).lines())
        .as("nobody needs the killed server to know that there is nothing")
        .isEmpty();
    Await.until("half is written", () -> reached(progress, 50));
    gpu.killAndRestart();

    List<String> all = IntStream.rangeClosed(1, LINES).mapToObj(Integer::toString).toList();
    Client.Fetched fetched = Client.fetchAll(servers.get(2), job.getToken());
    assertThat(fetched.last().getJobStatus().getCode()).isEqualTo(JobStatus.Code.SUCCEEDED);
    assertThat(attempts(job))
        .as("the worker is back within its lease")
        .extracting(Attempt::getWorker)
        .containsExactly(gpu.id());
    assertThat(fetched.lines()).isEqualTo(all);
    assertThat(Client.fetchAll(servers.get(0), job.getToken()).lines()).isEqualTo(all);
    servers.get(1).restart();
    assertThat(Client.fetchAll(servers.get(1), job.getToken()).lines()).isEqualTo(all);
  }

  @Test
  void aTasksWarningReachesItsRun() throws Exception {
    Job job =
        servers.get(0).api().run(script("echo 'signalbox_warning=few: 3' >$SIGNALBOX_VALUES"));
    Client.fetchAll(servers.get(0), job.getToken());

    assertThat(run(job).getWarningCodesList()).containsExactly("few");
  }

  private static boolean reached(Path progress, int part) throws Exception {
    String text = Files.exists(progress) ? Files.readString(progress).strip() : "";
    return !text.isEmpty() && Integer.parseInt(text) >= part;
  }

  @Test
  @Tag("exhaustive")
  void attemptsDoNotOverlapWhenAWorkerIsPaused() throws Exception {
    Path witness = temp.resolve("witness");
    Job job =
        servers
            .get(0)
            .api()
            .run(
                script(
                    // Unless it is killed, the first attempt runs long past its lease.
                    "[ $SIGNALBOX_ATTEMPT_NUMBER = 1 ] && n=300 || n=20; for i in $(seq $n); do"
                        + " echo $SIGNALBOX_ATTEMPT_NUMBER >>"
                        + witness
                        + "; sleep 0.1; done"));
    Await.until("it runs", () -> Files.exists(witness));
    WorkerProcess holder = attempts(job).getFirst().getWorker().equals(gpu.id()) ? gpu : plain;
    holder.signal("STOP");
    Await.until("it runs elsewhere", () -> Files.readAllLines(witness).contains("2"));
    // If the first attempt were still running, the lines of both would now interleave.
    int there = Files.readAllLines(witness).size();
    Await.until("it goes on", () -> Files.readAllLines(witness).size() > there + 5);
    holder.signal("CONT");
    assertThat(Client.fetchAll(servers.get(2), job.getToken()).last().getJobStatus().getCode())
        .isEqualTo(JobStatus.Code.SUCCEEDED);
    List<String> lines = Files.readAllLines(witness);
    assertThat(lines).isSorted().contains("1", "2");
    assertThat(attempts(job)).extracting(Attempt::getState).containsExactly("LOST", "SUCCEEDED");
    assertThat(attempts(job).getFirst().getMessage()).startsWith("worker w").endsWith("was lost");
  }

  /** Sends input through two servers, so at least one is not connected to the worker. */
  @Test
  @Tag("exhaustive")
  void aCommandReadsWhatItsClientSendsThroughAnyServer() throws Exception {
    RunRequest.Builder request = script("cat", "gpu").toBuilder();
    request.getSpecBuilder().getTasksBuilder(0).setInput(true).clearRetry();
    Job job = servers.get(0).api().run(request.build());
    send(servers.get(0), job, 0, "one\n", false);
    send(servers.get(2), job, 4, "two\n", true);
    assertThat(Client.fetchAll(servers.get(2), job.getToken()).lines())
        .containsExactly("one", "two");
  }

  private static void send(TestServer to, Job job, long offset, String text, boolean end)
      throws Exception {
    InputRequest part =
        InputRequest.newBuilder()
            .setRun(job.getId())
            .setOffset(offset)
            .setData(ByteString.copyFromUtf8(text))
            .setEnd(end)
            .build();
    Await.until(
        text + " is taken", () -> to.api().input(part).getOffset() == offset + text.length());
  }

  @Test
  void aTaskThatNoWorkerCanTakeWaitsAndSaysWhy() {
    Job job = servers.get(0).api().run(script("true", "tape"));
    assertThat(run(job).getMessage()).contains("waits for a worker with tape");
    var _ = servers.get(0).api().cancel(CancelRequest.newBuilder().setRun(job.getId()).build());
  }
}
