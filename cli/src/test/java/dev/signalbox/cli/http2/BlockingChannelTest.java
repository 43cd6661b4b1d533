package dev.signalbox.cli.http2;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.ServerCalls.ServerStreamingMethod;
import io.grpc.stub.StreamObserver;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Against the library's own server, and against bare sockets where that would never misbehave. */
class BlockingChannelTest {
  private static final int MIB = 1024 * 1024;
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();
  private static final BytesValue EMPTY = BytesValue.getDefaultInstance();
  private static final MethodDescriptor<BytesValue, BytesValue> METHOD =
      MethodDescriptor.newBuilder(ProtoUtils.marshaller(EMPTY), ProtoUtils.marshaller(EMPTY))
          .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
          .setFullMethodName("test/call")
          .build();

  private final List<Runnable> cleanUp = new ArrayList<>();

  @AfterEach
  void close() {
    cleanUp.forEach(Runnable::run);
  }

  @Test
  void callsSideBySideCarryMoreThanAnyWindow() throws Exception {
    BlockingChannel channel = to(serve(0, BlockingChannelTest::echo));
    try (var threads = Executors.newCachedThreadPool()) {
      var same =
          IntStream.of(0, 1, 16_376, 5 * MIB, 9 * MIB)
              .mapToObj(BlockingChannelTest::bytes)
              .map(sent -> threads.submit(() -> call(channel, sent, LONG).equals(sent)))
              .toList();
      for (var each : same) {
        assertThat(each.get()).isTrue();
      }
    }
  }

  @Test
  void aRefusalKeepsItsWordsAlsoInSeveralFrames() throws IOException {
    String words = "1 + 1 ≠ 100 %\n" + "X".repeat(20_000);
    Status refusal = Status.NOT_FOUND.withDescription(words);
    Status status = failure(to(serve(0, (_, out) -> out.onError(refusal.asException()))), LONG);
    assertThat(status.getCode()).isEqualTo(Status.Code.NOT_FOUND);
    assertThat(status.getDescription()).isEqualTo(words);
  }

  @Test
  void aRequestThatIsRefusedHalfWayLeavesTheChannelUsable() throws IOException {
    BlockingChannel channel = to(serve(0, BlockingChannelTest::echo));
    assertThat(catchThrowable(() -> call(channel, bytes(11 * MIB), LONG)))
        .hasMessageStartingWith("RESOURCE_EXHAUSTED");
    assertThat(call(channel, bytes(MIB), LONG)).isEqualTo(bytes(MIB));
  }

