package dev.signalbox.worker.engine.docker;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;

/** A proxy for a container daemon that reports an exited container as running, once. */
final class LaggingDaemon implements AutoCloseable {
  private static final String EXITED = "\"Running\":false";
  private static final String RUNNING = "\"Running\":true ";

  private final ServerSocketChannel listener =
      ServerSocketChannel.open(StandardProtocolFamily.UNIX);
  private final AtomicBoolean lagged = new AtomicBoolean();

  LaggingDaemon(Path socket, Path daemon) throws IOException {
    listener.bind(UnixDomainSocketAddress.of(socket));
    Thread.startVirtualThread(() -> accept(daemon));
  }

  boolean hasLagged() {
    return lagged.get();
  }

  private void accept(Path daemon) {
    try {
      while (listener.isOpen()) {
        SocketChannel client = listener.accept();
        SocketChannel server = SocketChannel.open(UnixDomainSocketAddress.of(daemon));
        Thread.startVirtualThread(() -> copy(client, server));
        Thread.startVirtualThread(() -> copy(server, client));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void copy(SocketChannel from, SocketChannel to) {
    ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    try (from;
        to) {
      while (from.read(buffer.clear()) >= 0) {
        String text = StandardCharsets.ISO_8859_1.decode(buffer.flip()).toString();
        if (text.contains(EXITED) && lagged.compareAndSet(false, true)) {
          text = text.replace(EXITED, RUNNING);
        }
        ByteBuffer bytes = StandardCharsets.ISO_8859_1.encode(text);
        while (bytes.hasRemaining()) {
          to.write(bytes);
        }
      }
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
