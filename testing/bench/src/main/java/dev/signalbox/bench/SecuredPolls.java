package dev.signalbox.bench;

import com.google.common.util.concurrent.ListenableFuture;
import dev.signalbox.api.v1.AuthGrpc;
import dev.signalbox.api.v1.CreateTokenRequest;
import dev.signalbox.api.v1.EnforceAuthRequest;
import dev.signalbox.api.v1.GetAuthStatusRequest;
import dev.signalbox.api.v1.GetRequest;
import dev.signalbox.api.v1.InitAuthRequest;
import dev.signalbox.api.v1.Job;
import dev.signalbox.api.v1.SignalboxGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** Measures the cost of TLS and token checks for status polls, in alternating rounds. */
final class SecuredPolls {
  private static final int CALLERS = 64;
  private static final int WARM_UP_ROUNDS = 4;
  private static final int ROUNDS = 9;
  private static final double SECONDS = 2;

  /** The poll rates of the unsecured and the secured server in one round. */
  private record Round(double open, double secured) {
    double ratio() {
      return secured / open;
    }
  }

  private SecuredPolls() {}

  static List<Figure> ratio() throws Exception {
    try (BenchServer open = Submissions.parked();
        BenchServer secured = Submissions.parked()) {
      GetRequest openRun = queuedRun(open);
      GetRequest securedRun = queuedRun(secured);
      var auth = AuthGrpc.newBlockingStub(secured.channel());
      ManagedChannel tls =
          tls(secured, auth.init(InitAuthRequest.getDefaultInstance()).getCaCertificate());
      try {
        // A token for one namespace, because its calls need the most checks.
        Channel viewer = withToken(tls, token(auth, "viewer", "default"));
        enforce(auth, withToken(tls, token(auth, "admin", "*")));
        Round median = median(poll(open.channel(), openRun), poll(viewer, securedRun));
        return List.of(
            new Figure(
                "status_polls_tls",
                median.secured(),
                "calls/s",
                median.open(),
                "the same without TLS and a token",
                ">= 80 %",
                median.ratio() >= 0.8));
      } finally {
        tls.shutdownNow();
      }
    }
  }

  /** The round with the median ratio. The order within a round alternates. */
  private static Round median(
      Supplier<ListenableFuture<?>> open, Supplier<ListenableFuture<?>> secured) throws Exception {
    List<Round> rounds = new ArrayList<>();
    for (int i = -WARM_UP_ROUNDS; i < ROUNDS; i++) {
      boolean openFirst = i % 2 == 0;
      double first = Load.callsPerSecond(CALLERS, SECONDS, openFirst ? open : secured);
      double second = Load.callsPerSecond(CALLERS, SECONDS, openFirst ? secured : open);
      if (i >= 0) {
        rounds.add(openFirst ? new Round(first, second) : new Round(second, first));
      }
    }
    rounds.sort(Comparator.comparingDouble(Round::ratio));
    return rounds.get(ROUNDS / 2);
  }

  private static GetRequest queuedRun(BenchServer server) {
    Job job = server.blocking().run(BenchServer.command("parked", "true"));
    return GetRequest.newBuilder().setRun(job.getToken()).build();
  }

  private static Supplier<ListenableFuture<?>> poll(Channel channel, GetRequest request) {
    var stub = SignalboxGrpc.newFutureStub(channel);
    return () -> stub.status(request);
  }

  private static ManagedChannel tls(BenchServer server, String ca) throws IOException {
    var trust =
        TlsChannelCredentials.newBuilder()
            .trustManager(new ByteArrayInputStream(ca.getBytes(StandardCharsets.US_ASCII)));
    return NettyChannelBuilder.forTarget(server.address(), trust.build()).directExecutor().build();
  }

  private static String token(AuthGrpc.AuthBlockingStub auth, String role, String namespace) {
    var request = CreateTokenRequest.newBuilder().setName(role);
    request.addGrantsBuilder().setRole(role).setNamespace(namespace);
    return auth.createToken(request.build()).getToken();
  }

  private static Channel withToken(Channel channel, String token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static void enforce(AuthGrpc.AuthBlockingStub open, Channel admin)
      throws InterruptedException {
    while (open.getStatus(GetAuthStatusRequest.getDefaultInstance()).getPendingNodesCount() > 0) {
      Thread.sleep(50);
    }
    var _ = AuthGrpc.newBlockingStub(admin).enforce(EnforceAuthRequest.getDefaultInstance());
  }
}
