package dev.signalbox.kubernetes.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.signalbox.server.platform.config.KubernetesConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * An API server whose answers a test writes, for faults that a real one does not have on demand.
 */
public final class FakeApiServer implements AutoCloseable {
  static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final HttpServer server;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  public FakeApiServer(HttpHandler handler) throws IOException {
    this(HttpServer.create(ANY_PORT, 0), handler);
  }

  FakeApiServer(HttpServer server, HttpHandler handler) {
    this.server = server;
    server.createContext("/", handler);
    server.setExecutor(threads);
    server.start();
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  /** Writes a kubeconfig without credentials. */
  public KubernetesConfig place(Path directory) throws IOException {
    Path file = kubeconfig(directory, "server: 'http://" + address() + "'", "");
    return new KubernetesConfig(Optional.of(file), "jobs", Optional.empty());
  }

  /**
   * Writes a kubeconfig. {@code cluster} and {@code user} are the fields of those entries, as
   * comma-separated YAML without the braces.
   */
  static Path kubeconfig(Path directory, String cluster, String user) throws IOException {
    return Files.writeString(
        directory.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: c
        contexts: [{name: c, context: {cluster: c, user: u}}]
        clusters: [{name: c, cluster: {%s}}]
        users: [{name: u, user: {%s}}]
        """
            .formatted(cluster, user));
  }

  public static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
