package dev.signalbox.wire.doctor;

import static dev.signalbox.api.v1.Check.Status.FAILED;
import static dev.signalbox.api.v1.Check.Status.OK;
import static dev.signalbox.api.v1.Check.Status.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Check;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ProbesTest {
  @Test
  void hangingOrThrowingProbeDoesNotPassOrHideOthers() throws Exception {
    Probes probes = new Probes(Duration.ZERO);
    CountDownLatch interrupted = new CountDownLatch(1);
    probes.start(
        "hangs",
        "look at it",
        () -> {
          try {
            new CountDownLatch(1).await();
          } finally {
            interrupted.countDown();
          }
          return List.of();
        });
    assertThat(probes.results()).extracting(Check::getStatus).containsExactly(FAILED);
    interrupted.await();

    probes = new Probes(Duration.ofMinutes(1));
    probes.start(
        "throws",
        "",
        () -> {
          throw new IOException("broken");
        });
    probes.start("works", "", () -> List.of(Checks.ok("works", "fine")));
    assertThat(probes.results()).extracting(Check::getStatus).containsExactly(UNKNOWN, OK);
  }
}
