package dev.signalbox.worker.engine.process;

import dev.signalbox.core.codec.ByteReader;
import dev.signalbox.core.codec.ByteReader.MalformedException;
import dev.signalbox.core.codec.ByteWriter;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A connection to a supervisor. Only one thread may read, but any may write. */
final class SupervisorConnection implements AutoCloseable {
  private final SocketChannel channel;
  private final Object writing = new Object();
  private final ByteWriter out = new ByteWriter(4096);
  private final DataInputStream in;

  private SupervisorConnection(SocketChannel channel) {
    this.channel = channel;
    in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel), 64 * 1024));
  }

  /** Connects, and sends the handshake before any other thread can write. */
  static SupervisorConnection connect(Path socket) throws IOException {
    SupervisorConnection link =
        new SupervisorConnection(SocketChannel.open(UnixDomainSocketAddress.of(socket)));
    try {
      link.send(new Message.Hello(Message.VERSION));
      return link;
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  void send(Message message) throws IOException {
    synchronized (writing) {
      out.clear();
      Message.write(message, out);
      ByteBuffer bytes = ByteBuffer.wrap(out.array(), 0, out.size());
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    }
  }

  Message receive() throws IOException {
    try {
      int length = in.readInt();
      if (length < 1 || length > Message.BYTES_MAX) {
        throw new IOException("a message of " + length + " bytes");
      }
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      return Message.read(new ByteReader(bytes));
    } catch (EOFException e) {
      throw new EOFException("the task supervisor closed the connection");
    } catch (MalformedException | IllegalArgumentException e) {
      throw new IOException("malformed message from the task supervisor", e);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
