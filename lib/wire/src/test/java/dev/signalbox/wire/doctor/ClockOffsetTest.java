package dev.signalbox.wire.doctor;

import static dev.signalbox.api.v1.Check.Status.FAILED;
import static dev.signalbox.api.v1.Check.Status.OK;
import static dev.signalbox.api.v1.Check.Status.WARNING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.api.v1.Check;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ClockOffsetTest {
  private static Check judge(long aheadMs, long errorMs) {
    return new ClockOffset(aheadMs, errorMs).judge("n1");
  }

  @Test
  void theRemoteTimeBelongsToTheMiddleOfTheRoundTrip() {
    assertThat(ClockOffset.of(10_000, 400, 15_200)).isEqualTo(new ClockOffset(5_000, 201));
  }

  @Test
  void onlyTheOffsetBeyondTheErrorCounts() {
    assertThat(judge(1_099, 100).getStatus()).isEqualTo(OK);
    assertThat(judge(1_100, 100).getStatus()).isEqualTo(WARNING);
    assertThat(judge(-60_099, 100).getStatus()).isEqualTo(WARNING);
    assertThat(judge(-60_100, 100).getStatus()).isEqualTo(FAILED);
    assertThat(judge(-60_100, 100).getSummary()).isEqualTo("1m behind n1");
  }

  @Test
  void slowRoundTripWidensTheBoundWithoutWarning() {
    assertThat(judge(4_000, 4_000).getStatus()).isEqualTo(OK);
    assertThat(judge(4_000, 4_000).getSummary()).isEqualTo("within 8s of n1");
  }

  @Test
  void outlierIsReportedEvenIfItTookTheMeasurements() {
    var others = new ClockOffset(-5_000, 1);
    assertThat(
            ClockOffset.judge(
                new TreeMap<>(Map.of("a", ClockOffset.NONE, "b", others, "c", others))))
        .filteredOn(check -> check.getStatus() != OK)
        .extracting(check -> check.getNode() + ": " + check.getSummary())
        .containsExactly("a: 5s ahead of c");
  }
}
