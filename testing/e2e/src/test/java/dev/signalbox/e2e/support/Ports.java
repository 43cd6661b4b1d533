package dev.signalbox.e2e.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Reserves TCP ports for servers that need their address before they start, or across a restart.
 *
 * <p>The ports are below Linux's ephemeral range, so the kernel gives them to no other socket. A
 * UDP socket with the same number is the lock against other test JVMs, of any user.
 */
public final class Ports {
  private static final int FIRST = 20_000;
  private static final int END = 30_000;

  /** Ports per reservation: a server told to listen on {@code PORT+} may use the next ones too. */
  private static final int BLOCK = 20;

  /** UDP sockets that lock the reserved ports until the JVM exits. */
  private static final List<DatagramSocket> LOCKS = new ArrayList<>();

  private Ports() {}

  public static synchronized int reserve() {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    for (int port = FIRST; port < END; port += BLOCK) {
      try {
        LOCKS.add(new DatagramSocket(port, loopback));
        new ServerSocket(port, 1, loopback).close();
        return port;
      } catch (BindException e) {
        // Reserved or in use: try the next block.
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    throw new IllegalStateException("no free port from " + FIRST + " to " + END);
  }
}
