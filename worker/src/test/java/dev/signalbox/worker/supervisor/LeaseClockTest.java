package dev.signalbox.worker.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.run.AttemptKey;
import dev.signalbox.core.run.RunId;
import dev.signalbox.worker.posix.Timers;
import dev.signalbox.worker.supervisor.protocol.Message;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The supervisor's lease on a clock that jumps while no timer fires, as in a suspend. */
@Timeout(60)
final class LeaseClockTest {
  private static final long SECOND = 1_000_000_000;

  private final AtomicLong nowNs = new AtomicLong(100 * SECOND);
  private final AtomicInteger losses = new AtomicInteger();
  private final Timers timers = new Timers();
  private final Lease lease = new Lease(timers, losses::incrementAndGet, nowNs::get);

  private void renewUntil(long second) {
    lease.renew(new Message.Renew(30_000, second * SECOND));
  }

  @Test
  void aRenewalInTimeEndsNothing() {
    renewUntil(130);
    nowNs.set(130 * SECOND - 1);
    renewUntil(160);
    nowNs.set(160 * SECOND - 1);
    assertThat(lease.isOver()).isFalse();
    assertThat(losses).hasValue(0);
  }

  @Test
  void aRenewalAfterASuspendFirstEndsAllAttempts() {
    renewUntil(130);
    nowNs.set(130 * SECOND);
    renewUntil(160);
    assertThat(losses).hasValue(1);
    assertThat(lease.isOver()).isFalse();
  }

  @Test
  void aServerOfAnEarlierReleaseSendsOnlyADuration() {
    lease.renew(new Message.Renew(30_000, 0));
    nowNs.set(130 * SECOND - 1);
    assertThat(lease.isOver()).isFalse();
    nowNs.set(130 * SECOND);
    assertThat(lease.isOver()).isTrue();
  }

  @Test
  void theRequestsOfAnExpiredLeaseAreRepeatedWithoutThoseOfTheNext(@TempDir Path directory)
      throws Exception {
    Path socket = directory.resolve("daemon");
    try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      daemon.bind(UnixDomainSocketAddress.of(socket)).configureBlocking(false);
      renewUntil(130);
      lease.atEnd(request(1, socket));
      nowNs.set(130 * SECOND);
      renewUntil(160);
      lease.atEnd(request(2, socket));
      // The fake daemon never responds, so the supervisor keeps retrying. Only request 1, whose
      // lease has expired, may arrive; request 2 belongs to the current lease.
      for (int received = 0; received < 3; Thread.sleep(10)) {
        timers.run();
        try (SocketChannel call = daemon.accept()) {
          if (call != null) {
            ByteBuffer request = ByteBuffer.allocate(1);
            call.read(request);
            assertThat(request.array()).containsExactly(1);
            received++;
          }
        }
      }
    }
  }

  private static Message.AtLeaseEnd request(int run, Path socket) {
    AttemptKey key = new AttemptKey(new RunId(run), "task", 1, run);
    return new Message.AtLeaseEnd(key, socket.toString(), new byte[] {(byte) run});
  }
}
