package dev.signalbox.cli.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;

/** A socket that carries frames and notices a silent peer. One thread reads, any may write. */
final class FrameSocket {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int BUFFER_BYTES = 64 * 1024;

  /** A machine that is gone refuses nothing: it is silent. */
  private static final int CONNECT_MS_MAX = 5_000;

  private final Socket socket = new Socket(Proxy.NO_PROXY);
  private final ReentrantLock writing = new ReentrantLock();
  private final DataInputStream in;

  /**
   * Connects.
   *
   * @param keepAlive after so much silence the peer is pinged, and has a third of it to answer
   */
  FrameSocket(InetSocketAddress address, Duration keepAlive) throws ConnectException {
    try {
      socket.connect(address, CONNECT_MS_MAX);
      socket.setTcpNoDelay(true);
      socket.getOutputStream().write(PREFACE.getBytes(US_ASCII));
      in = new DataInputStream(new BufferedInputStream(new PingingInput(keepAlive), BUFFER_BYTES));
    } catch (IOException e) {
      close();
      // By this class callers know that nothing was asked for.
      throw (ConnectException) new ConnectException(e.getMessage()).initCause(e);
    }
  }

  Frame read() throws IOException {
    return Frame.read(in);
  }

  void write(Frame frame) {
    writing.lock();
    try {
      socket.getOutputStream().write(frame.bytes());
    } catch (IOException e) {
      // The reader meets the same failure, but only after the answers that have arrived.
    } finally {
      writing.unlock();
    }
  }

  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing is left to do with it.
    }
  }

  private final class PingingInput extends FilterInputStream {
    private final int silenceMs;

    PingingInput(Duration keepAlive) throws IOException {
      super(socket.getInputStream());
      silenceMs = Math.toIntExact(keepAlive.toMillis());
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      try {
        socket.setSoTimeout(silenceMs);
        return super.read(into, offset, length);
      } catch (SocketTimeoutException silent) {
        // A writer that is stuck is freed only by this thread giving up, so it is not waited for.
        if (!writing.isLocked()) {
          write(new Frame(Frame.PING, 0, 0, new byte[Long.BYTES]));
        }
        socket.setSoTimeout(silenceMs / 3);
        return super.read(into, offset, length);
      }
    }
  }
}
