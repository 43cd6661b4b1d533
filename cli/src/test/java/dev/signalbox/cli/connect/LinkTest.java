package dev.signalbox.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.cli.terminal.CliException;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LinkTest {
  private static final RetryPeriod MINUTE =
      new RetryPeriod(Duration.ofMinutes(1), Duration.ofMinutes(1));

  private final AtomicLong nanos = new AtomicLong();

  /** Calls a server that fails so, each time after so long, and then answers. */
  private String call(Duration each, Status... failures) {
    Queue<Status> left = new ArrayDeque<>(List.of(failures));
    try (Link link = new Link(new Nowhere(), notice -> {}, nanos::get)) {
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
  void theTimeInWhichTheClientWasStoppedTakesNoPatience() {
    assertThat(call(Duration.ofHours(1), Status.DEADLINE_EXCEEDED)).isEqualTo("answer");
  }

  @Test
  void patienceEnds() {
    Duration deadline = Duration.ofSeconds(30);
    Status none = Status.DEADLINE_EXCEEDED;
    assertThat(call(deadline, none)).isEqualTo("answer");
    assertThatThrownBy(() -> call(deadline, none, none))
        .isInstanceOf(CliException.class)
        .hasMessageContaining("SB-CLI-504");
  }

  @Test
  void aConnectionThatEndsAsACallBeginsIsMadeAgain() {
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
    try (Link link = new Link(new Nowhere(), notice -> {}, nanos::get)) {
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

  /** The calls of these tests never connect. */
  private static final class Nowhere implements Endpoint {
    @Override
    public InetSocketAddress address() {
      return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    }

    @Override
    public boolean accepts(String dataDir) {
      return true;
    }

    @Override
    public boolean mustBeChecked() {
      return false;
    }

    @Override
    public Duration quietTime() {
      return Duration.ZERO;
    }

    @Override
    public String describe() {
      return "nowhere";
    }
  }
}
