package dev.signalbox.server.transport.grpc;

import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Queues the events of a call that waits for the server's start, until its handler exists. */
final class HeldCall<A> extends ServerCall.Listener<A> {
  private final Queue<Consumer<ServerCall.Listener<A>>> early = new ArrayDeque<>();
  private ServerCall.@Nullable Listener<A> handler;

  void begin(Supplier<ServerCall.Listener<A>> start) {
    // Events that arrive during start.get() are queued too.
    ServerCall.Listener<A> started = start.get();
    synchronized (this) {
      for (var event = early.poll(); event != null; event = early.poll()) {
        event.accept(started);
      }
      handler = started;
    }
  }

  private synchronized void deliver(Consumer<ServerCall.Listener<A>> event) {
    if (handler == null) {
      early.add(event);
    } else {
      event.accept(handler);
    }
  }

  @Override
  public void onMessage(A message) {
    deliver(to -> to.onMessage(message));
  }

  @Override
  public void onHalfClose() {
    deliver(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onCancel() {
    deliver(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    deliver(ServerCall.Listener::onComplete);
  }

  @Override
  public void onReady() {
    deliver(ServerCall.Listener::onReady);
  }
}
