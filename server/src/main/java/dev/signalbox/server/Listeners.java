package dev.signalbox.server;

import com.google.common.base.Suppliers;
import dev.signalbox.server.access.Caller;
import dev.signalbox.server.access.Gate;
import dev.signalbox.server.config.Address;
import dev.signalbox.server.config.ServerConfig;
import dev.signalbox.server.grpc.GrpcServer;
import dev.signalbox.server.http.HttpServer;
import dev.signalbox.server.http.MetricsServer;
import dev.signalbox.server.logging.Logging;
import dev.signalbox.server.metrics.CallMetrics;
import dev.signalbox.server.metrics.Metrics;
import dev.signalbox.server.metrics.ServerMetrics;
import dev.signalbox.server.operation.AccessLog;
import dev.signalbox.server.operation.Dispatcher;
import dev.signalbox.server.operation.OperationTable;
import dev.signalbox.server.runtime.CannotListenException;
import dev.signalbox.server.runtime.FatalErrors;
import dev.signalbox.server.service.Api;
import dev.signalbox.server.tls.Binding;
import dev.signalbox.server.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The ports, which come up on a thread of their own, beside all that they will serve: each call is
 * refused at the gate until the server is ready.
 */
final class Listeners implements AutoCloseable {
  private final ServerConfig.Listen config;
  private final CompletableFuture<ApiParts> parts = new CompletableFuture<>();
  private final CompletableFuture<HttpServer> http;
  private final CompletableFuture<GrpcServer> grpc;
  private final CompletableFuture<Optional<MetricsServer>> metricsPort;
  private final Metrics metrics;
  private final List<Consumer<OperationTable>> handlers = new CopyOnWriteArrayList<>();
  private final Dispatcher dispatcher;
  private boolean closed;

  Listeners(
      ServerConfig.Listen config,
      List<String> hostNames,
      ServerTls tls,
      Gate gate,
      Executor blocking) {
    this.config = config;
    Supplier<Api> api = Suppliers.memoize(this::api);
    dispatcher =
        new Dispatcher(
            gate,
            Suppliers.memoize(() -> parts.join().security().authenticator()),
            AccessLog::write);
    metrics = new Metrics(config.metrics().seriesMax());
    CallMetrics calls = new CallMetrics(config.metrics().seriesMax());
    dispatcher.observe(calls);
    metrics.add(calls::collect);
    metrics.add(scrape -> ServerMetrics.certificates(tls.certificates(), scrape));
    HttpServer.Served served = new HttpServer.Served(api, metrics);
    Executor starter = task -> Thread.ofPlatform().name("signalbox-listen").start(task);
    http =
        CompletableFuture.supplyAsync(
            () -> {
              Logging.quietJdk();
              return listen(
                  config.http(),
                  "http",
                  socket ->
                      HttpServer.start(new Binding(socket, tls), hostNames, served, dispatcher));
            },
            starter);
    metricsPort = http.thenApply(first -> listenForMetrics(served, gate));
    grpc =
        metricsPort.thenApply(
            first ->
                listen(
                    config.grpc(),
                    "listen",
                    socket ->
                        GrpcServer.start(
                            new Binding(socket, tls),
                            api,
                            dispatcher,
                            FatalErrors.exempt(blocking))));
  }

  private Optional<MetricsServer> listenForMetrics(HttpServer.Served served, Gate gate) {
    Opening<MetricsServer> opening = socket -> MetricsServer.start(socket, served, gate);
    return config.metrics().listen().map(address -> listen(address, "metrics.listen", opening));
  }

  /** Supplies what the ports serve. The gRPC port waits for it. */
  void serve(ApiParts served) {
    metrics.add(served.armada()::metrics);
    metrics.add(
        scrape ->
            ServerMetrics.collect(served.services().cluster().serverInfo(Caller.NOBODY), scrape));
    parts.complete(served);
  }

  /** Adds handlers to those of the parts. Must precede {@link #serve}. */
  void addHandlers(Consumer<OperationTable> registration) {
    handlers.add(registration);
  }

  private Api api() {
    Api api = parts.join().api();
    handlers.forEach(registration -> registration.accept(api.operations()));
    return api;
  }

  Dispatcher dispatcher() {
    return dispatcher;
  }

  Metrics metrics() {
    return metrics;
  }

  private interface Opening<S> {
    S at(InetSocketAddress socket) throws IOException;
  }

  /** Who wants one of several ports tries them here, where none can be taken in between. */
  private static <S> S listen(Address address, String option, Opening<S> opening) {
    IOException taken = new IOException("it has no port");
    for (int port : address.ports().toArray()) {
      try {
        return opening.at(new InetSocketAddress(address.host(), port));
      } catch (IOException e) {
        taken = e;
      }
    }
    throw refused(address, option, taken.getCause() == null ? taken : taken.getCause());
  }

  private static CompletionException refused(Address address, String option, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    // The native transport begins with the name of the system call.
    String why = message.substring(message.lastIndexOf(": ") + 1).strip();
    return new CompletionException(
        new CannotListenException(
            "cannot listen on " + address + ": " + why + "; choose another --" + option));
  }

  /**
   * Throws if one of them is known to have failed.
   *
   * @throws IOException if an address cannot be listened at
   */
  void check() throws IOException {
    if (grpc.isCompletedExceptionally()) {
      await();
    }
  }

  /**
   * Waits until all listen.
   *
   * @throws IOException if an address cannot be listened at
   */
  void await() throws IOException {
    try {
      grpc.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException refused ? refused : new IOException(e.getCause());
    }
  }

  /** Health says from now on that calls are answered. */
  void serving() {
    grpc.join().serving();
  }

  /** Answers who waits for news of other systems. */
  void wake() {
    parts.join().armada().wake();
  }

  /** Where gRPC is served, with the port that was taken. */
  Address grpcAddress() {
    return new Address(config.grpc().host(), grpc.join().port());
  }

  /** Where HTTP is served, with the port that was taken. */
  Address httpAddress() {
    return new Address(config.http().host(), http.join().port());
  }

  /** Once; again is harmless. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    // Whoever is still coming up is waited for, and closed.
    parts.cancel(false);
    grpc.handle((server, failure) -> server).thenAccept(Listeners::closeIfThere).join();
    metricsPort.exceptionally(failure -> Optional.empty()).join().ifPresent(MetricsServer::close);
    http.handle((server, failure) -> server).thenAccept(Listeners::closeIfThere).join();
  }

  private static void closeIfThere(AutoCloseable server) {
    if (server != null) {
      try {
        server.close();
      } catch (Exception e) {
        throw new CompletionException(e);
      }
    }
  }
}
