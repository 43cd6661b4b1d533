package dev.signalbox.armada;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A pool of connections to Armada that grows on demand. Proxies limit the calls per connection,
 * usually to 100 or more, and further streams would stall silently.
 */
final class Connections extends Channel implements AutoCloseable {
  private static final int CALLS_MAX = 100;

  private final Supplier<ManagedChannel> opener;
  private final List<Connection> connections = new ArrayList<>();

  /** {@code opener} supplies a channel that has not connected yet. */
  Connections(Supplier<ManagedChannel> opener) {
    this.opener = opener;
    connections.add(new Connection(opener.get()));
  }

  /** A pooled channel. The pool's lock guards its call count. */
  private static final class Connection {
    private final ManagedChannel channel;
    private int calls;

    private Connection(ManagedChannel channel) {
      this.channel = channel;
    }
  }

  @Override
  public <A, B> ClientCall<A, B> newCall(MethodDescriptor<A, B> method, CallOptions options) {
    Connection connection = take();
    return new SimpleForwardingClientCall<>(connection.channel.newCall(method, options)) {
      @Override
      public void start(Listener<B> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                release(connection);
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }

  private synchronized Connection take() {
    Connection free =
        connections.stream()
            .filter(each -> each.calls < CALLS_MAX)
            .findFirst()
            .orElseGet(
                () -> {
                  Connection more = new Connection(opener.get());
                  connections.add(more);
                  return more;
                });
    free.calls++;
    return free;
  }

  private synchronized void release(Connection connection) {
    connection.calls--;
  }

  @Override
  public String authority() {
    return connections.getFirst().channel.authority();
  }

  @Override
  public synchronized void close() {
    connections.forEach(each -> each.channel.shutdownNow());
  }
}
