package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.machine.ClusterCommand;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.registry.JobChange;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.schedule.DataWindow;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scheduled times that come again, because their schedule returns or the clock is set back. */
class RepeatedTimesTest {
  private static final String DAILY =
      "{version: 2, name: %s, script: x, schedule: {cron: '@daily', start: 2026-02-28, catchup: all}%s}";

  private JobDriver driver = new JobDriver();

  private DatasetDriver data() {
    return new DatasetDriver(driver);
  }

  private void delete(String job) {
    int version = driver.state.jobs().get(job).orElseThrow().latest().number();
    driver.apply(new RegistryCommand.ChangeJobs(List.of(new JobChange(job, version, null)), ""));
  }

  /** The day of each ended run's scheduled time, with "!" if the run warns of a repetition. */
  private String days() {
    return String.join(
        " ",
        driver.ended().stream()
            .map(
                run ->
                    run.submission().params().getOrDefault("tick", "").substring(8, 10)
                        + (RunMetadata.warnings(run).stream()
                                .anyMatch(each -> each.code().equals("run.repeated-time"))
                            ? "!"
                            : ""))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({
    "L7, deleted, a, '', 28 01 28! 01! 02 03",
    "L7, unscheduled, a, '', 28 01 28! 01! 02 03",
    "L7, deleted, b, ', renamed-from: a', 28 01 28! 01! 02 03",
    "L7, deleted, a, ', strict: true', 28 01 02 03",
    "L7, unscheduled, a, ', strict: true', 28 01 02 03",
    "L7, deleted, b, ', strict: true, renamed-from: a', 28 01 02 03",
    "L7, deleted, b, '', 28 01 28 01 02 03",
    "L6, deleted, a, '', 28 01 28 01 02 03"
  })
  void aScheduleThatReturnsRepeatsNoTimeSilently(
      FeatureLevel level, String how, String name, String keys, String days) {
    driver = new JobDriver(level);
    driver.register(DAILY.formatted("a", ""));
    data().drainUntil("01T12");
    if (how.equals("deleted")) {
      delete("a");
    } else {
      driver.register("{version: 2, name: a, script: x}");
    }
    data().passUntil("02T12");

    driver.register(DAILY.formatted(name, keys));
    data().drainUntil("03T12");

    assertThat(days()).isEqualTo(days);
  }

  @Test
  void aRenamedJobLeavesNothingUnderItsFormerName() {
    driver.register(DAILY.formatted("a", ""));
    data().drainUntil("01T12");
    driver.change(DAILY.formatted("b", ", renamed-from: a"), new JobChange("a", 1, null));
    assertThat(driver.state.datasets().unregisteredCount()).isZero();

    driver.register(DAILY.formatted("a", ""));
    data().drainUntil("01T13");

    assertThat(days()).isEqualTo("28 01 28 01");
  }

  @ParameterizedTest
  @CsvSource({"L7, 03T12, 1", "L7, 01T23, 0", "L6, 03T12, 0"})
  void timesThatRanBeforeTheClockWasSetBackAlertOnce(FeatureLevel level, String until, int count) {
    driver = new JobDriver(level);
    data().subscribe();
    driver.register(DAILY.formatted("a", ""));
    long rightMs = driver.state.clockMs();
    data().drainUntil(until);

    driver.apply(new ClusterCommand.SetClock(rightMs - driver.state.clockMs()));
    driver.apply(new ClusterCommand.SetClock(driver.state.aheadMs() - 5_000));
    driver.pass(DataWindow.DAY_MS);

    assertThat(data().alerts(AlertEvent.BLOCKED))
        .hasSize(count)
        .allSatisfy(
            text ->
                assertThat(text)
                    .contains(
                        "clock",
                        "backfill a --from 2026-03-01T10:00:00Z --to 2026-03-03T00:00:00Z"));
  }
}
