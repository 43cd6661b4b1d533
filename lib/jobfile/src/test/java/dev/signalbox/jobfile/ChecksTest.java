package dev.signalbox.jobfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.attempt.AttemptCommand;
import dev.signalbox.core.dataset.Announcement;
import dev.signalbox.core.dataset.DatasetReport;
import dev.signalbox.core.dataset.Observation;
import dev.signalbox.core.dataset.Profile;
import dev.signalbox.core.registry.AlertEvent;
import dev.signalbox.core.run.Outcome;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChecksTest {
  private static final String JOB =
      """
      name: load
      tasks:
        orders:
          script: x
          retries: 2
          produces: orders
          checks:
            shop.orders:
              - unique: id
              - rows: {min: 2}
              - {not-null: [shop, day], severity: warning}
        report: {needs: orders, script: x}
      """;

  private final JobDriver driver = new JobDriver();
  private final DatasetDriver data = new DatasetDriver(driver);

  private void load(long repeated, long rows, long nulls) {
    data.run("load", 1);
    driver.succeed("orders");
    assertThat(driver.running()).containsExactly("orders-checks");
    driver.end(
        "orders-checks",
        Outcome.exited(0)
            .with(
                Map.of(
                    "signalbox_columns_0",
                    "[\"id\",\"INTEGER\"]",
                    "signalbox_check_0",
                    "" + repeated,
                    "signalbox_check_1",
                    "" + rows,
                    "signalbox_check_2",
                    "" + nulls)));
  }

  private Profile profile() {
    return driver.state.datasets().profile("orders").orElseThrow();
  }

  @Test
  void aFailedCheckWithholdsTheUpdateAlertsAndIsNotRetried() {
    data.subscribe();
    driver.register(JOB);
    load(3, 1, 0);
    assertThat(driver.run().message())
        .isEqualTo(
            "task orders-checks: SB-TASK-418: shop.orders, unique id: 3 repeated values; shop.orders, rows: 1 row, fewer than 2");
    assertThat(data.count("orders")).isZero();
    assertThat(profile().isFailing()).isTrue();
    assertThat(data.alerts(AlertEvent.CHECK))
        .singleElement()
        .asString()
        .contains("orders, unique id: 3 repeated values");
    load(0, 2, 0);
    assertThat(data.count("orders")).isOne();
    assertThat(profile().isFailing()).isFalse();
    assertThat(profile().history())
        .extracting(entry -> entry.observed().rows())
        .containsExactly(1L, 2L);
    assertThat(profile().schema().columns())
        .containsExactly(new Observation.Column("id", "INTEGER"));
    assertThat(driver.running()).containsExactly("report");
  }

  @Test
  void aWarningIsShownInTheRunAndAlertsWhenItIsNew() {
    data.subscribe();
    driver.register(JOB);
    load(0, 5, 1);
    load(0, 5, 4);
    assertThat(driver.task("orders-checks").message())
        .isEqualTo("warning: shop.orders, not-null shop, day: 4 rows with NULL");
    assertThat(data.count("orders")).isEqualTo(2);
    assertThat(data.alerts(AlertEvent.CHECK)).hasSize(1);
  }

  @Test
  void aCheckWithoutACountFails() {
    driver.register(JOB);
    data.run("load", 1);
    driver.succeed("orders", "orders-checks");
    assertThat(driver.run().message()).contains("has returned no count");
  }

  @Test
  void anAnnouncementStartsNoConsumerBeforeTheChecksHavePassed() {
    driver.register(JOB);
    driver.register("{name: c, script: x, on: {all: orders}}");
    data.run("load", 1);
    var end = new AttemptCommand.ReportEnded(driver.key("orders"), Outcome.exited(0), 0, 0);
    driver.apply(
        end.with(end.outcome(), new DatasetReport(List.of(), List.of(Announcement.of("orders")))));
    driver.succeed("orders-checks");
    assertThat(data.live()).isEmpty();
    assertThat(data.reasons("c")).singleElement().asString().contains("r1 of load has failed");
  }

  @Test
  void aLoopIsCheckedOnceAfterItsItems() {
    driver.submit(
        "tasks: {t: {script: x, for-each: [x, y], produces: a, checks: {a: [{rows: {max: 9}}]}}}");
    driver.succeed("t.x", "t.y");
    assertThat(data.count("a")).isZero();
    driver.output("t-checks", "signalbox_check_0", "9");
    assertThat(data.count("a")).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[{unique: id}]",
        "{}",
        "{t: []}",
        "{'t; drop table u': [{unique: id}]}",
        "{t: [{unique: 'id) --'}]}",
        "{t: [{unique: []}]}",
        "{t: [{unique: id, not-null: id}]}",
        "{t: [{severity: warning}]}",
        "{t: [{rows: {}}]}",
        "{t: [{rows: {min: 2, max: 1}}]}",
        "{t: [{sql: select 1, where: a}]}",
        "{t: [{unique: id, severity: fatal}]}",
        "{t: [{unique: id}]}, optional: true"
      })
  void invalidChecksAreRejected(String checks) {
    assertThat(JobDriver.read("{script: x, checks: " + checks + "}"))
        .isInstanceOf(JobFile.Result.Bad.class);
  }
}
