package dev.signalbox.cli.http2;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one server, for blocking stubs with a deadline and calls with one request. It
 * connects when a call needs it. A call that loses its connection is UNAVAILABLE, and not repeated.
 */
public final class BlockingChannel extends Channel implements AutoCloseable {
  private final InetSocketAddress address;
  private final Duration keepAlive;
  private @Nullable Connection connection;
  private boolean closed;

  /**
   * A channel that is not connected yet.
   *
   * @param keepAlive after so much silence the server must answer a ping
   */
  public BlockingChannel(InetSocketAddress address, Duration keepAlive) {
    this.address = address;
    this.keepAlive = keepAlive;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new BlockingCall<>(this, method, options);
  }

  @Override
  public String authority() {
    String host = address.getHostString();
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
  }

  synchronized Connection connection() throws IOException {
    if (closed) {
      throw new ConnectException("the channel is closed");
    }
    // One that the server has given notice on is closed by the server, after its last call.
    if (connection == null || !connection.takesStreams()) {
      connection = Connection.over(new FrameSocket(address, keepAlive));
    }
    return connection;
  }

  /** Also ends the reader: a JVM's exit waits 300 ms for a thread that sits in a native call. */
  @Override
  public synchronized void close() {
    closed = true;
    if (connection != null) {
      connection.close();
    }
  }
}
