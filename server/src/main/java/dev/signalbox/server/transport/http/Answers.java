package dev.signalbox.server.transport.http;

import com.google.protobuf.MessageOrBuilder;
import dev.signalbox.api.v1.Error;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.ServiceException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.zip.GZIPOutputStream;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Writes HTTP responses and errors. */
final class Answers {
  static final String JSON = "application/json";

  String json(MessageOrBuilder message) {
    return JsonForm.print(message);
  }

  void send(Exchange response, MessageOrBuilder message) {
    send(response, json(message).getBytes(StandardCharsets.UTF_8));
  }

  void send(Exchange response, byte[] json) {
    guard(response);
    response.setHeader("Content-Type", JSON);
    response.send(json);
  }

  void reject(Exchange response, ServiceException e) {
    response.setStatus(e.status().http());
    if (e.status() == ErrorCode.Status.UNAUTHENTICATED
        || e.status() == ErrorCode.Status.FORBIDDEN
        || e.retryAfterMs() > 0) {
      // These errors occur before the request body is read, so discard the body.
      response.skipBody();
    }
    if (e.status() == ErrorCode.Status.UNAUTHENTICATED) {
      // Amazon SNS sends its password only after a Basic challenge.
      String scheme = e.code() == ErrorCode.WEBHOOK_UNAUTHENTICATED ? "Basic" : "Bearer";
      response.setHeader("WWW-Authenticate", scheme + " realm=\"signalbox\"");
      BrowserLogins.clearRejected(response, e);
    }
    if (e.retryAfterMs() > 0) {
      response.setHeader("Retry-After", e.retryAfterSeconds());
    }
    send(response, Error.newBuilder().setCode(e.code().id()).setMessage(e.text()).build());
  }

  void sendNothing(Exchange response) {
    response.setStatus(204);
    response.send(new byte[0]);
  }

  /** The raw HTTP response for a request that did not arrive in time. */
  byte[] tooSlow(Duration requestMax) {
    String text = "the request did not arrive within " + requestMax.toSeconds() + " s";
    String body = json(Error.newBuilder().setCode(ErrorCode.HTTP_TIMEOUT.id()).setMessage(text));
    return """
    HTTP/1.1 408 Request Timeout\r
    Connection: close\r
    Cache-Control: no-store\r
    Content-Type: application/json\r
    Content-Length: %d\r
    \r
    %s\
    """
        .formatted(body.length(), body)
        .getBytes(StandardCharsets.US_ASCII);
  }

  /** Sets the headers that disable caching, MIME sniffing and framing. */
  void guard(Exchange response) {
    response.setHeader("Cache-Control", "no-store");
    response.setHeader("X-Content-Type-Options", "nosniff");
    response.setHeader("X-Frame-Options", "DENY");
    response.setHeader("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'");
    response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
    response.setHeader("Referrer-Policy", "no-referrer");
  }

  /** Responds to a request that never reached a route. Jetty's own text may reveal too much. */
  boolean rejectedByJetty(Request request, Response response, Callback callback) {
    Error.Builder error = Error.newBuilder();
    int status = response.getStatus();
    if (status == 503) {
      error.setCode(ErrorCode.SERVER_UNAVAILABLE.id()).setMessage("this server is stopping");
    } else if (status == 500) {
      error.setCode(ErrorCode.INTERNAL.id()).setMessage("internal server error");
    } else {
      error
          .setCode(ErrorCode.HTTP_INVALID.id())
          .setMessage("this is not a valid HTTP/1.1 or HTTP/1.0 request");
      response.setStatus(status == 414 || status == 431 ? status : 400);
    }
    response.getHeaders().put("Content-Type", JSON).put("Cache-Control", "no-store");
    Content.Sink.write(response, true, json(error), callback);
    return true;
  }

  static byte[] gzip(byte[] plain) {
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
      out.write(plain);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return compressed.toByteArray();
  }
}
