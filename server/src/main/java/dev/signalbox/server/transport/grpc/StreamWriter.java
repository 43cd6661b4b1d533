package dev.signalbox.server.transport.grpc;

import dev.signalbox.server.rpc.Handler;
import dev.signalbox.server.rpc.Presence;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/** Writes a response stream from one thread, with backpressure and no buffer of its own. */
final class StreamWriter<T> implements Handler.Sink<T> {
  private final ServerCallStreamObserver<T> call;
  private final Presence client = new Presence();
  private final Object changed = new Object();

  /** Must be constructed before the call's handler method returns. */
  StreamWriter(StreamObserver<T> observer) {
    call = (ServerCallStreamObserver<T>) observer;
    call.setOnReadyHandler(this::signal);
    call.setOnCancelHandler(
        () -> {
          client.leave();
          signal();
        });
  }

  Presence client() {
    return client;
  }

  @Override
  public boolean put(T message) throws InterruptedException {
    awaitReady();
    if (client.left()) {
      return false;
    }
    call.onNext(message);
    return true;
  }

  @Override
  public void awaitReady() throws InterruptedException {
    synchronized (changed) {
      while (!call.isReady() && !client.left()) {
        changed.wait();
      }
    }
  }

  private void signal() {
    synchronized (changed) {
      changed.notifyAll();
    }
  }
}
