package dev.signalbox.e2e.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.ListRequest;
import dev.signalbox.api.v1.Run;
import dev.signalbox.api.v1.RunRequest;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.TestServer;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Load during an upgrade: long tasks, a schedule and short runs. Starts are logged to files. */
final class UpgradeLoad implements AutoCloseable {
  private static final int LONG_TASKS = 50;
  private static final Set<Status.Code> RETRIED =
      Set.of(
          Status.Code.UNAVAILABLE,
          Status.Code.UNKNOWN,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.CANCELLED);

  private final Path dir;
  private final List<ManagedChannel> channels;
  private final List<Job> longRuns = new ArrayList<>();
  private final List<Job> shortRuns = new CopyOnWriteArrayList<>();
  private final FutureTask<Boolean> submitting = new FutureTask<>(this::submitShortRuns);
  private volatile boolean stopped;

  UpgradeLoad(Path dir, List<String> servers) throws IOException {
    this.dir = Files.createDirectories(dir);
    this.channels =
        servers.stream()
            .map(address -> NettyChannelBuilder.forTarget(address).usePlaintext().build())
            .toList();
  }

  private String noting(String script) {
    return "cd " + dir + "; echo $SIGNALBOX_RUN >>started; " + script;
  }

  Path schedule() throws IOException {
    return Files.writeString(
        dir.resolve("ticks.yaml"),
        "schedule: {every: 2s, catchup: all, overlap: allow}\nscript: "
            + noting("echo $SIGNALBOX_PARAM_tick"));
  }

  void start() throws Exception {
    Files.createFile(dir.resolve("running"));
    String counts =
        noting(
            "n=0; while [ -e running ]; do n=$((n+1)); echo $n; sleep 2; done; echo $n >$SIGNALBOX_RUN");
    for (int i = 0; i < LONG_TASKS; i++) {
      longRuns.add(submit(Client.script("long", counts), i));
    }
    Await.until(
        "the long tasks run",
        () -> started().containsAll(longRuns.stream().map(Job::getId).toList()));
    Thread.ofPlatform().daemon().start(submitting);
  }

  private boolean submitShortRuns() throws Exception {
    while (!stopped) {
      shortRuns.add(submit(Client.script("short", noting("seq 100")), shortRuns.size()));
      Thread.sleep(200);
    }
    return true;
  }

  private Job submit(RunRequest request, int number) throws Exception {
    RunRequest idempotent =
        request.toBuilder().setRequestId("cli-" + request.getSpec().getName() + number).build();
    for (int server = number; ; server++) {
      ManagedChannel channel = channels.get(server % channels.size());
      try {
        return SignalboxGrpc.newBlockingStub(channel)
            .withDeadlineAfter(15, TimeUnit.SECONDS)
            .run(idempotent);
      } catch (StatusRuntimeException e) {
        if (channel.isShutdown() || !RETRIED.contains(e.getStatus().getCode())) {
          throw e;
        }
        channel.resetConnectBackoff();
        Thread.sleep(50);
      }
    }
  }

  /** Waits until more submissions have been acknowledged. */
  void awaitProgress() throws Exception {
    int before = shortRuns.size();
    Await.until(
        "runs are accepted",
        () -> submitting.isDone() ? submitting.get() : shortRuns.size() > before + 3);
  }

  private List<String> started() throws IOException {
    Path file = dir.resolve("started");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  /** Ends the load. Every run must have started once, and each server must have all its output. */
  void finishAndVerify(List<TestServer> servers) throws Exception {
    stopped = true;
    submitting.get();
    Files.delete(dir.resolve("running"));
    for (TestServer server : servers) {
      for (Job run : longRuns) {
        assertThat(output(server, run.getToken()))
            .isEqualTo(
                numbers(Integer.parseInt(Files.readString(dir.resolve(run.getId())).strip())));
      }
      for (Job run : shortRuns) {
        assertThat(output(server, run.getToken())).isEqualTo(numbers(100));
      }
    }
    List<String> all = verifiedTicks(servers.getFirst());
    Stream.concat(longRuns.stream(), shortRuns.stream()).map(Job::getId).forEach(all::add);
    assertThat(started()).doesNotHaveDuplicates().containsExactlyInAnyOrderElementsOf(all);
  }

  private static List<String> verifiedTicks(TestServer server) throws Exception {
    List<String> runs = new ArrayList<>();
    List<Instant> ticks = new ArrayList<>();
    for (Run run :
        server
            .api()
            .list(ListRequest.newBuilder().setName("ticks").setPageSize(1_000).build())
            .getRunsList()
            .reversed()) {
      runs.add(run.getId());
      ticks.add(Instant.parse(output(server, run.getId()).getFirst()));
    }
    assertThat(ticks)
        .hasSizeGreaterThan(1)
        .isEqualTo(
            Stream.iterate(ticks.getFirst(), tick -> tick.plusSeconds(2))
                .limit(ticks.size())
                .toList());
    return runs;
  }

  private static List<String> output(TestServer server, String run) throws Exception {
    Client.Fetched fetched = Client.fetchAll(server, run);
    assertThat(fetched.end()).as(run).isEqualTo("SUCCEEDED");
    return fetched.lines();
  }

  private static List<String> numbers(int last) {
    return IntStream.rangeClosed(1, last).mapToObj(Integer::toString).toList();
  }

  @Override
  public void close() throws IOException {
    stopped = true;
    channels.forEach(ManagedChannel::shutdownNow);
    Files.deleteIfExists(dir.resolve("running"));
  }
}
