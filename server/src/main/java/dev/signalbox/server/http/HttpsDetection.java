package dev.signalbox.server.http;

import dev.signalbox.server.tls.ServerTls;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.jspecify.annotations.Nullable;

/** Serves HTTPS and plain HTTP on one port. Each connection gets the current certificate. */
final class HttpsDetection extends SslContextFactory.Server {
  private final ServerTls tls;

  private HttpsDetection(ServerTls tls) {
    this.tls = tls;
  }

  static ConnectionFactory factory(ServerTls tls) {
    SslConnectionFactory https =
        new SslConnectionFactory(new HttpsDetection(tls), HttpVersion.HTTP_1_1.asString()) {
          @Override
          protected void doStart() {
            // Jetty would create an engine here, which slows the start of a server without TLS.
          }

          @Override
          public Detection detect(ByteBuffer bytes) {
            return tls.isOn() ? super.detect(bytes) : Detection.NOT_RECOGNIZED;
          }
        };
    // Its host check would reject a proxy's Host header. OriginCheck validates that header.
    https.setEnsureSecureRequestCustomizer(false);
    return new DetectorConnectionFactory(https);
  }

  @Override
  public SSLEngine newSSLEngine(@Nullable String host, int port) {
    return tls.httpEngine();
  }

  @Override
  public SSLEngine newSSLEngine() {
    return tls.httpEngine();
  }
}
