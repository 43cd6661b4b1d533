package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.level.FeatureLevel;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Polls;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.run.RunId;
import dev.signalbox.core.run.StateKey;
import dev.signalbox.core.schedule.ScheduleCommand;
import dev.signalbox.core.schedule.Tick;
import dev.signalbox.core.submission.TaskEvent;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.warning.Warning;
import dev.signalbox.core.warning.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TaskEventsTest {
  private static final StateKey STATE = new StateKey("poll", "poll");

  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);
  private List<Warning> warnings = List.of();

  /**
   * Simulates one scheduled run of the job "poll". Its task sends an event for each id, and outputs
   * the last id as its saved state.
   */
  private Run poll(String event, String... ids) {
    long knownMs = driver.state.plans().get("poll").orElseThrow().knownMs();
    driver.apply(
        new ScheduleCommand.PlanTicks(
            "poll", knownMs, List.of(new Tick(knownMs + 1_000, knownMs, 0)), knownMs + 1_000));
    driver.current = new RunId(driver.state.nextRun());
    driver.pass(1_000);
    Outcome outcome =
        Outcome.exited(0).with(Map.of("last", ids.length == 0 ? "" : ids[ids.length - 1]));
    List<TaskEvent> events =
        Stream.of(ids).map(id -> new TaskEvent(event, id, Map.of("n", id, "other", "x"))).toList();
    var end =
        new AttemptCommand.ReportEnded(driver.key("poll"), outcome.withWarnings(warnings), 0, 0)
            .sending(events);
    driver.apply(end);
    driver.apply(end);
    return driver.run();
  }

  private void register(String consumerKeys) {
    driver.register(
        "{name: poll, schedule: {every: 1s}, script: x, state: {last: 0}, sends: [found, unheard]}");
    driver.register("{name: load, script: x, params: {n: {type: integer}}, " + consumerKeys + "}");
    driver.register("{name: load, namespace: other, script: x, on: found}");
  }

  private List<String> started() {
    return driver.state.runs().values().stream()
        .map(run -> run.spec().name() + " " + run.submission().params())
        .toList();
  }

  private Optional<String> stored() {
    return driver.state.taskStates().values(STATE).text("last");
  }

  @Test
  void aPollWithAWarningIsListed() {
    register("on: found");
    warnings = List.of(WarningCode.FILE_UNREAD.of("a file came back"));
    assertThat(Polls.listedCause(poll("found"))).isEqualTo(Cause.SCHEDULE);
  }

  @Test
  void eachIdStartsOneRunInTheSendersNamespace() {
    register("on: {event: found, if: params.n != 3}");
    assertThat(Polls.listedCause(poll("found", "1", "2", "2", "3"))).isEqualTo(Cause.SCHEDULE);
    assertThat(Polls.listedCause(poll("found", "2"))).isEqualTo(Cause.EMPTY_POLL);
    assertThat(Polls.listedCause(poll("found"))).isEqualTo(Cause.EMPTY_POLL);
    assertThat(started()).containsExactly("load {n=1}", "load {n=2}");
    assertThat(stored()).hasValue("2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"found", "unheard", "undeclared"})
  void anEventThatCanStartNoRunSendsNoneAndKeepsTheState(String event) {
    register("on: found");
    Run run = poll(event, "1", "two");
    assertThat(run.message()).contains("SB-TASK-419", "event " + event);
    assertThat(Polls.listedCause(run)).isEqualTo(Cause.SCHEDULE);
    assertThat(started()).isEmpty();
    assertThat(stored()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"L6, ''", "L7, a.csv c.csv"})
  void aFileWhoseNameIsRejectedHoldsUpNoOther(FeatureLevel level, String running) {
    JobDriver cluster = new JobDriver(level);
    cluster.register(
        "{name: load, script: x, on: found, params: {file_name: {pattern: '[a-z].csv'}}}");
    cluster.submit("{name: watch, script: x, sends: found}");
    List<TaskEvent> events =
        Stream.of("a.csv", "b (1).csv", "c.csv")
            .map(
                name ->
                    new TaskEvent("found", name, Map.of("file_name", name, "file_version", "v")))
            .toList();

    cluster.apply(
        new AttemptCommand.ReportEnded(cluster.key("watch"), Outcome.exited(0), 0, 0)
            .sending(events));

    assertThat(cluster.state.runs().values())
        .extracting(run -> run.submission().params().get("file_name"))
        .containsExactlyElementsOf(
            Stream.of(running.split(" ", -1)).filter(name -> !name.isEmpty()).toList());
    assertThat(cluster.state.failures().of(3).isPresent()).isEqualTo(!running.isEmpty());
  }

  @Test
  void afterARejectionTheNextPollStartsOnlyTheRest() {
    register("on: found, concurrency: {at-most: 1, when-full: refuse}");
    assertThat(poll("found", "1", "2").message()).contains("job load was refused");
    assertThat(stored()).isEmpty();
    data.drain();
    poll("found", "1", "2");
    assertThat(started()).containsExactly("load {n=2}");
    assertThat(stored()).hasValue("2");
  }

  @Test
  void outputsAreReadAsObjectsArraysAndSqlRows() {
    String one = "{\"event\": \"e\", \"id\": 7, \"fields\": {\"a\": null}}";
    for (String two :
        List.of(one + "," + one, "[" + one + "," + one + "]", JsonArray.of(List.of(one, one)))) {
      assertThat(
              TaskEvent.in(Map.of("signalbox_event_1", two, "signalbox_event_2", "", "rows", "1")))
          .hasSize(2)
          .containsOnly(new TaskEvent("e", "7", Map.of("a", "")));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "L5, 1, us, 1, false",
    "L6, 1, us, 1, true",
    "L6, 1, eu, 1, true",
    "L6, 2, us, 2, false",
    "L6, 2, eu, 2, false"
  })
  void twoSendersMayUseTheSameId(
      FeatureLevel level, int version, String second, int runs, boolean reported) {
    JobDriver cluster = new JobDriver(level);
    cluster.register("{name: ship, script: x, on: placed}");
    for (String sender : List.of("a", "b")) {
      cluster.submit(
          "{version: %d, name: %s, script: x, sends: placed}".formatted(version, sender));
      var event = new TaskEvent("placed", "1", Map.of("shop", sender.equals("a") ? "eu" : second));
      cluster.apply(
          new AttemptCommand.ReportEnded(cluster.key(sender), Outcome.exited(0), 0, 0)
              .sending(List.of(event)));
    }

    assertThat(cluster.state.runs()).hasSize(runs);
    assertThat(cluster.task("b").attempts().getLast().values().has("events_dropped"))
        .isEqualTo(reported);
    assertThat(cluster.task("b").attempts().getLast().message().contains("own-event-ids"))
        .isEqualTo(reported);
  }
}
