package dev.signalbox.server.transport.http;

import dev.signalbox.server.platform.tls.ServerTls;
import javax.net.ssl.SSLEngine;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Connector;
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
            // Skip Jetty's creation of an SSLEngine, which slows startup without TLS.
          }
        };
    // Jetty's host check would reject a proxy's Host header. OriginCheck validates that header.
    https.setEnsureSecureRequestCustomizer(false);
    return new DetectorConnectionFactory(https) {
      @Override
      public Connection newConnection(Connector connector, EndPoint endPoint) {
        // With protocol detection, Jetty may drop a half-closed connection before its 400.
        return tls.isOn()
            ? super.newConnection(connector, endPoint)
            : connector
                .getConnectionFactory(HttpVersion.HTTP_1_1.asString())
                .newConnection(connector, endPoint);
      }
    };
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
