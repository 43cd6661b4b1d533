package dev.signalbox.server.transport;

import com.google.common.base.Suppliers;
import dev.signalbox.server.platform.ServerContext;
import dev.signalbox.server.platform.config.Address;
import dev.signalbox.server.platform.config.ServerConfig;
import dev.signalbox.server.platform.logging.Logging;
import dev.signalbox.server.platform.runtime.CannotListenException;
import dev.signalbox.server.platform.runtime.FatalErrors;
import dev.signalbox.server.platform.tls.Binding;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.rpc.AccessLog;
import dev.signalbox.server.rpc.Authenticator;
import dev.signalbox.server.rpc.CallMetrics;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.service.Api;
import dev.signalbox.server.transport.grpc.GrpcServer;
import dev.signalbox.server.transport.http.HttpServer;
import dev.signalbox.server.transport.http.MetricsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Builds the transport layer. The ports open on their own thread while the server starts. Users'
 * calls are rejected until the server is ready.
 */
public final class Listeners implements AutoCloseable {
  private final ServerConfig.Listen config;
  private final CompletableFuture<Supplier<Api>> handlers = new CompletableFuture<>();
  private final CompletableFuture<Supplier<Authenticator>> authenticator =
      new CompletableFuture<>();
  private final CompletableFuture<HttpServer> http;
  private final CompletableFuture<GrpcServer> grpc;
  private final CompletableFuture<Optional<MetricsServer>> metricsPort;

  private final Dispatcher dispatcher;
  private boolean closed;

  public Listeners(ServerContext context, List<String> hostNames, ServerTls tls, Gate gate) {
    this(
        context,
        hostNames,
        tls,
        gate,
        task -> Thread.ofPlatform().name("signalbox-listen").start(task));
  }

  Listeners(
      ServerContext context, List<String> hostNames, ServerTls tls, Gate gate, Executor starter) {
    config = context.config().listen();
    Supplier<Api> api = Suppliers.memoize(() -> handlers.join().get());
    dispatcher =
        new Dispatcher(gate, Suppliers.memoize(() -> authenticator.join().get()), AccessLog::write);
    CallMetrics calls = new CallMetrics(config.metrics().seriesMax());
    dispatcher.observe(calls);
    context.metrics().add(calls::collect);
    HttpServer.Served served = new HttpServer.Served(api, context.metrics());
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
    // Must be async: opening the port waits for serve(), which this thread calls later.
    grpc =
        metricsPort.thenApplyAsync(
            first ->
                listen(
                    config.grpc(),
                    "listen",
                    socket ->
                        GrpcServer.start(
                            new Binding(socket, tls),
                            api,
                            dispatcher,
                            FatalErrors.exempt(context.blocking()))),
            starter);
  }

  private Optional<MetricsServer> listenForMetrics(HttpServer.Served served, Gate gate) {
    Opening<MetricsServer> opening = socket -> MetricsServer.start(socket, served, gate);
    return config.metrics().listen().map(address -> listen(address, "metrics.listen", opening));
  }

  /** Sets the API to serve. The slow, class-loading suppliers run on the port-opening thread. */
  public void serve(Supplier<Api> api, Supplier<Authenticator> callers) {
    authenticator.complete(callers);
    handlers.complete(api);
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  private interface Opening<S> {
    S at(InetSocketAddress socket) throws IOException;
  }

  /** Binds the first free port of the address's range. */
  private static <S> S listen(Address address, String option, Opening<S> opening) {
    IOException taken = new IOException("it has no port");
    for (int port : address.ports().toArray()) {
      try {
        return opening.at(new InetSocketAddress(address.host(), port));
      } catch (IOException e) {
        taken = e;
      }
    }
    throw rejected(address, option, taken.getCause() == null ? taken : taken.getCause());
  }

  private static CompletionException rejected(Address address, String option, Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    // Netty's native transport prefixes the message with the name of the system call.
    String why = message.substring(message.lastIndexOf(": ") + 1).strip();
    return new CompletionException(
        new CannotListenException(
            "cannot listen on " + address + ": " + why + "; choose another --" + option));
  }

  /** Throws if binding a port is known to have failed. */
  public void check() throws IOException {
    if (grpc.isCompletedExceptionally()) {
      await();
    }
  }

  /** Waits until all ports are open, or throws if one cannot be bound. */
  public void await() throws IOException {
    try {
      grpc.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof IOException rejected ? rejected : new IOException(e.getCause());
    }
  }

  /** Makes the health service report SERVING. */
  public void serving() {
    grpc.join().serving();
  }

  /** The gRPC address, with the port that was bound. */
  public Address grpcAddress() {
    return new Address(config.grpc().host(), grpc.join().port());
  }

  /** The HTTP address, with the port that was bound. */
  public Address httpAddress() {
    return new Address(config.http().host(), http.join().port());
  }

  /** Idempotent. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    // A port that is still opening is awaited, and then closed.
    handlers.cancel(false);
    authenticator.cancel(false);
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
