package dev.signalbox.server.transport.grpc;

import dev.signalbox.core.run.RunId;
import dev.signalbox.server.platform.tls.Binding;
import dev.signalbox.server.platform.tls.ServerTls;
import dev.signalbox.server.rpc.Gate;
import dev.signalbox.server.rpc.OperationTable;
import dev.signalbox.server.rpc.RecordedCalls;
import dev.signalbox.server.rpc.ServiceLimits;
import dev.signalbox.server.service.Api;
import dev.signalbox.server.service.FakeReplica;
import dev.signalbox.server.service.Services;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/**
 * A real gRPC server backed by a fake replica, and a channel to it. It rejects users' calls until
 * the test opens the gate.
 */
@SuppressWarnings("this-escape") // Field initializers call the overridable registerMore.
public abstract class GrpcFixture {
  protected static final RunId FIRST = new RunId(1);

  protected final FakeReplica engine = new FakeReplica();
  protected final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  protected final Gate gate = new Gate(ServiceLimits.DEFAULT);
  protected final RecordedCalls calls = new RecordedCalls();
  protected final GrpcServer server = start(gate);
  protected final ManagedChannel channel = channel(server);

  /** Starts another gRPC server on the same fake replica. */
  protected final GrpcServer start(Gate at) {
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Services service = engine.service(ServiceLimits.DEFAULT, threads);
    OperationTable table = service.operations();
    registerMore(table, service);
    try {
      return GrpcServer.start(
          new Binding(address, new ServerTls()),
          () -> new Api(service, table),
          calls.dispatcher(at, engine.barrier()),
          threads);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Lets a subclass register more operations. Runs before the subclass's fields are set. */
  protected void registerMore(OperationTable table, Services service) {}

  protected static ManagedChannel channel(GrpcServer to) {
    return NettyChannelBuilder.forAddress("127.0.0.1", to.port()).usePlaintext().build();
  }

  @AfterEach
  protected void stop() {
    engine.wakeups().close();
    channel.shutdownNow();
    server.close();
    threads.close();
  }

  protected static ServingStatus health(ManagedChannel at, String service) {
    HealthCheckRequest health = HealthCheckRequest.newBuilder().setService(service).build();
    return HealthGrpc.newBlockingStub(at).check(health).getStatus();
  }

  /** Calls the method with raw request bytes. */
  protected final void call(MethodDescriptor<?, ?> method, byte[] bytes) {
    MethodDescriptor.Marshaller<byte[]> raw =
        new MethodDescriptor.Marshaller<>() {
          @Override
          public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
          }

          @Override
          public byte[] parse(InputStream stream) {
            return new byte[0];
          }
        };
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS);
    ClientCalls.blockingUnaryCall(channel, method.toBuilder(raw, raw).build(), options, bytes);
  }
}
