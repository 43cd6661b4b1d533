package dev.signalbox.server.worker.session;

import dev.signalbox.api.members.v1.Begin;
import dev.signalbox.api.members.v1.WorkResponse;
import dev.signalbox.core.access.TaskSecrets;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.Effect;
import dev.signalbox.core.queue.QueueCommand;
import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.InputPart;
import dev.signalbox.core.run.InputTaken;
import dev.signalbox.worker.session.WorkerPort;
import io.grpc.StatusException;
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
 * The server's proxy for a remote worker in one session. Messages keep their order. They are built
 * and sent on a separate thread, because callers hold the state's lock.
 */
final class ConnectedWorker implements WorkerPort {
  private final QueueCommand.RegisterWorker worker;
  private final ServerCallStreamObserver<WorkResponse> stream;
  private final LongSupplier index;
  private final UnaryOperator<TaskSecrets> decrypt;
  private final ExecutorService sending =
      Executors.newSingleThreadExecutor(Thread.ofVirtual().name("signalbox-session").factory());

  /** Maps lease deadlines on this server's clock to the worker's clock. */
  private final Map<Long, Long> leaseEnds = new ConcurrentHashMap<>();

  /** Futures that wait for the worker to report how much of an attempt's input it has received. */
  private final Map<AttemptKey, CompletableFuture<InputTaken>> inputs = new ConcurrentHashMap<>();

  /** {@code index} gives the log index. Secrets are decrypted here: the worker has no key. */
  ConnectedWorker(
      QueueCommand.RegisterWorker worker,
      ServerCallStreamObserver<WorkResponse> stream,
      LongSupplier index,
      UnaryOperator<TaskSecrets> decrypt) {
    this.worker = worker;
    this.stream = stream;
    this.index = index;
    this.decrypt = decrypt;
  }

  QueueCommand.RegisterWorker worker() {
    return worker;
  }

  /** Records a lease's deadline on both clocks, before {@link #renew} sends it. */
  void leaseEnds(long endNs, long workersNs) {
    leaseEnds.put(endNs, workersNs);
  }

  /** Sends an empty message to confirm that the session has started. */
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
    held.forEach(each -> send(message -> message.setHeld(heldMessage(each))));
    Begin.Builder begin = Begin.newBuilder().setReadsDatasets(true).setReadsLevel5(true);
    send(message -> message.setBegin(begin.setReadsLevel(FeatureLevel.CURRENT.number())));
  }

  @Override
  public void start(Held attempt) {
    send(message -> message.setStart(heldMessage(attempt)));
  }

  private dev.signalbox.api.members.v1.Held heldMessage(Held held) {
    return SessionMessages.held(
        new Held(
            held.key(),
            held.run(),
            held.task(),
            decrypt.apply(held.secrets()),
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

  void taken(AttemptKey key, InputTaken taken) {
    CompletableFuture<InputTaken> answer = inputs.remove(key);
    if (answer != null) {
      answer.complete(taken);
    }
  }

  private void send(Consumer<WorkResponse.Builder> content) {
    long known = index.getAsLong();
    try {
      sending.execute(
          () -> {
            if (!stream.isCancelled()) {
              WorkResponse.Builder message = WorkResponse.newBuilder().setIndex(known);
              content.accept(message);
              stream.onNext(message.build());
            }
          });
    } catch (RejectedExecutionException e) {
      // The session has ended. The next one starts by sending the worker its full state.
      return;
    }
  }

  /** Tells the leaving worker that it may exit. */
  void dismiss() {
    send(message -> message.setDismissed(true));
  }

  /** Called when the worker has disconnected or opened another session. */
  void end() {
    sending.shutdown();
  }

  /** Ends the stream, so that the worker reconnects to another server. */
  void leave() {
    close(stream::onCompleted);
  }

  void fail(StatusException error) {
    close(() -> stream.onError(error));
  }

  private void close(Runnable last) {
    try {
      sending.execute(last);
    } catch (RejectedExecutionException e) {
      return; // The session has already ended.
    }
    end();
  }
}
