package dev.signalbox.server.worker;

import dev.signalbox.api.members.v1.Held;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.Capacity;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.core.run.StopCause;
import dev.signalbox.core.run.WorkerId;
import dev.signalbox.core.validation.Engines;
import dev.signalbox.jobfile.testing.JobTest.End;
import dev.signalbox.jobfile.testing.ServerPlan;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.worker.session.Worker;
import dev.signalbox.worker.session.WorkerPort;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker of the temporary server of {@code signalbox test}. It ends stubbed attempts without
 * running them. When that command closes the server's standard input, or is killed, this worker
 * stops all tasks and the server.
 */
final class JobTestWorker implements WorkerPort {
  private static final Logger LOG = LoggerFactory.getLogger(JobTestWorker.class);
  private static final long STOP_MS_MAX = 10_000;
  private static final long GRACE_MS = 2_000;
  private static final long POLL_MS = 10;

  /** Time to wait before exit, because Docker containers are removed in the background. */
  private static final long CONTAINER_REMOVAL_MS = 1_000;

  private final ServerPlan plan;
  private final Worker worker;
  private final Executor orders;
  private final Runnable closeEngines;
  private final Map<AttemptKey, WorkerId> live = new ConcurrentHashMap<>();
  private volatile boolean usedContainers;
  private boolean stopping;

  private JobTestWorker(ServerPlan plan, Worker worker, Executor orders, Runnable closeEngines) {
    this.plan = plan;
    this.worker = worker;
    this.orders = orders;
    this.closeEngines = closeEngines;
  }

  /** Wraps the worker if {@code signalbox test} started this server; else returns it as is. */
  static WorkerPort around(
      Worker worker, ServerConfig config, Executor orders, Runnable closeEngines) {
    return plan(config)
        .<WorkerPort>map(plan -> new JobTestWorker(plan, worker, orders, closeEngines))
        .orElse(worker);
  }

  /** Adds the labels that a test's tasks ask for. */
  static List<String> labels(ServerConfig config, List<String> own) {
    return plan(config)
        .map(plan -> Stream.concat(own.stream(), plan.labels().stream()).distinct().toList())
        .orElse(own);
  }

  /** Under {@code signalbox test}, reports enough capacity that no task waits for resources. */
  static Capacity capacity(ServerConfig config, Capacity own) {
    return plan(config)
        .map(plan -> new Capacity(plan.resources(), own.stateBytes(), own.enforcement()))
        .orElse(own);
  }

  private static Optional<ServerPlan> plan(ServerConfig config) {
    Path file = config.dataDir().resolve(ServerPlan.FILE);
    try {
      return Files.exists(file)
          ? Optional.of(ServerPlan.fromBytes(Files.readAllBytes(file)))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void begin(List<Held> held) {
    // This server is new, so the assigned attempts have not started and need no recovery.
    worker.begin(List.of());
    held.forEach(this::start);
    Thread.ofPlatform().name("signalbox-test-end").daemon().start(this::exitAfterTest);
  }

  @Override
  public synchronized void start(Held attempt) {
    if (stopping) {
      return;
    }
    AttemptKey key = attempt.key();
    Optional<End> stub = plan.stub(attempt.run(), attempt.task(), key.number());
    if (stub.isEmpty()) {
      live.put(key, attempt.run().liveAttempt(attempt.task()).worker());
      if (Engines.isInContainer(attempt.run().taskSpec(attempt.task()))) {
        usedContainers = true;
      }
      worker.start(attempt);
    } else if (stub.get().equals(End.NEVER)) {
      orders.execute(() -> worker.started(key, System.currentTimeMillis()));
    } else {
      orders.execute(() -> worker.ended(key, stub.get().outcome(), 0, 0));
    }
  }

  @Override
  public void renew(long endNs) {
    worker.renew(endNs);
  }

  @Override
  public void stop(Effect.StopAttempt stop) {
    worker.stop(stop);
  }

  @Override
  public void forget(AttemptKey key) {
    worker.forget(key);
    orders.execute(() -> live.remove(key));
  }

  @Override
  public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
    return worker.input(key, part);
  }

  private void exitAfterTest() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
      stopAttempts();
      for (long ms = 0; ms < STOP_MS_MAX && !live.isEmpty(); ms += POLL_MS) {
        Thread.sleep(POLL_MS);
      }
      Thread.sleep(usedContainers ? CONTAINER_REMOVAL_MS : 0);
      // Close the engines first, or they would restart the task supervisor.
      closeEngines.run();
    } catch (IOException e) {
      LOG.warn("event=test-input-failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
      Runtime.getRuntime().halt(0);
    }
  }

  /** Stops gracefully, so that engines end queries and containers, and delete secret files. */
  private synchronized void stopAttempts() {
    stopping = true;
    live.forEach(
        (key, id) -> worker.stop(new Effect.StopAttempt(key, id, StopCause.TIMEOUT, GRACE_MS)));
  }
}
