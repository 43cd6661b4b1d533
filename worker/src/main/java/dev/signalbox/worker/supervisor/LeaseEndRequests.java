package dev.signalbox.worker.supervisor;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Requests that stop attempts which are not the supervisor's processes, such as containers, sent
 * when the lease ends. They are in no journal: a client that connects registers them again.
 */
final class LeaseEndRequests {
  private static final long RETRY_MS = 500;

  private final Timers timers;
  private final Map<AttemptKey, Message.AtLeaseEnd> all = new ConcurrentHashMap<>();

  /** The unanswered requests of an expired lease. Those of a later lease are not due yet. */
  private final Set<AttemptKey> due = new HashSet<>();

  private final Set<AttemptKey> inFlight = ConcurrentHashMap.newKeySet();

  private final Set<AttemptKey> failureLogged = ConcurrentHashMap.newKeySet();
  private boolean retrying;

  LeaseEndRequests(Timers timers) {
    this.timers = timers;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean hasDue() {
    return !due.isEmpty();
  }

  void add(Message.AtLeaseEnd message) {
    all.put(message.key(), message);
  }

  void forget(AttemptKey key) {
    all.remove(key);
    due.remove(key);
    failureLogged.remove(key);
  }

  /** Sends each request on its own thread, and retries until it gets a response. */
  void send() {
    due.addAll(all.keySet());
    if (!retrying) {
      sendDue();
    }
  }

  private void sendDue() {
    due.retainAll(all.keySet());
    for (Message.AtLeaseEnd message : all.values()) {
      if (due.contains(message.key()) && inFlight.add(message.key())) {
        Thread.ofPlatform().daemon().name("lease-end-request").start(() -> send(message));
      }
    }
    retrying = hasDue();
    if (retrying) {
      timers.after(RETRY_MS, this::sendDue);
    }
  }

  private void send(Message.AtLeaseEnd message) {
    try (SocketChannel channel = SocketChannel.open(address(message.address()))) {
      ByteBuffer request = ByteBuffer.wrap(message.request());
      while (request.hasRemaining()) {
        channel.write(request);
      }
      // Any response counts as delivery.
      if (channel.read(ByteBuffer.allocate(1)) > 0) {
        all.remove(message.key(), message);
      }
    } catch (IOException | RuntimeException e) {
      if (failureLogged.add(message.key())) {
        System.err.println(
            "task supervisor: cannot ask "
                + message.address()
                + " to stop "
                + message.key()
                + ": "
                + e);
      }
    } finally {
      inFlight.remove(message.key());
    }
  }

  /** A path, or HOST:PORT. */
  private static SocketAddress address(String text) {
    int colon = text.lastIndexOf(':');
    return text.startsWith("/")
        ? UnixDomainSocketAddress.of(text)
        : new InetSocketAddress(
            text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
  }
}
