package dev.signalbox.server.transport.http;

import com.google.protobuf.Message;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.text.Quoting;
import dev.signalbox.server.rpc.Arrival;
import dev.signalbox.server.rpc.PeerConnection;
import dev.signalbox.server.rpc.Presence;
import dev.signalbox.server.rpc.ServiceException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Fields;
import org.jspecify.annotations.Nullable;

/** One request and its response, with blocking I/O. Used by the request's own thread. */
final class Exchange {
  /** The JDK copies each write into an equally large direct buffer. */
  private static final int WRITE_BYTES_MAX = 64 * 1024;

  /** The response cannot be completed, so the connection must be closed. */
  static final class Aborted extends RuntimeException {
    private static final long serialVersionUID = 1;

    Aborted(String reason) {
      super(reason, null, false, false);
    }
  }

  private final Request request;
  private final Response response;
  private final Connections.Connection connection;
  private boolean complete;
  private Consumer<Message> results = _ -> {};
  private volatile @Nullable ServiceException interruption;

  Exchange(Request request, Response response, Connections.Connection connection) {
    this.request = request;
    this.response = response;
    this.connection = connection;
  }

  String method() {
    return request.getMethod();
  }

  /** The request's path, still percent-encoded. */
  String path() {
    return Optional.ofNullable(request.getHttpURI().getPath()).orElse("");
  }

  Fields query() {
    try {
      return Request.extractQueryParameters(request, StandardCharsets.UTF_8);
    } catch (RuntimeException e) {
      throw bad("the query is not percent-encoded UTF-8");
    }
  }

  Optional<String> header(String name) {
    return name.equals(Arrival.FORWARDED_FOR)
        ? Optional.of(String.join(",", request.getHeaders().getValuesList(name)))
        : Optional.ofNullable(request.getHeaders().get(name));
  }

  /** The first value of each header, by lower-case name. */
  Map<String, String> headers() {
    Map<String, String> all = new TreeMap<>();
    request
        .getHeaders()
        .forEach(field -> all.putIfAbsent(field.getLowerCaseName(), field.getValue()));
    return all;
  }

  PeerConnection peer() {
    return connection.peer();
  }

  /** The declared size of the body in bytes; negative if there is none. */
  long contentLength() {
    return request.getLength();
  }

  boolean hasBody() {
    return contentLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
  }

  /** Rejects any coding but "chunked". Jetty would accept others without decoding them. */
  void checkTransferEncoding() {
    List<String> codings = request.getHeaders().getValuesList(HttpHeader.TRANSFER_ENCODING);
    String all = String.join(", ", codings);
    if (!codings.isEmpty() && !all.equalsIgnoreCase("chunked")) {
      throw unframed("Transfer-Encoding is not chunked but " + Quoting.quote(all));
    }
  }

  InputStream body() {
    return Request.asInputStream(request);
  }

  /** What to throw when reading {@link #body} has failed. */
  RuntimeException unreadable(Exception failure) {
    return failure instanceof HttpException || failure.getCause() instanceof HttpException
        ? unframed("the body is incomplete, or its chunks are malformed")
        : new Aborted("the client has left");
  }

  /** Rejects the request and closes the connection, because the next request's start is unknown. */
  private ServiceException unframed(String problem) {
    setHeader("Connection", "close");
    return bad(problem);
  }

  private static ServiceException bad(String problem) {
    return new ServiceException(ErrorCode.HTTP_INVALID, problem);
  }

  /** The whole request has arrived, so the request timeout no longer applies. */
  void received() {
    connection.received();
  }

  /** Announces that the connection will close if an unread body is still arriving. */
  void skipBody() {
    if (hasBody() && !request.consumeAvailable()) {
      setHeader("Connection", "close");
    }
  }

  /** Returns a handle that notifies a waiting call when the client disconnects. */
  Presence client() {
    return new Presence(connection::watch);
  }

  void onResult(Consumer<Message> listener) {
    results = listener;
  }

  /** Reports that the handler has succeeded, whether or not its response reaches the client. */
  void result(Message result) {
    results.accept(result);
  }

  void setStatus(int status) {
    response.setStatus(status);
  }

  void setHeader(String name, String value) {
    response.getHeaders().put(name, value);
  }

  void addHeader(String name, String value) {
    response.getHeaders().add(name, value);
  }

  /** Whether the status and headers have been sent. */
  boolean committed() {
    return response.isCommitted();
  }

  void send(byte[] body) {
    response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    write(body, 0, body.length, true);
  }

  /** Starts a response of unknown length. Closing it tells the client that it is complete. */
  OutputStream stream() {
    // Otherwise nginx holds events back until its buffer is full.
    setHeader("X-Accel-Buffering", "no");
    if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_1) {
      // Use chunks even with "Connection: close", so that clients can detect a truncated body.
      setHeader("Transfer-Encoding", "chunked");
    }
    boolean head = method().equals("HEAD");
    write(new byte[0], 0, 0, head);
    if (head) {
      throw new Aborted("a HEAD request needs no body");
    }
    return new BufferedOutputStream(
        new OutputStream() {
          @Override
          public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            Exchange.this.write(bytes, offset, length, false);
          }

          @Override
          public void close() {
            Exchange.this.write(new byte[0], 0, 0, true);
          }
        },
        WRITE_BYTES_MAX);
  }

  /** Makes further writes throw the reason; null allows them again. Safe from any thread. */
  void interrupt(@Nullable ServiceException reason) {
    interruption = reason;
  }

  void checkInterrupted() {
    ServiceException reason = interruption;
    if (reason != null) {
      throw reason;
    }
  }

  private void write(byte[] bytes, int offset, int length, boolean last) {
    checkInterrupted();
    try {
      int done = 0;
      do {
        int count = Math.min(WRITE_BYTES_MAX, length - done);
        ByteBuffer slice = ByteBuffer.wrap(bytes, offset + done, count);
        done += count;
        Content.Sink.write(response, last && done == length, slice);
      } while (done < length);
      complete = last;
    } catch (IOException e) {
      throw new Aborted("the client has left");
    }
  }

  /** Whether the last byte of the response has been sent. */
  boolean complete() {
    return complete;
  }

  /** Closes the connection so that the client sees an error. */
  void abort() {
    // For HTTP/1.0, send a TCP reset, because an orderly close would look like the end of the body.
    connection.close(request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0);
  }
}
