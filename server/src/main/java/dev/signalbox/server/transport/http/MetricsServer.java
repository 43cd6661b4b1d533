package dev.signalbox.server.transport.http;

import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.server.rpc.Gate;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port of {@code metrics.listen}: metrics and health checks, without TLS or credentials. It has
 * no router and no dispatcher, so that no API route can appear on it.
 */
public final class MetricsServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsServer.class);
  private static final int CONNECTIONS_MAX = 1_000;
  private static final long IDLE_MS = 90_000;
  private static final List<String> PATHS =
      List.of(ServerRoutes.METRICS, ServerRoutes.LIVENESS, ServerRoutes.READINESS);

  private final Server jetty = HttpServer.newJetty();
  private final HttpServer.Served served;
  private final Gate gate;
  private final ServerConnector connector;

  private MetricsServer(HttpServer.Served served, Gate gate) {
    this.served = served;
    this.gate = gate;
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    connector = new ServerConnector(jetty, 1, 1, new HttpConnectionFactory(http));
  }

  public static MetricsServer start(InetSocketAddress address, HttpServer.Served served, Gate gate)
      throws IOException {
    MetricsServer server = new MetricsServer(served, gate);
    try {
      server.listen(address);
      return server;
    } catch (Exception e) {
      server.close();
      throw e.getCause() instanceof BindException taken ? taken : new IOException(e);
    }
  }

  private void listen(InetSocketAddress address) throws Exception {
    connector.setHost(address.getHostString());
    connector.setPort(address.getPort());
    connector.setIdleTimeout(IDLE_MS);
    connector.open();
    jetty.addConnector(connector);
    jetty.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, connector));
    jetty.setErrorHandler(new Answers()::rejectedByJetty);
    jetty.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            response.getHeaders().put("Cache-Control", "no-store");
            response.getHeaders().put("X-Content-Type-Options", "nosniff");
            response.write(true, ByteBuffer.wrap(body(request, response)), callback);
            return true;
          }
        });
    jetty.start();
    LOG.info("event=metrics-listening host={} port={}", address.getHostString(), port());
  }

  private byte[] body(Request request, Response response) {
    String path = Objects.requireNonNullElse(request.getHttpURI().getPath(), "");
    if (!PATHS.contains(path)) {
      return text(
          response,
          404,
          ErrorCode.HTTP_NOT_FOUND.message("this port serves only " + String.join(", ", PATHS)));
    }
    if (!List.of("GET", "HEAD").contains(request.getMethod())) {
      response.getHeaders().put("Allow", "GET");
      return text(response, 405, ErrorCode.HTTP_WRONG_METHOD.message("use GET for " + path));
    }
    if (path.equals(ServerRoutes.LIVENESS)) {
      return text(response, 200, "ok");
    }
    if (!gate.isOpen()) {
      return text(response, 503, Gate.starting().text());
    }
    if (path.equals(ServerRoutes.READINESS)) {
      boolean ready = ServerRoutes.isReady(served.api().get().services().cluster());
      return text(response, ready ? 200 : 503, ready ? "ready" : "not ready");
    }
    return MetricsBody.encode(
        served.metrics().text(),
        Objects.requireNonNullElse(request.getHeaders().get("Accept-Encoding"), ""),
        response.getHeaders()::put);
  }

  private static byte[] text(Response response, int status, String line) {
    response.setStatus(status);
    response.getHeaders().put("Content-Type", Route.Answer.TEXT);
    return (line + "\n").getBytes(StandardCharsets.UTF_8);
  }

  public int port() {
    return connector.getLocalPort();
  }

  @Override
  public void close() {
    try {
      jetty.stop();
      connector.close();
    } catch (Exception e) {
      LOG.warn("event=metrics-port-not-closed", e);
    }
  }
}
