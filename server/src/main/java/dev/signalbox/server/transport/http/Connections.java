package dev.signalbox.server.transport.http;

import dev.signalbox.server.rpc.PeerConnection;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.worker.background.Uncaught;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds two things that Jetty lacks: a deadline for a whole request, and noticing that a client
 * disconnects while its call waits. It never reads from a socket.
 */
final class Connections implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final long ROUND_MS = 500;

  /**
   * Timeouts of a connection.
   *
   * @param request from the first byte of a request, or the start of the connection, to its last
   * @param idle between the end of a response and the next request
   */
  record Limits(Duration request, Duration idle) {
    static final Limits DEFAULT = new Limits(Duration.ofSeconds(30), Duration.ofSeconds(60));
  }

  private final Limits limits;
  private final Supplier<byte[]> timeoutResponse;
  private final Selector selector = Selector.open();
  private final Map<EndPoint, Connection> open = new ConcurrentHashMap<>();

  Connections(Limits limits, Supplier<byte[]> timeoutResponse) throws IOException {
    this.limits = limits;
    this.timeoutResponse = timeoutResponse;
  }

  void start() {
    Thread.ofPlatform().name("http-connections").daemon().start(this::run);
  }

  /** Starts the request timeout of a new connection. */
  Connection of(EndPoint endPoint) {
    EndPoint socket = endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint;
    Connection connection = open.computeIfAbsent(socket, Connection::new);
    if (endPoint instanceof EndPoint.Wrapper) {
      connection.endPoint = endPoint;
    }
    return connection;
  }

  private void run() {
    long roundNs = System.nanoTime();
    try {
      while (selector.isOpen()) {
        try {
          selector.select(key -> ((Connection) key.attachment()).readable(), ROUND_MS);
          if (System.nanoTime() - roundNs >= TimeUnit.MILLISECONDS.toNanos(ROUND_MS)) {
            roundNs = System.nanoTime();
            open.keySet().removeIf(endPoint -> !endPoint.isOpen());
            open.values().forEach(Connection::closeIfOverdue);
          }
        } catch (RuntimeException e) {
          // One connection's failure must not end the timeouts of all others.
          if (selector.isOpen()) {
            Uncaught.report(e);
          }
        }
      }
    } catch (IOException e) {
      LOG.error("event=http-timeouts-failed", e);
    }
  }

  @Override
  public void close() throws IOException {
    selector.close();
  }

  private enum Stage {
    IDLE,
    RECEIVING,
    RESPONDING
  }

  /** One client connection. Thread-safe. */
  final class Connection {
    /** With TLS, the decrypted end point once the handshake has begun. */
    private volatile EndPoint endPoint;

    private @Nullable PeerConnection peer;
    private final SocketChannel channel;
    private Stage stage = Stage.IDLE;
    private long deadlineNs = System.nanoTime() + limits.request().toNanos();
    private long bytesWhenIdle;
    private @Nullable Presence waiting;
    private boolean seenEmpty;

    private Connection(EndPoint endPoint) {
      this.endPoint = endPoint;
      this.channel = (SocketChannel) endPoint.getTransport();
    }

    synchronized PeerConnection peer() {
      if (peer == null) {
        EndPoint.SslSessionData tls = endPoint.getSslSessionData();
        Socket socket = channel.socket();
        peer =
            new PeerConnection(
                (InetSocketAddress) socket.getRemoteSocketAddress(),
                (InetSocketAddress) socket.getLocalSocketAddress(),
                tls == null ? null : tls.sslSession());
      }
      return peer;
    }

    synchronized void received() {
      stage = Stage.RESPONDING;
    }

    synchronized void responded() {
      stage = Stage.IDLE;
      deadlineNs = System.nanoTime() + limits.idle().toNanos();
      bytesWhenIdle = endPoint.getConnection().getBytesIn();
      unwatch();
    }

    private synchronized void closeIfOverdue() {
      if (stage == Stage.IDLE && endPoint.getConnection().getBytesIn() > bytesWhenIdle) {
        stage = Stage.RECEIVING;
        deadlineNs = System.nanoTime() + limits.request().toNanos();
      }
      if (stage == Stage.RESPONDING || System.nanoTime() - deadlineNs <= 0) {
        return;
      }
      try {
        if (stage == Stage.RECEIVING) {
          // No other write is in progress, so the response fits into the socket's buffer.
          endPoint.flush(ByteBuffer.wrap(timeoutResponse.get()));
        }
      } catch (IOException e) {
        LOG.debug("event=timeout-not-sent reason=\"{}\"", e.getMessage());
      }
      endPoint.close();
    }

    void close(boolean reset) {
      try {
        if (reset) {
          channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        }
      } catch (IOException e) {
        LOG.debug("event=already-closed reason=\"{}\"", e.getMessage());
      }
      endPoint.close();
    }

    /** Watches for a disconnect. A half-closed connection looks the same as a closed one. */
    synchronized void watch(Presence client) {
      try {
        channel.register(selector, SelectionKey.OP_READ, this);
        waiting = client;
        seenEmpty = false;
        selector.wakeup();
      } catch (IOException | CancelledKeyException | ClosedSelectorException closed) {
        client.leave();
      }
    }

    /**
     * Detects a disconnect: a readable socket without data is at EOF. The first such event may be
     * for data that Jetty has since read. Jetty reads nothing while a call waits, so the second
     * event is conclusive.
     */
    private synchronized void readable() {
      Presence client = waiting;
      // On a plain connection, pending data means that the client is still there. With TLS, the
      // only data that arrives during a waiting call is close_notify, so it counts as a disconnect.
      if (client == null || (!(endPoint instanceof EndPoint.Wrapper) && hasData())) {
        unwatch();
      } else if (seenEmpty) {
        unwatch();
        client.leave();
      } else {
        seenEmpty = true;
      }
    }

    private boolean hasData() {
      try {
        return channel.socket().getInputStream().available() > 0;
      } catch (IOException closed) {
        return false;
      }
    }

    private void unwatch() {
      waiting = null;
      SelectionKey key = channel.keyFor(selector);
      try {
        if (key != null) {
          key.interestOps(0);
        }
      } catch (CancelledKeyException closed) {
        LOG.debug("event=already-closed");
      }
    }
  }
}
