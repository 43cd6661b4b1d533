package dev.signalbox.bench;

import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.cluster.JoiningServer;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.worker.session.ServerSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Simulated workers, spread evenly over the servers of a cluster. */
final class Fleet implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Executor calls = Thread::startVirtualThread;
  private final Path outputs = BenchServer.newDataDir();
  private final List<SimulatedWorker> workers = new ArrayList<>();
  private final SimulatedWorker.Counts counts = new SimulatedWorker.Counts();

  Fleet(List<String> servers, int size, int slots) throws IOException {
    String key = new JoiningServer(servers, Optional.empty(), calls).enroll("w", "").getKey();
    for (int i = 0; i < size; i++) {
      var registration =
          new QueueCommand.RegisterWorker(new WorkerId(JoiningServer.newId("w")), slots, List.of());
      SimulatedWorker worker =
          new SimulatedWorker(
              new ServerSession.Self(registration, new AtomicLong(), outputs), counts);
      List<String> inTurn = new ArrayList<>(servers);
      Collections.rotate(inTurn, i);
      workers.add(worker);
      threads.execute(() -> worker.work(inTurn, to -> MemberChannels.connect(to, key, calls)));
    }
  }

  SimulatedWorker.Counts counts() {
    return counts;
  }

  /** Waits until every worker's lease ends after {@code timeNs}, a {@code BootClock} time. */
  void awaitLeasesBeyond(long timeNs) throws InterruptedException {
    await("leases", () -> workers.stream().allMatch(worker -> worker.hasLeaseBeyond(timeNs)));
  }

  static void await(String what, BooleanSupplier condition) throws InterruptedException {
    long beganNs = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - beganNs > TIMEOUT.toNanos()) {
        throw new IllegalStateException("timed out waiting for " + what);
      }
      Thread.sleep(20);
    }
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    threads.close();
    BenchServer.delete(outputs);
  }
}
