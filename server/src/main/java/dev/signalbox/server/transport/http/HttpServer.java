package dev.signalbox.server.transport.http;

import com.google.common.base.Suppliers;
import dev.signalbox.server.platform.metrics.Metrics;
import dev.signalbox.server.platform.tls.Binding;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.Api;
import dev.signalbox.server.service.Services;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.ByteBufferPool;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.io.RetainableByteBuffer;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.handler.GracefulHandler;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The HTTP server, on Jetty. Each request has its own virtual thread. */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
  private static final int CONNECTIONS_MAX = 10_000;
  private static final int BACKLOG = 1024;
  private static final int HEADERS_BYTES_MAX = 32 * 1024;
  private static final int PLATFORM_THREADS_MAX = 16;
  private static final long DRAIN_MS_MAX = 500;

  private final Server jetty = newJetty();
  private final GracefulHandler requests = new GracefulHandler();
  private final ServerConnector connector;
  private final Connections connections;

  /** What to serve. {@code api} is first called during a request, and may block. */
  public record Served(Supplier<Api> api, Metrics metrics) {}

  private HttpServer(ServerTls tls, Connections connections) {
    this.connector = connector(jetty, tls);
    this.connections = connections;
  }

  /** Clients may use {@code hostNames} for this host, besides IP addresses and localhost. */
  public static HttpServer start(
      Binding binding, List<String> hostNames, Served served, Dispatcher dispatcher)
      throws IOException {
    return start(binding, hostNames, served, dispatcher, Connections.Limits.DEFAULT);
  }

  static HttpServer start(
      Binding binding,
      List<String> hostNames,
      Served served,
      Dispatcher dispatcher,
      Connections.Limits limits)
      throws IOException {
    Gate gate = dispatcher.gate();
    Supplier<Services> services = () -> served.api().get().services();
    Answers answers = new Answers();
    // Build the routes on the first request, because they load all protobuf descriptors.
    Supplier<List<Route>> routes = Suppliers.memoize(() -> routes(served, answers, gate.limits()));
    Router router =
        new Router(
            new OriginCheck(hostNames),
            dispatcher,
            () -> services.get().fetches().pages(),
            routes,
            answers);
    HttpServer server =
        new HttpServer(
            binding.tls(), new Connections(limits, () -> answers.tooSlow(limits.request())));
    try {
      server.listen(binding.address(), router, answers);
      return server;
    } catch (Exception e) {
      server.close();
      throw e.getCause() instanceof BindException taken ? taken : new IOException(e);
    }
  }

  private static List<Route> routes(Served served, Answers answers, ServiceLimits limits) {
    Api api = served.api().get();
    List<Route> routes =
        new ArrayList<>(new RestBinding(api.services(), answers).routes(api.operations()));
    Supplier<byte[]> openApi =
        Suppliers.memoize(() -> new OpenApi(new SchemaBounds(limits)).document(routes));
    routes.addAll(
        new ServerRoutes(api.services().cluster(), answers, served.metrics(), openApi).routes());
    return routes;
  }

  /**
   * Buffers are not pooled. After a malformed request, Jetty 12.1 can read into a buffer that it
   * has released, which would corrupt the request of the connection that got the buffer next.
   */
  static Server newJetty() {
    ByteBufferPool unpooled =
        new ByteBufferPool.NonPooling() {
          @Override
          public RetainableByteBuffer.Mutable acquire(int size, boolean direct) {
            return super.acquire(size, false);
          }
        };
    return new Server(threads(), null, unpooled);
  }

  private static QueuedThreadPool threads() {
    QueuedThreadPool threads = new QueuedThreadPool(PLATFORM_THREADS_MAX, 1);
    threads.setName("http");
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setVirtualThreadsExecutor(
        Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("http-call-", 0).factory()));
    return threads;
  }

  private static ServerConnector connector(Server jetty, ServerTls tls) {
    HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setRequestHeaderSize(HEADERS_BYTES_MAX);
    http.setMaxResponseHeaderSize(HEADERS_BYTES_MAX);
    // A job name in a path has %2F for its slash. Routes match the path before it is decoded.
    http.setUriCompliance(UriCompliance.LEGACY);
    ServerConnector connector =
        new ServerConnector(
            jetty, 1, 1, HttpsDetection.factory(tls), new HttpConnectionFactory(http));
    connector.setAcceptQueueSize(BACKLOG);
    // The Connections class enforces the timeouts instead.
    connector.setIdleTimeout(0);
    return connector;
  }

  private void listen(InetSocketAddress address, Router router, Answers answers) throws Exception {
    connector.setHost(address.getHostString());
    connector.setPort(address.getPort());
    connector.open();
    connector.addEventListener(
        new Connection.Listener() {
          @Override
          public void onOpened(Connection connection) {
            var _ = connections.of(connection.getEndPoint());
          }
        });
    requests.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(Request request, Response response, Callback callback) {
            serve(router, request, response, callback);
            return true;
          }
        });
    jetty.addConnector(connector);
    jetty.addBean(new NetworkConnectionLimit(CONNECTIONS_MAX, connector));
    jetty.setHandler(requests);
    jetty.setErrorHandler(answers::rejectedByJetty);
    jetty.start();
    connections.start();
  }

  private void serve(Router router, Request request, Response response, Callback callback) {
    Connections.Connection connection =
        connections.of(request.getConnectionMetaData().getConnection().getEndPoint());
    Exchange exchange = new Exchange(request, response, connection);
    try {
      router.handle(exchange);
    } catch (Exchange.Aborted e) {
      LOG.debug("event=http-aborted reason=\"{}\"", e.getMessage());
    } finally {
      connection.responded();
    }
    if (exchange.complete()) {
      callback.succeeded();
    } else {
      exchange.abort();
      callback.failed(new EofException());
    }
  }

  public int port() {
    return connector.getLocalPort();
  }

  /** Wake long-polling calls first with {@code Wakeups.close}. */
  @Override
  public void close() {
    try (connections) {
      requests
          .shutdown()
          .copy()
          .completeOnTimeout(null, DRAIN_MS_MAX, TimeUnit.MILLISECONDS)
          .join();
      jetty.stop();
      connector.close();
    } catch (Exception e) {
      LOG.warn("event=http-not-stopped", e);
    }
  }
}
