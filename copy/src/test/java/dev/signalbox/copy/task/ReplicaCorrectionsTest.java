package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.jobfile.schedule.ScheduleTimes;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of earlier rows runs their days again, or the replication says what to run. */
class ReplicaCorrectionsTest extends ReportedCopies {
  private static final String NIGHTLY = "schedule: '0 0 * * *'\n";
  private static final String COPY_AND =
      """
      name: shop
      schedule: '0 0 * * *'
      tasks:
        copy: {datasource: shop, replicate: {tables: '*'}, into: {datasource: w}}
        next: {needs: copy, datasource: w, %s}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          orders | changed   | 2026-03-02         | 02 05 |
          orders | changed   | columns            | 05    |
          orders | changed   | columns,2026-03-02 | 02 05 |
          orders | changed   | all                | 05    | signalbox repair w.orders
          stock  | rewritten | 2026-03-02T10Z     | 05    | signalbox backfill revenue
          stock  | rewritten | undated            | 05    | signalbox backfill revenue
          stock  | rewritten | 2026-03-05T10Z     | 05    |
          """)
  void aChangeRunsItsDaysOrWarns(
      String table, String output, String times, String days, String advice) throws Exception {
    register(SHOP + NIGHTLY + "strict: true", REVENUE.replace("w.orders", "w.orders, w.stock"));
    until(3);
    changes(1, "all");
    until(4);
    changes(2, "");
    until(5);
    assertThat(cluster.warnings).isEmpty();
    Map<String, String> outputs =
        table.equals("orders") ? Map.of("sequence", "3", output, times) : Map.of(output, times);
    outcomes.put(table, Outcome.exited(0).with(outputs));

    assertThat(String.join(" ", until(6)).replace("revenue ", "")).isEqualTo(days);
    assertThat(cluster.warnings)
        .hasSize(advice == null ? 0 : 1)
        .allMatch(text -> text.contains(advice));
  }

  @Test
  void aNewColumnOutdatesTheOtherDaysToo() throws Exception {
    register(SHOP + NIGHTLY, REVENUE);
    changes(1, "");
    until(4);
    changes(2, "columns,2026-03-02");
    until(5);

    cluster.repair("revenue");

    assertThat(ran).containsExactly("revenue 01", "revenue 03");
  }

  @Test
  void aJobThatReplacesItsTableNeedsNoWarning() throws Exception {
    register(SHOP + NIGHTLY, REVENUE + "dataset-kind: snapshot");
    changes(1, "");
    until(4);
    changes(2, "all");
    until(5);

    assertThat(cluster.warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "v"})
  void aStagingTaskInTheReplicationsJobPassesOnTheChanges(String table) throws Exception {
    register(
        COPY_AND.formatted("sql: select * from " + table + ", into: {table: s, mode: replace}"),
        REVENUE.replace("w.orders", "w.s"),
        query("behind", "schedule: '0 4 * * *'\nwindow: 1d", "s"));
    outcomes.put("shop", Outcome.exited(0).with(Map.of(ViewOrder.OUTPUT, "[\"w.orders\"]")));
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");

    assertThat(until(6)).containsExactly("behind 05", "revenue 02", "revenue 05", "shop 05");
    assertThat(cluster.warnings).isEmpty();
    cluster.repair("shop");
    assertThat(ran).containsExactly("behind 02");
    changes(3, "all");
    until(7);
    assertThat(cluster.warnings).singleElement().asString().contains("signalbox repair w.orders");
  }

  @Test
  void aModelInTheReplicationsJobNeedsABackfill() throws Exception {
    register(COPY_AND.formatted("sql: select * from orders, produces: daily"));
    changes(1, "");
    until(4);
    changes(2, "2026-03-04");
    until(5);
    assertThat(cluster.warnings).isEmpty();
    changes(3, "2026-03-02,2026-03-05");
    until(6);

    assertThat(cluster.warnings)
        .singleElement()
        .asString()
        .contains("backfill shop --from 2026-03-03T00:00:00Z --to 2026-03-03T00:00:00Z");
  }

  @Test
  void aRepairRefreshesAMaterializedViewFirst() throws Exception {
    register(
        SHOP + NIGHTLY,
        "name: refresh\nschedule: '0 3 * * *'\nwindow: 1d\ndatasource: w\nsql: refresh materialized view mv\nproduces: w.mv\ndataset-kind: snapshot",
        query("daily", "schedule: '0 4 * * *'\nwindow: 1d\nafter: {datasets: [w.mv]}", "mv"));
    Outcome viewed = Outcome.exited(0).with(Map.of(ViewOrder.OUTPUT, "[\"w.orders\"]"));
    outcomes.putAll(Map.of("refresh", viewed, "daily", viewed));
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");
    cluster.run("shop", Map.of());

    cluster.repair("shop");

    assertThat(ran).startsWith("refresh 04").contains("daily 02");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "window: 1d"})
  void aRepairReachesTheDaysBeforeTheFirstCopy(String window) throws Exception {
    register(SHOP + NIGHTLY, REVENUE + window);
    changes(1, "");
    until(3);
    cluster.repair("revenue");
    assertThat(ran).isEmpty();

    cluster.repairFrom(LocalDate.parse("2026-02-26"), "revenue");

    assertThat(ran).containsExactly("revenue 26", "revenue 27", "revenue 28");
  }

  @Test
  void aRepairHasOneNoteForAJobsRepeatedRuns() throws Exception {
    register(SHOP + NIGHTLY, query("daily", "schedule: '0 4 * * *'\nwindow: 1d", "orders"));
    changes(1, "");
    until(5);
    changes(2, "all");
    until(6);
    var scope = new RepairPlan.Scope(List.of("daily"), 0, Long.MAX_VALUE, "", Set.of());

    assertThat(new RepairPlan(cluster.state, scope, ScheduleTimes::past).notes().get("daily"))
        .singleElement()
        .asString()
        .contains("and 3 more", "--except daily");
  }
}