  @Test
  void aStreamThatIsCutOffDoesNotLookComplete() throws Exception {
    Server server = serve(0, (request, out) -> out.onNext(request));
    int port = server.getPort();
    BlockingChannel channel = to(server);
    Iterator<BytesValue> answers = stream(channel);
    assertThat(answers.next()).isEqualTo(EMPTY);
    server.shutdownNow().awaitTermination();
    assertThat(catchThrowable(answers::hasNext)).hasMessageStartingWith("UNAVAILABLE");

    // The first may still have taken the old connection.
    assertThat(failure(channel, LONG).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(failure(channel, LONG).getCause()).isInstanceOf(ConnectException.class);
    serve(port, BlockingChannelTest::echo);
    assertThat(call(channel, EMPTY, LONG)).isEqualTo(EMPTY);
  }

  @Test
  void aServerThatLeavesInGoodOrderFinishesWhatItHasBegun() throws Exception {
    CompletableFuture<StreamObserver<BytesValue>> begun = new CompletableFuture<>();
    Server server =
        serve(
            0,
            (request, out) -> {
              out.onNext(request);
              begun.complete(out);
            });
    BlockingChannel channel = to(server);
    Iterator<BytesValue> answers = stream(channel);
    assertThat(answers.next()).isEqualTo(EMPTY);
    Connection connection = channel.connection();
    server.shutdown();
    while (connection.takesStreams()) {
      Thread.sleep(1);
    }
    echo(bytes(7), begun.get());
    assertThat(answers).toIterable().containsExactly(bytes(7));
  }

  @Test
  void aCallEndsAtItsDeadline() throws IOException {
    Status status = failure(to(serve(0, (_, _) -> {})), Duration.ofMillis(100));
    assertThat(status.getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
  }

  @Test
  void aSilentServerIsPingedAndGivenUpAndGetsNoRequest() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, HERE)) {
      Status status = failure(to(silent.getLocalPort(), Duration.ofMillis(30)), LONG);
      assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(status.getCause()).hasRootCauseInstanceOf(SocketTimeoutException.class);
      try (Socket peer = silent.accept()) {
        assertThat(frames(peer, 3))
            .extracting(Frame::type)
            .containsExactly(Frame.SETTINGS, Frame.WINDOW_UPDATE, Frame.PING);
      }
    }
  }

  @Test
  void pingsAreAnsweredWhileNobodyCalls() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, HERE)) {
      to(server.getLocalPort(), LONG).connection();
      try (Socket peer = server.accept()) {
        byte[] mark = "12345678".getBytes(US_ASCII);
        peer.getOutputStream().write(new Frame(Frame.PING, 0, 0, mark).bytes());
        assertThat(frames(peer, 3).getLast().bytes())
            .isEqualTo(new Frame(Frame.PING, Frame.ACK, 0, mark).bytes());
      }
    }
  }

  @Test
  void aWebServerIsNotWaitedFor() throws Exception {
    try (ServerSocket web = new ServerSocket(0, 1, HERE)) {
      BlockingChannel channel = to(web.getLocalPort(), LONG);
      var status = CompletableFuture.supplyAsync(() -> failure(channel, LONG));
      try (Socket peer = web.accept()) {
        peer.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n".getBytes(US_ASCII));
        assertThat(status.get().getCause()).hasRootCauseInstanceOf(ProtocolException.class);
      }
    }
  }

  @Test
  void paddingAndPriorityOfAProxyAreNoContent() {
    byte[] payload = {2, 0, 0, 0, 0, 16, 42, 0, 0};
    assertThat(new Frame(Frame.HEADERS, Frame.PADDED | Frame.PRIORITY, 1, payload).content())
        .containsExactly(42);
  }

  private static List<Frame> frames(Socket peer, int count) throws IOException {
    peer.setSoTimeout((int) LONG.toMillis());
    var in = new DataInputStream(peer.getInputStream());
    assertThat(in.readNBytes(24)).asString(US_ASCII).startsWith("PRI * HTTP/2.0");
    List<Frame> frames = new ArrayList<>();
    while (frames.size() < count) {
      frames.add(Frame.read(in));
    }
    return frames;
  }

  private Server serve(int port, ServerStreamingMethod<BytesValue, BytesValue> method)
      throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(HERE, port))
            .maxInboundMessageSize(10 * MIB)
            .addService(
                ServerServiceDefinition.builder("test")
                    .addMethod(METHOD, ServerCalls.asyncServerStreamingCall(method))
                    .build())
            .build()
            .start();
    cleanUp.add(server::shutdownNow);
    return server;
  }

  private BlockingChannel to(Server server) {
    return to(server.getPort(), LONG);
  }

  private BlockingChannel to(int port, Duration keepAlive) {
    BlockingChannel channel = new BlockingChannel(new InetSocketAddress(HERE, port), keepAlive);
    cleanUp.add(channel::close);
    return channel;
  }

  private static void echo(BytesValue request, StreamObserver<BytesValue> out) {
    out.onNext(request);
    out.onCompleted();
  }

  private static BytesValue call(BlockingChannel channel, BytesValue request, Duration time) {
    return ClientCalls.blockingUnaryCall(
        channel, METHOD, CallOptions.DEFAULT.withDeadlineAfter(time), request);
  }

  private static Iterator<BytesValue> stream(BlockingChannel channel) {
    return ClientCalls.blockingServerStreamingCall(
        channel, METHOD, CallOptions.DEFAULT.withDeadlineAfter(Duration.ofDays(365)), EMPTY);
  }

  private static Status failure(BlockingChannel channel, Duration time) {
    return Status.fromThrowable(catchThrowable(() -> call(channel, EMPTY, time)));
  }

  private static BytesValue bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return BytesValue.of(ByteString.copyFrom(bytes));
  }
}
