package dev.signalbox.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.signalbox.api.v1.Backfill;
import dev.signalbox.api.v1.Tick;
import dev.signalbox.cli.terminal.Style;
import java.time.LocalDate;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;

class BackfillTextTest {
  private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

  private static Timestamp october(int day) {
    long seconds = LocalDate.of(2026, 10, day).atStartOfDay(BERLIN).toEpochSecond();
    return Timestamp.newBuilder().setSeconds(seconds).build();
  }

  private static Tick.Builder tick(int day) {
    return Tick.newBuilder()
        .setTime(october(day))
        .setWindowStart(october(day - 1))
        .setWindowEnd(october(day));
  }

  @Test
  void aNewBackfillNamesItsWindowsInTheJobsZone() {
    var backfill = Backfill.newBuilder().setId("b1").setJob("revenue").setRuns(2);
    backfill.addWaiting(tick(4)).addRunningBuilder().setTick(tick(5));
    assertThat(new BackfillText(new Style(false), BERLIN).begun(backfill.build()))
        .endsWith("from 2026-10-03 00:00:00 until 2026-10-05 00:00:00 (Europe/Berlin)\n");
  }
}
