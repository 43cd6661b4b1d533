package dev.signalbox.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.members.v1.Held;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.e2e.support.Await;
import dev.signalbox.e2e.support.Client;
import dev.signalbox.e2e.support.ThreeServers;
import dev.signalbox.server.cluster.JoiningServer;
import dev.signalbox.server.cluster.MemberChannels;
import dev.signalbox.server.worker.session.ServerSession;
import dev.signalbox.worker.posix.BootClock;
import dev.signalbox.worker.session.WorkerPort;
import io.grpc.ManagedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers, and 50 workers in this JVM that have real sessions but start no processes. */
@Tag("slow")
@Timeout(400)
@Tag("exhaustive")
class FleetFailoverTest {
  private static final int WORKERS = 50;
  private static final int SLOTS = 2;
  private static final Duration LEASE = Duration.ofMinutes(2);
  private static final Executor CALLS = Thread::startVirtualThread;

  private final List<IdleWorker> workers = new ArrayList<>();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  @AfterEach
  void stopWorkers() {
    threads.shutdownNow();
    threads.close();
  }

  @Test
  void aFailoverLosesNoLeaseAndNoAttempt(@TempDir Path temp) throws Exception {
    try (ThreeServers servers =
        ThreeServers.spawn(temp, "--worker.slots", "0", "--lease", LEASE.toSeconds() + "s")) {
      startWorkers(servers, Files.createDirectory(temp.resolve("output")));
      awaitLeasesBeyond(BootClock.nanos());
      for (int i = 0; i < WORKERS * (SLOTS - 1); i++) {
        servers.submit(Client.command("long", "sleep", "infinity"), "before-" + i);
      }
      Await.until("all tasks are assigned", () -> attempts().size() == WORKERS * (SLOTS - 1));
      List<AttemptKey> before = attempts();

      servers.leader().kill();
      // Wait until every worker has renewed its lease with the new leader. A lease that expires
      // more than one lease period from now must have been requested after the kill.
      awaitLeasesBeyond(BootClock.nanos() + LEASE.toNanos());
      for (int i = 0; i < WORKERS; i++) {
        servers.submit(Client.command("long", "sleep", "infinity"), "after-" + i);
      }

      Await.until("all slots are in use", () -> attempts().size() == WORKERS * SLOTS);
      assertThat(attempts()).containsAll(before);
      assertThat(workers).allSatisfy(worker -> assertThat(worker.losses).isEmpty());
      assertThat(ThreeServers.info(servers.leader()).getLiveRuns()).isEqualTo(WORKERS * SLOTS);
    }
  }

  private void startWorkers(ThreeServers servers, Path outputs) throws Exception {
    List<String> seeds = List.of(servers.get(0).address());
    String key = new JoiningServer(seeds, Optional.empty(), CALLS).enroll("w", "").getKey();
    for (int i = 0; i < WORKERS; i++) {
      var registration = new QueueCommand.RegisterWorker(new WorkerId("w" + i), SLOTS, List.of());
      var self = new ServerSession.Self(registration, new AtomicLong(), outputs);
      List<String> addresses = List.of(servers.addresses(i).split(",", -1));
      IdleWorker worker = new IdleWorker();
      workers.add(worker);
      var _ = threads.submit(() -> worker.work(self, addresses, key));
    }
  }

  private void awaitLeasesBeyond(long timeNs) throws Exception {
    Await.until(
        "all workers have a lease",
        () -> workers.stream().allMatch(worker -> worker.leaseEndNs - timeNs > 0));
  }

  private List<AttemptKey> attempts() {
    return workers.stream().flatMap(worker -> worker.attempts.stream()).toList();
  }

  /** A fake worker whose attempts never finish. Records any event that would have ended one. */
  private static final class IdleWorker implements WorkerPort {
    private final Set<AttemptKey> attempts = ConcurrentHashMap.newKeySet();
    private final List<String> losses = new CopyOnWriteArrayList<>();
    private volatile long leaseEndNs = BootClock.nanos();

    /** Tries the servers in turn until the thread is interrupted. */
    boolean work(ServerSession.Self self, List<String> servers, String key) throws Exception {
      for (int next = 0; ; next = (next + 1) % servers.size()) {
        ManagedChannel channel = MemberChannels.connect(servers.get(next), key, CALLS);
        try (ServerSession session = new ServerSession(self, channel, _ -> this)) {
          session.run((_, _) -> false);
        }
        Thread.sleep(100);
      }
    }

    @Override
    public void renew(long endNs) {
      if (!attempts.isEmpty() && BootClock.nanos() - leaseEndNs > 0) {
        losses.add("the lease expired");
      }
      leaseEndNs = endNs;
    }

    @Override
    public void begin(List<Held> held) {
      List<AttemptKey> keys = held.stream().map(Held::key).toList();
      if (!keys.containsAll(attempts)) {
        losses.add("a new session has only " + keys + " of " + attempts);
      }
      attempts.addAll(keys);
    }

    @Override
    public void start(Held attempt) {
      attempts.add(attempt.key());
    }

    @Override
    public void stop(Effect.StopAttempt stop) {
      losses.add("told to stop " + stop.key());
    }

    @Override
    public void forget(AttemptKey key) {
      losses.add("told to forget " + key);
    }

    @Override
    public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
      throw new UnsupportedOperationException("these tasks have no input");
    }
  }
}
