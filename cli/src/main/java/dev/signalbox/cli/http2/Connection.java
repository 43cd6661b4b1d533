package dev.signalbox.cli.http2;

import io.grpc.Deadline;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of an HTTP/2 connection. A thread of its own reads, so that the server's pings
 * are answered also while a caller is held up, as by a pager.
 */
final class Connection {
  /** How much of an answer may arrive before its caller takes it. */
  private static final int WINDOW_BYTES = 4 * 1024 * 1024;

  private static final int DEFAULT_WINDOW_BYTES = 65_535;
  private static final short ENABLE_PUSH = 2;
  private static final short INITIAL_WINDOW_SIZE = 4;
  private static final short MAX_HEADER_LIST_SIZE = 6;
  private static final int SETTING_BYTES = 6;
  private static final int CANCEL = 8;

  private final FrameSocket socket;
  private final HeaderCodec codec = new HeaderCodec();
  private final ReceiveWindow received = new ReceiveWindow(0);

  /** Streams must begin in the order of their ids. */
  private final Object opening = new Object();

  /** Guards what follows, and the streams. Never held while the socket is used. */
  private final Object lock = new Object();

  private final Map<Integer, Stream> streams = new HashMap<>();
  private int nextId = 1;
  private int sendWindow = DEFAULT_WINDOW_BYTES;
  private int initialStreamWindow = DEFAULT_WINDOW_BYTES;
  private boolean hasSettings;
  private @Nullable IOException closed;

  private Connection(FrameSocket socket) {
    this.socket = socket;
  }

  static Connection over(FrameSocket socket) {
    ByteBuffer settings = ByteBuffer.allocate(3 * SETTING_BYTES);
    settings.putShort(ENABLE_PUSH).putInt(0);
    settings.putShort(MAX_HEADER_LIST_SIZE).putInt(HeaderCodec.BYTES_MAX);
    settings.putShort(INITIAL_WINDOW_SIZE).putInt(WINDOW_BYTES);
    socket.write(new Frame(Frame.SETTINGS, 0, 0, settings.array()));
    socket.write(Frame.ofNumber(Frame.WINDOW_UPDATE, 0, WINDOW_BYTES));
    Connection connection = new Connection(socket);
    Thread.ofPlatform().daemon().name("http2").start(connection::readFrames);
    return connection;
  }

  boolean takesStreams() {
    synchronized (lock) {
      return closed == null;
    }
  }

  /** Begins a request. Its headers must fit one frame. */
  Stream open(Map<String, String> headers, Deadline deadline) throws IOException {
    byte[] block = HeaderCodec.encode(headers);
    // A server that is stopped takes connections, and would act on a request long after.
    await(() -> hasSettings || closed != null, deadline);
    synchronized (opening) {
      Stream stream;
      synchronized (lock) {
        if (closed != null) {
          throw closed;
        }
        stream = new Stream(nextId, deadline);
        streams.put(nextId, stream);
        nextId += 2;
      }
      socket.write(new Frame(Frame.HEADERS, Frame.END_HEADERS, stream.id, block));
      return stream;
    }
  }

  void close() {
    socket.close();
  }

  private void readFrames() {
    try {
      while (true) {
        Frame frame = socket.read();
        Map<String, String> headers =
            frame.type() == Frame.HEADERS ? codec.read(frame, socket) : Map.of();
        acknowledge(frame);
        synchronized (lock) {
          Stream stream = streams.get(frame.stream());
          if (stream != null) {
            stream.apply(frame, headers);
          } else if (frame.stream() == 0) {
            apply(frame);
          }
          lock.notifyAll();
        }
      }
    } catch (IOException | RuntimeException e) {
      failStreamsAfter(0, new IOException("the connection is lost", e));
      close();
    }
  }

  private void acknowledge(Frame frame) {
    if (frame.type() == Frame.DATA) {
      received.consume(frame);
    } else if (frame.type() == Frame.PING && !frame.has(Frame.ACK)) {
      socket.write(new Frame(Frame.PING, Frame.ACK, 0, frame.payload()));
    } else if (frame.type() == Frame.SETTINGS && !frame.has(Frame.ACK)) {
      socket.write(new Frame(Frame.SETTINGS, Frame.ACK, 0, new byte[0]));
    }
  }

  private void apply(Frame frame) {
    switch (frame.type()) {
      case Frame.SETTINGS -> {
        hasSettings = true;
        ByteBuffer settings = ByteBuffer.wrap(frame.payload());
        for (int at = 0; at < settings.limit(); at += SETTING_BYTES) {
          if (settings.getShort(at) == INITIAL_WINDOW_SIZE) {
            initialStreamWindow = settings.getInt(at + Short.BYTES);
          }
        }
      }
      case Frame.WINDOW_UPDATE -> sendWindow += frame.number();
      case Frame.GOAWAY -> failStreamsAfter(frame.number(), new IOException("the server leaves"));
      default -> {}
    }
  }

