package dev.signalbox.cli.http2;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call, as gRPC's PROTOCOL-HTTP2.md has it. It sends and waits on the call's executor, which
 * for a unary call is the caller's own thread. Metadata is text, one value a key.
 */
final class BlockingCall<Q, A> extends ClientCall<Q, A> {
  private static final int MESSAGE_BYTES_MAX = 80 * 1024 * 1024;

  /** Before each message: whether it is compressed, which we never offer, and its length. */
  private static final int PREFIX_BYTES = 5;

  /** The header has room for eight digits. */
  private static final long TIMEOUT_MS_MAX = 99_999_999;

  private final BlockingChannel channel;
  private final MethodDescriptor<Q, A> method;
  private final Executor executor;
  private final Deadline deadline;
  private Listener<A> listener = new Listener<>() {};
  private Metadata metadata = new Metadata();
  private @Nullable Q request;
  private Connection.@Nullable Stream stream;
  private int wanted;
  private boolean halfClosed;
  private boolean closed;

  BlockingCall(BlockingChannel channel, MethodDescriptor<Q, A> method, CallOptions options) {
    if (!method.getType().clientSendsOneMessage()) {
      throw new IllegalArgumentException(method.getFullMethodName() + " streams its requests");
    }
    this.channel = channel;
    this.method = method;
    this.executor = requireNonNullElseGet(options.getExecutor(), BlockingCall::ownThread);
    this.deadline = requireNonNull(options.getDeadline(), "the stub must have a deadline");
  }

  @Override
  public void start(Listener<A> listener, Metadata metadata) {
    this.listener = listener;
    this.metadata = metadata;
  }

  @Override
  public void sendMessage(Q message) {
    request = message;
  }

  @Override
  public void halfClose() {
    executor.execute(
        () -> {
          halfClosed = true;
          deliver();
        });
  }

  @Override
  public void request(int messages) {
    executor.execute(
        () -> {
          wanted += messages;
          deliver();
        });
  }

  /** Takes effect between messages; closing the channel ends a call at once. */
  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {
    Status status = Status.CANCELLED.withDescription(message).withCause(cause);
    executor.execute(() -> close(status, new Metadata()));
  }

  /** One thread at most, which ends by itself. */
  private static Executor ownThread() {
    ThreadFactory threads = Thread.ofPlatform().daemon().name("call").factory();
    return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
  }

  private void deliver() {
    try {
      for (; halfClosed && wanted > 0 && !closed; wanted--) {
        receive(stream == null ? send() : stream);
      }
    } catch (IOException e) {
      Status status = deadline.isExpired() ? Status.DEADLINE_EXCEEDED : Status.UNAVAILABLE;
      close(status.withDescription(e.getMessage()).withCause(e), new Metadata());
    } catch (RuntimeException | Error e) {
      // The executor would only log it, and the caller go on waiting.
      close(Status.fromThrowable(e), new Metadata());
    }
  }

  private Connection.Stream send() throws IOException {
    byte[] message = method.streamRequest(requireNonNull(request)).readAllBytes();
    Connection.Stream opened = channel.connection().open(requestHeaders(), deadline);
    stream = opened;
    ByteBuffer body = ByteBuffer.allocate(PREFIX_BYTES + message.length);
    opened.send(body.put((byte) 0).putInt(message.length).put(message).array());
    Map<String, String> headers = opened.headers();
    if (!headers.getOrDefault("content-type", "").startsWith("application/grpc")) {
      throw new IOException("the answer is not gRPC, and has status " + headers.get(":status"));
    }
    listener.onHeaders(metadata(headers));
    return opened;
  }

  private Map<String, String> requestHeaders() {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(":method", "POST");
    headers.put(":scheme", "http");
    headers.put(":path", "/" + method.getFullMethodName());
    headers.put(":authority", channel.authority());
    headers.put("content-type", "application/grpc");
    headers.put("te", "trailers");
    // Rounded up: the server must not give up before the caller does.
    long timeoutMs = Math.max(0, deadline.timeRemaining(TimeUnit.MILLISECONDS)) + 1;
    if (timeoutMs <= TIMEOUT_MS_MAX) {
      headers.put("grpc-timeout", timeoutMs + "m");
    }
    for (String name : metadata.keys()) {
      headers.put(name, requireNonNull(metadata.get(key(name))));
    }
    return headers;
  }

  private void receive(Connection.Stream answer) throws IOException {
    if (!answer.hasMore()) {
      Map<String, String> trailers = answer.headers();
      close(status(trailers), metadata(trailers));
      return;
    }
    long length = Integer.toUnsignedLong(ByteBuffer.wrap(answer.read(PREFIX_BYTES)).getInt(1));
    if (length > MESSAGE_BYTES_MAX) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription("a message of " + length + " bytes; the limit is " + MESSAGE_BYTES_MAX)
          .asRuntimeException();
    }
    listener.onMessage(method.parseResponse(new Message(answer.read((int) length))));
  }

  private void close(Status status, Metadata trailers) {
    if (closed) {
      return;
    }
    closed = true;
    if (stream != null) {
      stream.close();
    }
    listener.onClose(status, trailers);
  }

  private static Status status(Map<String, String> trailers) throws IOException {
    String code = trailers.get("grpc-status");
    if (code == null) {
      throw new IOException("the answer ends without a status");
    }
    // Encoded as in a URL, but a plus is a plus.
    String message = trailers.getOrDefault("grpc-message", "").replace("+", "%2B");
    return Status.fromCodeValue(Integer.parseInt(code))
        .withDescription(URLDecoder.decode(message, UTF_8));
  }

  private static Metadata metadata(Map<String, String> headers) {
    Metadata metadata = new Metadata();
    headers.forEach(
        (name, value) -> {
          if (!name.startsWith(":") && !name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
            metadata.put(key(name), value);
          }
        });
    return metadata;
  }

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** With its length known it is parsed in one piece. */
  private static final class Message extends ByteArrayInputStream implements KnownLength {
    Message(byte[] bytes) {
      super(bytes);
    }
  }
}
