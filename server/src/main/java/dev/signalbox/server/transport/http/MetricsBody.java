package dev.signalbox.server.transport.http;

import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import org.eclipse.jetty.http.QuotedQualityCSV;

/** Encodes the response of /metrics, for both ports that serve it. */
final class MetricsBody {
  private static final String MEDIA_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private MetricsBody() {}

  /** Returns the body, compressed if the client accepts that, and sets its headers. */
  static byte[] encode(String text, String acceptEncoding, BiConsumer<String, String> headers) {
    byte[] plain = text.getBytes(StandardCharsets.UTF_8);
    headers.accept("Content-Type", MEDIA_TYPE);
    headers.accept("Vary", "Accept-Encoding");
    if (!acceptsGzip(acceptEncoding)) {
      return plain;
    }
    headers.accept("Content-Encoding", "gzip");
    return Answers.gzip(plain);
  }

  private static boolean acceptsGzip(String acceptEncoding) {
    QuotedQualityCSV codings = new QuotedQualityCSV();
    try {
      codings.addValue(acceptEncoding);
    } catch (RuntimeException malformed) {
      return false;
    }
    return codings.getValues().stream().anyMatch("gzip"::equalsIgnoreCase);
  }
}