  private void failStreamsAfter(int lastId, IOException why) {
    synchronized (lock) {
      closed = why;
      for (Stream stream : streams.values()) {
        if (stream.id > lastId) {
          stream.fail(why);
        }
      }
      lock.notifyAll();
    }
  }

  private void await(BooleanSupplier condition, Deadline deadline) throws IOException {
    synchronized (lock) {
      while (!condition.getAsBoolean()) {
        if (deadline.isExpired()) {
          throw new SocketTimeoutException("no answer in time");
        }
        try {
          TimeUnit.NANOSECONDS.timedWait(lock, deadline.timeRemaining(TimeUnit.NANOSECONDS));
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
      }
    }
  }

  /** Lets the server send as much again as was consumed. Each is used by one thread. */
  private final class ReceiveWindow {
    private final int stream;
    private int consumedBytes;

    ReceiveWindow(int stream) {
      this.stream = stream;
    }

    void consume(Frame data) {
      consumedBytes += data.payload().length;
      if (consumedBytes >= WINDOW_BYTES / 2) {
        socket.write(Frame.ofNumber(Frame.WINDOW_UPDATE, stream, consumedBytes));
        consumedBytes = 0;
      }
    }
  }

  /** A request and its answer, for one calling thread. */
  final class Stream {
    private final int id;
    private final Deadline deadline;
    private final ReceiveWindow taken;
    private final Map<String, String> headers = new HashMap<>();
    private final Queue<Frame> data = new ArrayDeque<>();
    private ByteBuffer unread = ByteBuffer.allocate(0);

    /** Granted less sent; apart from the initial window, which the server may change. */
    private int creditBytes;

    private boolean requestEnded;
    private boolean answerEnded;
    private @Nullable IOException failure;

    private Stream(int id, Deadline deadline) {
      this.id = id;
      this.deadline = deadline;
      this.taken = new ReceiveWindow(id);
    }

    /** Sends the whole body, unless the server answers before it has all of it. */
    void send(byte[] body) throws IOException {
      for (int sent = 0; !requestEnded; ) {
        int size;
        synchronized (lock) {
          await(() -> answerEnded || sendableBytes() > 0, deadline);
          if (answerEnded) {
            return;
          }
          size = Math.min(sendableBytes(), body.length - sent);
          sendWindow -= size;
          creditBytes -= size;
        }
        byte[] part = Arrays.copyOfRange(body, sent, sent + size);
        sent += size;
        requestEnded = sent == body.length;
        socket.write(new Frame(Frame.DATA, requestEnded ? Frame.END_STREAM : 0, id, part));
      }
    }

    /** Waits for the answer's headers. After its end they include the trailers. */
    Map<String, String> headers() throws IOException {
      synchronized (lock) {
        await(() -> answerEnded || !headers.isEmpty(), deadline);
        if (headers.isEmpty() && failure != null) {
          throw failure;
        }
        return Map.copyOf(headers);
      }
    }

    /** Waits for more of the answer's body; false at its end. */
    boolean hasMore() throws IOException {
      while (!unread.hasRemaining()) {
        Frame frame;
        synchronized (lock) {
          await(() -> answerEnded || !data.isEmpty(), deadline);
          frame = data.poll();
          if (frame == null && failure != null) {
            throw failure;
          }
        }
        if (frame == null) {
          return false;
        }
        taken.consume(frame);
        unread = ByteBuffer.wrap(frame.content());
      }
      return true;
    }

    byte[] read(int length) throws IOException {
      byte[] bytes = new byte[length];
      for (int at = 0; at < length; ) {
        if (!hasMore()) {
          throw new IOException("the answer ends within a message");
        }
        int size = Math.min(unread.remaining(), length - at);
        unread.get(bytes, at, size);
        at += size;
      }
      return bytes;
    }

    void close() {
      synchronized (lock) {
        streams.remove(id);
        if (failure != null || (requestEnded && answerEnded)) {
          return;
        }
      }
      socket.write(Frame.ofNumber(Frame.RST_STREAM, id, CANCEL));
    }

    private int sendableBytes() {
      int window = Math.min(sendWindow, initialStreamWindow + creditBytes);
      return Math.min(window, Frame.PAYLOAD_BYTES_MAX);
    }

    private void apply(Frame frame, Map<String, String> decoded) {
      switch (frame.type()) {
        case Frame.HEADERS -> {
          headers.putAll(decoded);
          answerEnded |= frame.has(Frame.END_STREAM);
        }
        case Frame.DATA -> {
          data.add(frame);
          answerEnded |= frame.has(Frame.END_STREAM);
        }
        case Frame.WINDOW_UPDATE -> creditBytes += frame.number();
        case Frame.RST_STREAM -> fail(new IOException("reset with code " + frame.number()));
        default -> {}
      }
    }

    /** An answer that is complete stays good. */
    private void fail(IOException why) {
      if (!answerEnded) {
        answerEnded = true;
        failure = why;
      }
    }
  }
}
