package dev.signalbox.server.transport.grpc;

import dev.signalbox.api.sqlflow.SQLFlowGrpc;
import dev.signalbox.api.v1.Permission;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.server.platform.tls.Binding;
import dev.signalbox.server.rpc.Dispatcher;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.rpc.Operation;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.service.Api;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The gRPC server: the API, health and reflection on one port. */
public final class GrpcServer implements AutoCloseable {
  private static final int METADATA_BYTES_MAX = 16 * 1024;

  /** Extra message size for Raft log entries between servers, which wrap client requests. */
  private static final int MEMBER_BYTES_MORE = 256 * 1024;

  /** High, because many long-polling fetches may share one connection. */
  private static final int CALLS_PER_CONNECTION_MAX = 10_000;

  /** The RST_STREAM limit: far above normal cancellations, and far below a harmful flood. */
  private static final int RESETS_PER_WINDOW_MAX = 2_000;

  private static final int RESET_WINDOW_SECONDS = 10;
  private static final int FLOW_CONTROL_BYTES = 1024 * 1024;
  private static final long DRAIN_SECONDS = 3;

  private final Server server;
  private final HealthStatusManager health;
  private final EventLoops loops;

  /** A strong reference, because a garbage-collected JDK logger loses its level. */
  private final Logger quiet;

  private GrpcServer(Server server, HealthStatusManager health, EventLoops loops) {
    // This logger prints a stack trace for every oversized client message.
    this.quiet = Logger.getLogger("io.grpc.netty.shaded.io.grpc.netty.NettyServerStream");
    quiet.setLevel(Level.SEVERE);
    this.server = server;
    this.health = health;
    this.loops = loops;
  }

  /** Reports NOT_SERVING until {@link #serving}. Calls {@code api} once, as late as possible. */
  public static GrpcServer start(
      Binding binding, Supplier<Api> api, Dispatcher dispatcher, Executor blocking)
      throws IOException {
    EventLoops loops = EventLoops.open();
    try {
      return start(binding, loops, api.get(), dispatcher, blocking);
    } catch (IOException | RuntimeException e) {
      loops.close();
      throw e;
    }
  }

  private static GrpcServer start(
      Binding at, EventLoops loops, Api api, Dispatcher dispatcher, Executor blocking)
      throws IOException {
    Gate gate = dispatcher.gate();
    HealthStatusManager health = new HealthStatusManager();
    GrpcBinding binding = new GrpcBinding(dispatcher, blocking);
    // Calls served from memory run on the event loops. Blocking work uses another executor.
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                at.address(), InternalNettyServerCredentials.create(new TlsDetection(at.tls())))
            .addTransportFilter(new PeerFilter())
            .channelType(loops.channelType())
            .bossEventLoopGroup(loops.boss())
            .workerEventLoopGroup(loops.workers())
            .directExecutor()
            .maxInboundMessageSize(gate.limits().requestBytesMax() + MEMBER_BYTES_MORE)
            // Use a fixed window, because gRPC's automatic tuning sends a ping after every request.
            .flowControlWindow(FLOW_CONTROL_BYTES)
            .maxInboundMetadataSize(METADATA_BYTES_MAX)
            .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
            .maxRstFramesPerWindow(RESETS_PER_WINDOW_MAX, RESET_WINDOW_SECONDS)
            .addStreamTracerFactory(
                CallTracer.factory(gate.inbound(), api.services().fetches().pages()))
            .permitKeepAliveTime(10, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .keepAliveTime(60, TimeUnit.SECONDS)
            .keepAliveTimeout(20, TimeUnit.SECONDS)
            .maxConnectionIdle(15, TimeUnit.MINUTES)
            .maxConnectionAge(1, TimeUnit.HOURS)
            .addServices(binding.services(api.operations()))
            .addServices(binding.services(standardServices(health)))
            .fallbackHandlerRegistry(binding.fallback(api.operations()));
    GrpcServer started = new GrpcServer(builder.build().start(), health, loops);
    started.health(ServingStatus.NOT_SERVING);
    return started;
  }

  // Older clients, such as Python's, use the deprecated reflection service.
  @SuppressWarnings("deprecation")
  private static OperationTable standardServices(HealthStatusManager health) {
    OperationTable table = new OperationTable();
    for (BindableService service :
        List.of(
            health.getHealthService(),
            ProtoReflectionServiceV1.newInstance(),
            ProtoReflectionService.newInstance())) {
      table.raw(
          service.bindService(),
          method -> Operation.of(method.getFullMethodName(), Permission.PERMISSION_PUBLIC));
    }
    return table;
  }

  public void serving() {
    health(ServingStatus.SERVING);
  }

  private void health(ServingStatus status) {
    health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
    health.setStatus(SignalboxGrpc.SERVICE_NAME, status);
    health.setStatus(SQLFlowGrpc.SERVICE_NAME, status);
  }

  public int port() {
    return server.getPort();
  }

  /**
   * Reports NOT_SERVING, briefly drains active calls, and stops. Wake long-polling calls first with
   * {@link dev.signalbox.server.raft.replica.Wakeups#close}.
   */
  @Override
  public void close() {
    if (server.isShutdown()) {
      return;
    }
    health.enterTerminalState();
    server.shutdown();
    try {
      if (!server.awaitTermination(DRAIN_SECONDS, TimeUnit.SECONDS)) {
        server.shutdownNow();
        server.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      server.shutdownNow();
      Thread.currentThread().interrupt();
    } finally {
      loops.close();
    }
  }
}
