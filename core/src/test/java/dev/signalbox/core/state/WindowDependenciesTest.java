package dev.signalbox.core.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.reason.Reasons;
import dev.signalbox.core.registry.After;
import dev.signalbox.core.registry.CalendarSpan;
import dev.signalbox.core.registry.JobDefinition;
import dev.signalbox.core.registry.Schedule;
import dev.signalbox.core.registry.Schedule.CatchUp;
import dev.signalbox.core.registry.Schedule.Overlap;
import dev.signalbox.core.registry.Window;
import dev.signalbox.core.run.AttemptState;
import dev.signalbox.core.schedule.BackfillOrder;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The job "report" depends on "orders". By default, each run of both covers one day of data. */
class WindowDependenciesTest {
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;
  private static final Window DAILY =
      new Window(
          Window.Model.CALENDAR, new CalendarSpan(0, 1, 0), CalendarSpan.NONE, Window.Unit.DAY);

  private Story story = Story.withSlots(9);

  private void register(String name, Window window, Overlap overlap, String... after) {
    Schedule schedule =
        new Schedule(List.of("* * * * *"), 0, "UTC", 0, Long.MAX_VALUE, CatchUp.ALL, 0, overlap)
            .about(window, new After(List.of(after), 0));
    story.registerJobs(
        new JobDefinition(
            JobSpec.of(name, Story.task("a")), 0, schedule, List.of(after).toString(), ""));
  }

  /** A scheduled time at this day and hour, whose data interval is the previous day. */
  private static Tick tick(int day, int hour) {
    return new Tick(day * DAY + hour * HOUR, (day - 1) * DAY, day * DAY, 0);
  }

  private void plan(String job, Tick... ticks) {
    long knownMs = story.state.plans().get(job).orElseThrow().knownMs();
    story.accept(
        new ScheduleCommand.PlanTicks(
            job, knownMs, List.of(ticks), ticks[ticks.length - 1].timeMs()));
  }

  private void reportBeforeOrders() {
    register("orders", DAILY, Overlap.ALLOW);
    register("report", DAILY, Overlap.ALLOW, "orders");
    plan("orders", tick(1, 3), tick(2, 3), tick(3, 3));
    plan("report", tick(1, 1), tick(2, 1), tick(3, 1));
  }

  private void passUntil(long ms) {
    story.pass(ms - story.nowMs);
    story.pass(0);
  }

  private List<String> live() {
    return story.state.runs().values().stream().map(run -> run.spec().name()).toList();
  }

  private void endOldest(AttemptState end) {
    story.attempt(story.state.runs().firstEntry().getValue().id(), 0, end);
    story.pass(0);
  }

  @Test
  void aRunWaitsForTheRunOfItsWindowThatIsScheduledLater() {
    reportBeforeOrders();
    passUntil(DAY + 2 * HOUR);
    assertThat(live()).isEmpty();
    assertThat(story.state.delay("report").waitsFor())
        .isEqualTo("the run of orders for 1970-01-02T03:00:00Z");

    passUntil(DAY + 3 * HOUR);
    assertThat(live()).containsExactly("orders");
    endOldest(AttemptState.SUCCEEDED);
    assertThat(live()).containsExactly("report");
  }

  @Test
  void belowLevel4ScheduledTimesAreCompared() {
    story = Story.withSlots(9, FeatureLevel.L3);
    reportBeforeOrders();
    passUntil(DAY + 2 * HOUR);
    assertThat(live()).containsExactly("report");
  }

  @Test
  void aFailureForAnotherWindowHoldsUpNothing() {
    register("orders", DAILY, Overlap.ALLOW);
    register("report", DAILY, Overlap.ALLOW, "orders");
    plan("orders", tick(1, 3), tick(2, 3), tick(3, 3));
    plan("report", tick(2, 8), tick(3, 8));
    passUntil(DAY + 3 * HOUR);
    endOldest(AttemptState.FAILED);
    passUntil(2 * DAY + 8 * HOUR);
    endOldest(AttemptState.SUCCEEDED);
    assertThat(live()).containsExactly("report");
  }

  @Test
  void aJobWithoutAWindowDoesNotWaitForTomorrowsRun() {
    register("orders", Window.OF_TICKS, Overlap.ALLOW);
    register("report", Window.OF_TICKS, Overlap.ALLOW, "orders");
    plan(
        "orders",
        new Tick(DAY + 3 * HOUR, 3 * HOUR, 0),
        new Tick(2 * DAY + 3 * HOUR, DAY + 3 * HOUR, 0));
    plan("report", new Tick(DAY + 8 * HOUR, 8 * HOUR, 0));
    passUntil(DAY + 8 * HOUR);
    endOldest(AttemptState.SUCCEEDED);
    assertThat(live()).containsExactly("report");
  }

  @Test
  void aBackfillWaitsUntilTheScheduledRunOfItsWindowIsRepaired() {
    register("orders", DAILY, Overlap.ALLOW);
    plan("orders", tick(1, 3), tick(2, 3));
    passUntil(DAY + 4 * HOUR);
    endOldest(AttemptState.FAILED);
    register("report", DAILY, Overlap.ALLOW, "orders");

    story.accept(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder("a", "report", "", 1, false, List.of(tick(1, 1)))));
    assertThat(live()).isEmpty();
    assertThat(Reasons.of(story.state, story.state.backfills().get(1).orElseThrow(), _ -> true))
        .hasValue("r1 of orders for 1970-01-02T03:00:00Z");

    story.accept(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder("b", "orders", "", 1, false, List.of(tick(1, 3)))));
    endOldest(AttemptState.SUCCEEDED);
    assertThat(live()).containsExactly("report");
  }

  @Test
  void aRunThatItsScheduleHasReplacedCountsAsSkipped() {
    register("orders", DAILY, Overlap.CANCEL);
    register("report", DAILY, Overlap.ALLOW, "orders");
    plan("orders", tick(1, 3), tick(2, 3), tick(3, 3));
    plan("report", tick(1, 8), tick(2, 8));
    passUntil(DAY + 9 * HOUR);
    assertThat(live()).containsExactly("orders");
    passUntil(2 * DAY + 3 * HOUR);
    assertThat(live()).containsExactly("orders", "report");
  }

  @Test
  void aJobAfterItselfWaitsOnlyForItsPreviousRun() {
    register("orders", DAILY, Overlap.ALLOW);
    plan("orders", tick(1, 3), tick(2, 3));
    passUntil(2 * DAY + 4 * HOUR);
    endOldest(AttemptState.FAILED);
    endOldest(AttemptState.SUCCEEDED);
    register("orders", DAILY, Overlap.ALLOW, "orders");
    plan("orders", tick(3, 3), tick(4, 3));
    passUntil(3 * DAY + 3 * HOUR);
    assertThat(live()).containsExactly("orders");
  }

  @Test
  void aBackfillWaitsForAnEarlierBackfillThatFailed() {
    register("orders", DAILY, Overlap.ALLOW);
    plan("orders", tick(5, 3), tick(6, 3));
    register("report", DAILY, Overlap.ALLOW, "orders");
    story.accept(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder("a", "orders", "", 1, false, List.of(tick(1, 3)))));
    endOldest(AttemptState.FAILED);
    passUntil(2 * DAY);
    story.accept(
        new ScheduleCommand.BeginBackfill(
            new BackfillOrder("b", "report", "", 1, false, List.of(tick(1, 1)))));
    assertThat(live()).isEmpty();
  }
}
