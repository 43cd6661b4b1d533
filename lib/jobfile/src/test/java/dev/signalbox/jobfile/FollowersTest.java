package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.dataset.query.UnseenChanges;
import dev.signalbox.core.run.Origin;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.RunMetadata;
import dev.signalbox.core.run.Submission;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.warning.Warning;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that wait for another job with {@code after}, when that runs outside its schedule. */
class FollowersTest {
  private static final long DAY_MS = 86_400_000;

  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  FollowersTest() {
    job("load", "schedule: '0 1 * * *', window: 1d, produces: orders, strict: true");
  }

  private void job(String name, String keys) {
    driver.register("{version: 2, name: " + name + ", script: x, " + keys + "}");
  }

  private static Tick tick(String day) {
    long endMs = Instant.parse(LocalDate.parse(day).plusDays(1) + "T00:00:00Z").toEpochMilli();
    return new Tick(endMs + 3_600_000, endMs - DAY_MS, endMs, 0);
  }

  private RunId load(String day) {
    return driver.submit(
        Submission.of(driver.state.jobs().get("load").orElseThrow().spec())
            .withParams(tick(day).params())
            .withOrigin(Origin.ofVersion(1)));
  }

  /** The first scheduled runs are those of 2 March, and the last those of 11 March. */
  @ParameterizedTest
  @CsvSource({
    "'0 2 * * *', 'window: 1d, after: load', 2026-03-01, true",
    "'0 2 * * *', 'window: 1d, after: load', 2026-03-10, true",
    "'0 2 * * *', 'after: load', 2026-03-10, true",
    "'0 2 * * *', 'window: 1d, after: load', 2026-02-28, false",
    "'0 2 * * *', 'window: 1d, after: load', 2026-03-11, false",
    "'0 2 * * 1', 'after: load', 2026-03-05, true",
    "'0 2 * * 1', 'after: load', 2026-03-10, false",
    "'0 2 * * *', 'window: 1d, after: {datasets: orders}', 2026-03-05, false",
    "'0 2 * * *', 'window: 1d, after: load, reads: orders', 2026-03-05, false",
  })
  void aCorrectionNamesTheJobsThatNoRepairRepeats(
      String cron, String keys, String day, boolean warns) {
    job("report", "schedule: '%s', %s".formatted(cron, keys));
    data.drainUntil("11T05");
    assertThat(driver.ended()).allMatch(run -> RunMetadata.warnings(run).isEmpty());

    load(day);

    assertThat(RunMetadata.warnings(driver.run()))
        .map(Warning::text)
        .hasSize(warns ? 1 : 0)
        .allMatch(text -> text.contains("signalbox backfill report"));
    assertThat(driver.running()).containsExactly("load");
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 1"})
  void aBackfillWarnsUnlessItIncludesThem(boolean downstream, int warnings) {
    job("report", "schedule: '0 2 * * *', after: load");
    data.drainUntil("05T05");
    var order = new BackfillOrder("", "load", "", 1, false, List.of(tick("2026-03-02")));

    driver.apply(new ScheduleCommand.BeginBackfill(downstream ? order.withTriggers() : order));

    assertThat(data.oldest()).isEqualTo("load");
    assertThat(RunMetadata.warnings(driver.run())).hasSize(warnings);
  }

  @Test
  void aRepairNamesThemToo() {
    job("report", "schedule: '0 2 * * *', after: load");
    job("tracked", "schedule: '0 2 * * *', after: load, reads: orders");

    for (String job : List.of("load", "report")) {
      var scope = new RepairPlan.Scope(List.of(job), 0, Long.MAX_VALUE, "", Set.of());
      assertThat(new UnseenChanges(driver.state, scope).sentences(_ -> true))
          .singleElement()
          .asString()
          .contains(": report after load;");
    }
  }

  @Test
  void aNewJobWaitsForADayThatHasFailedOutsideTheSchedule() {
    load("2026-02-27");
    driver.exit(data.oldest(), 1);
    job(
        "report",
        "schedule: {cron: '0 2 * * *', start: 2026-02-28, catchup: all}, window: 1d, after: load");
    assertThat(data.drainUntil("01T15")).noneMatch(run -> run.contains("02-27"));

    load("2026-02-27");

    assertThat(data.drainUntil("01T16")).anyMatch(run -> run.matches("report.*02-27.*"));
  }
}
