package dev.signalbox.server.cluster;

import dev.signalbox.api.members.v1.JoinRequest;
import dev.signalbox.api.members.v1.JoinResponse;
import dev.signalbox.api.members.v1.MembersGrpc;
import dev.signalbox.core.error.ErrorCode;
import dev.signalbox.core.error.FrozenText;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Lets new servers with the same {@code join} list form exactly one cluster. While looking for a
 * cluster, a new server replies to join requests that it is new too. Once all have replied that
 * way, the server with the lowest address creates the cluster. An unreachable server blocks this,
 * because it may hold an existing cluster's data.
 */
public final class Founding implements AutoCloseable {
  private static final String NEW = ErrorCode.CLUSTER_UNAVAILABLE.message(FrozenText.NEW_SERVER);

  /** This server's reply. The random suffix lets it recognize its own address in the join list. */
  private final String ownAnswer = NEW + UUID.randomUUID();

  private final Server listener;

  /** Listens at the server's gRPC address until closed, with TLS for a secured cluster. */
  public Founding(InetSocketAddress address, Optional<SslContext> tls) throws IOException {
    NettyServerBuilder builder = NettyServerBuilder.forAddress(address);
    tls.ifPresent(builder::sslContext);
    listener =
        builder
            .directExecutor()
            .addService(
                new MembersGrpc.MembersImplBase() {
                  @Override
                  public void join(JoinRequest request, StreamObserver<JoinResponse> observer) {
                    observer.onError(
                        Status.UNAVAILABLE.withDescription(ownAnswer).asRuntimeException());
                  }
                })
            .build()
            .start();
  }

  int port() {
    return listener.getPort();
  }

  static boolean isNew(StatusRuntimeException answer) {
    return String.valueOf(answer.getStatus().getDescription()).startsWith(NEW);
  }

  /** Whether this server founds the cluster, given how each address rejected a join. */
  public boolean founds(Map<String, StatusRuntimeException> answers) {
    String lowest = Collections.min(answers.keySet());
    return answers.values().stream().allMatch(Founding::isNew)
        && answers.entrySet().stream()
            .anyMatch(
                each ->
                    each.getKey().equals(lowest)
                        && ownAnswer.equals(each.getValue().getStatus().getDescription()));
  }

  @Override
  public void close() throws IOException {
    try {
      listener.shutdownNow().awaitTermination();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }
}
