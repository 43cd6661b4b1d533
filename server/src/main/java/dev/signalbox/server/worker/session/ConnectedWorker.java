package dev.signalbox.server.worker.session;

import dev.signalbox.api.members.v1.Begin;
import dev.signalbox.api.members.v1.WorkResponse;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.worker.session.WorkerPort;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * A worker at the other end of a session. It is told all in the order in which this server learned
 * it; messages are made and sent on a thread of their own, for who tells holds the state's lock.
 */
final class ConnectedWorker implements WorkerPort {
  private final QueueCommand.RegisterWorker worker;
  private final ServerCallStreamObserver<WorkResponse> stream;
  private final LongSupplier index;
  private final UnaryOperator<TaskSecrets> opening;
  private final ExecutorService sending =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("signalbox-session").factory());

  /** What the worker's clock will say when a lease ends, by what ours will. */
  private final Map<Long, Long> leaseEnds = new ConcurrentHashMap<>();

  /** Who waits to hear how far an attempt's input is. */
  private final Map<AttemptKey, CompletableFuture<InputTaken>> inputs = new ConcurrentHashMap<>();

  /**
   * @param index how far this server knows the log
   * @param opening opens the secrets of an attempt, for which the worker has no key
   */
  ConnectedWorker(
      QueueCommand.RegisterWorker worker,
      ServerCallStreamObserver<WorkResponse> stream,
      LongSupplier index,
      UnaryOperator<TaskSecrets> opening) {
    this.worker = worker;
    this.stream = stream;
    this.index = index;
    this.opening = opening;
  }

  QueueCommand.RegisterWorker worker() {
    return worker;
  }

  /** A lease is about to be told that ends then, by our clock and by the worker's. */
  void leaseEnds(long endNs, long workersNs) {
    leaseEnds.put(endNs, workersNs);
  }

  /** Says that the session has begun. */
  void greet() {
    send(message -> {});
  }

  @Override
  public void renew(long endNs) {
    Long workersNs = leaseEnds.remove(endNs);
    if (workersNs != null) {
      send(message -> message.setLeaseEndNs(workersNs));
    }
  }

  @Override
  public void begin(List<Held> held) {
    held.forEach(each -> send(message -> message.setHeld(told(each))));
    send(
        message ->
            message.setBegin(Begin.newBuilder().setReadsDatasets(true).setReadsLevel5(true)));
  }

  @Override
  public void start(Held attempt) {
    send(message -> message.setStart(told(attempt)));
  }

  private dev.signalbox.api.members.v1.Held told(Held held) {
    return SessionMessages.held(
        new Held(
            held.key(),
            held.run(),
            held.task(),
            opening.apply(held.secrets()),
            held.files(),
            held.policy(),
            held.logTimes(),
            held.environment(),
            held.needsCredentials()));
  }

  @Override
  public void stop(Effect.StopAttempt stop) {
    send(message -> message.setStop(SessionMessages.stop(stop)));
  }

  @Override
  public void forget(AttemptKey key) {
    inputs.remove(key);
    send(message -> message.setForget(SessionMessages.attempt(key)));
  }

  @Override
  public CompletionStage<InputTaken> input(AttemptKey key, InputPart part) {
    CompletableFuture<InputTaken> answer =
        inputs.computeIfAbsent(key, asked -> new CompletableFuture<>());
    send(message -> message.setInput(SessionMessages.input(key, part)));
    return answer;
  }

  /** So far it has taken what one of its attempts reads. */
  void taken(AttemptKey key, InputTaken taken) {
    CompletableFuture<InputTaken> answer = inputs.remove(key);
    if (answer != null) {
      answer.complete(taken);
    }
  }

  private void send(Consumer<WorkResponse.Builder> told) {
    long known = index.getAsLong();
    try {
      sending.execute(
          () -> {
            if (!stream.isCancelled()) {
              WorkResponse.Builder message = WorkResponse.newBuilder().setIndex(known);
              told.accept(message);
              stream.onNext(message.build());
            }
          });
    } catch (RejectedExecutionException e) {
      // The session is over: the next one begins with all that the worker must know.
      return;
    }
  }

  /** The worker is gone, or has another session. */
  void end() {
    sending.shutdown();
  }

  /** Sends the worker to another server. */
  void leave() {
    try {
      sending.execute(stream::onCompleted);
    } catch (RejectedExecutionException e) {
      return; // It has gone already.
    }
    end();
  }
}
