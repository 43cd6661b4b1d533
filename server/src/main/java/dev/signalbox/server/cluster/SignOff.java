package dev.signalbox.server.cluster;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.queue.Drains;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.server.raft.replica.Replica;
import dev.signalbox.server.rpc.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Takes a stopping server out of service. Otherwise the leader would assign it tasks for a few more
 * seconds, and they would be lost without ever starting.
 *
 * @param grace how long to wait for the server's own tasks first, while it stays in service
 */
public record SignOff(Cluster cluster, Replica replica, Duration grace) implements AutoCloseable {
  /** Bounds the sign-off, because the other servers may be stopping too. */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  /** How long to wait for short tasks to end. Longer ones continue under the task supervisor. */
  private static final Duration TASKS_TIMEOUT = Duration.ofSeconds(2);

  private static final long POLL_MS = 20;

  @Override
  public void close() {
    if (grace.isPositive()) {
      finishTasks();
    }
    if (cluster.alone() || !cluster.hasLeader()) {
      return;
    }
    Thread thread = Thread.ofVirtual().name("signalbox-sign-off").start(this::run);
    try {
      thread.join(TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void finishTasks() {
    cluster.leases().stopTakingWork(false);
    WorkerId own = new WorkerId(cluster.id());
    long startNs = System.nanoTime();
    while (replica.read(state -> Drains.isBusy(state, own))
        && System.nanoTime() - startNs < grace.toNanos()) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
    }
  }

  private void run() {
    try {
      cluster.leases().stopTakingWork(true);
      handOver();
      // Commits a no-op Raft entry and waits for it. Any entry that assigns a task to this server
      // precedes it, so hasTasks() below misses no task.
      var _ =
          replica
              .commands()
              .report(new AttemptCommand.FillSlots(List.of()))
              .toCompletableFuture()
              .handle((decision, failure) -> true)
              .join();
      replica.barrier().await();
      long startNs = System.nanoTime();
      while (hasTasks() && System.nanoTime() - startNs < TASKS_TIMEOUT.toNanos()) {
        TimeUnit.MILLISECONDS.sleep(POLL_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOver() {
    try {
      cluster.handOver().transfer("");
    } catch (ServiceException e) {
      // This server is not the leader, or has no successor. An election follows if needed.
    }
  }

  private boolean hasTasks() {
    return replica.workerStatuses(0).stream()
        .anyMatch(worker -> worker.id().value().equals(cluster.id()) && worker.running() > 0);
  }
}
