package dev.signalbox.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/** A client prefers a server that has a leader. */
class CutOffServerTest {
  private static final class Member extends SignalboxGrpc.SignalboxImplBase
      implements ServerInterceptor, AutoCloseable {
    private final String id;
    private final Server server;
    private volatile boolean stale;

    Member(String id) throws IOException {
      this.id = id;
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
              .addService(this)
              .intercept(this)
              .build()
              .start();
    }

    @Override
    public void getServerInfo(GetServerInfoRequest request, StreamObserver<ServerInfo> observer) {
      observer.onNext(ServerInfo.newBuilder().setNode(id).build());
      observer.onCompleted();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata request, ServerCallHandler<Q, A> next) {
      return next.startCall(
          new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
              if (stale) {
                headers.put(
                    Metadata.Key.of("signalbox-stale", Metadata.ASCII_STRING_MARSHALLER), "true");
              }
              super.sendHeaders(headers);
            }
          },
          request);
    }

    @Override
    public void close() {
      server.shutdownNow();
    }
  }

  private static Link link(Member a, Member b) {
    String addresses = "127.0.0.1:" + a.server.getPort() + ",127.0.0.1:" + b.server.getPort();
    return new Link(RemoteEndpoint.parse(addresses), notice -> {});
  }

  private static String whoAnswers(Link link) {
    return link.call(
        RetryPeriod.NONE,
        stub -> stub.getServerInfo(GetServerInfoRequest.getDefaultInstance()).getNode());
  }

  @Test
  void clientLeavesAndAvoidsAServerWithoutALeader() throws Exception {
    try (Member a = new Member("a");
        Member b = new Member("b");
        Link early = link(a, b);
        Link late = link(a, b)) {
      assertThat(whoAnswers(early)).isEqualTo("a");
      a.stale = true;
      assertThat(whoAnswers(early)).isEqualTo("a");
      assertThat(whoAnswers(early)).isEqualTo("b");
      assertThat(whoAnswers(late)).isEqualTo("b");
    }
  }

  @Test
  void clientAcceptsAStaleResponseAsALastResort() throws Exception {
    try (Member a = new Member("a");
        Member b = new Member("b");
        Link link = link(a, b)) {
      a.stale = true;
      b.server.shutdownNow().awaitTermination();
      assertThat(whoAnswers(link)).isEqualTo("a");
    }
  }
}
