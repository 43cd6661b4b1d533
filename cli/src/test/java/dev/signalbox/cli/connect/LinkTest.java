package dev.signalbox.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.api.v1.GetServerInfoRequest;
import dev.signalbox.api.v1.ServerInfo;
import dev.signalbox.api.v1.SignalboxGrpc;
import dev.signalbox.cli.terminal.CliException;
import dev.signalbox.cli.terminal.Pause;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LinkTest {
  private static final RetryPeriod MINUTE =
      new RetryPeriod(Duration.ofMinutes(1), Duration.ofMinutes(1));

  /** A dummy endpoint for tests whose calls never open a connection. */
  private static final Endpoint NOWHERE = new Loopback(1, false);

  private final AtomicLong nanos = new AtomicLong();

  /**
   * Makes a call that fails with each given status, taking {@code each} every time, and then
   * succeeds.
   */
  private String call(Duration each, Status... failures) {
    Queue<Status> left = new ArrayDeque<>(List.of(failures));
    try (Link link = new Link(NOWHERE, notice -> {}, nanos::get)) {
      return link.call(
          MINUTE,
          stub -> {
            Status failure = left.poll();
            if (failure == null) {
              return "answer";
            }
            nanos.addAndGet(each.toNanos());
            throw failure.asRuntimeException();
          });
    }
  }

  @Test
  void timeWhileSuspendedDoesNotCountTowardsTheRetryPeriod() {
    assertThat(call(Duration.ofHours(1), Status.DEADLINE_EXCEEDED)).isEqualTo("answer");
  }

  @Test
  void givesUpAfterTheRetryPeriod() {
    Duration deadline = Duration.ofSeconds(30);
    Status none = Status.DEADLINE_EXCEEDED;
    assertThat(call(deadline, none)).isEqualTo("answer");
    assertThatThrownBy(() -> call(deadline, none, none))
        .isInstanceOf(CliException.class)
        .hasMessageContaining("SB-CLI-504");
  }

  @Test
  void reconnectsIfTheConnectionClosesAsACallBegins() {
    Status closed = Status.UNKNOWN.withDescription("channel closed");
    assertThat(call(Duration.ZERO, closed.withCause(new ClosedChannelException())))
        .isEqualTo("answer");
    assertThatThrownBy(() -> call(Duration.ZERO, closed))
        .isInstanceOf(CliException.class)
        .hasMessageContaining("SB-CLI-502");
  }

  @Test
  void aStreamThatMakesProgressIsResumedHoweverLongItHasRun() {
    AtomicLong resets = new AtomicLong();
    try (Link link = new Link(NOWHERE, notice -> {}, nanos::get)) {
      link.call(
          MINUTE,
          Duration.ofDays(7),
          stub -> {
            nanos.addAndGet(Duration.ofHours(1).toNanos());
            link.progressed();
            if (resets.incrementAndGet() < 3) {
              throw Status.INTERNAL
                  .withDescription("RST_STREAM closed stream")
                  .asRuntimeException();
            }
            return true;
          });
    }
    assertThat(resets).hasValue(3);
  }

  @Test
  @Tag("slow")
  void theOnlyServerMayRespondLaterThanTheFailoverTimeout() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new SlowService())
            .build()
            .start();
    try (Link link = new Link(new Loopback(server.getPort(), true), notice -> {})) {
      String answer = link.call(RetryPeriod.NONE, stub -> "connected");
      assertThat(answer).isEqualTo("connected");
    } finally {
      server.shutdownNow();
    }
  }

  private static final class SlowService extends SignalboxGrpc.SignalboxImplBase {
    @Override
    public void getServerInfo(GetServerInfoRequest request, StreamObserver<ServerInfo> observer) {
      Pause.millis(4_500);
      observer.onNext(ServerInfo.getDefaultInstance());
      observer.onCompleted();
    }
  }

  private record Loopback(int port, boolean mustBeChecked) implements Endpoint {
    @Override
    public InetSocketAddress address() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @Override
    public boolean accepts(String dataDir) {
      return true;
    }

    @Override
    public Duration quietTime() {
      return Duration.ZERO;
    }

    @Override
    public String describe() {
      return "port " + port;
    }
  }
}
