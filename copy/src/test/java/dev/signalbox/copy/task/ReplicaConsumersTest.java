package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ChangeDatasets;
import dev.signalbox.core.dataset.DatasetRequest;
import dev.signalbox.core.dataset.Hold;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.dataset.query.LimitNotes;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.dataset.query.RepairPlan;
import dev.signalbox.core.dataset.query.UnseenChanges;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Outcome;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules for jobs that read replicas. */
class ReplicaConsumersTest extends ReportedCopies {
  @Test
  void aDailyJobReadsAWeeklyReplicaUntilACopyIsSkipped() throws Exception {
    register(
        SHOP + "schedule: {cron: '0 0 * * MON', catchup: none}",
        "name: daily\nschedule: '0 6 * * *'\nwindow: 1d\nafter: {datasets: [w.orders]}\ncommand: [model]");
    assertThat(until(8)).hasSize(7);

    cluster.apply(new RegistryCommand.PauseJob("shop", true));
    assertThat(until(10)).isEmpty();
    cluster.apply(new RegistryCommand.PauseJob("shop", false));
    assertThat(until(11)).isEmpty();
    cluster.run("shop", Map.of());
    assertThat(ran).contains("daily 08");
  }

  @Test
  void withoutADateColumnOnlyARepairRunsAMissedDay() throws Exception {
    register(SHOP + "schedule: '0 0 * * *'", REVENUE);
    until(3);
    outcomes.put("list", Outcome.exited(1));
    assertThat(until(4)).isEmpty();
    outcomes.clear();

    assertThat(until(5)).containsExactly("revenue 04");
    assertThat(new LimitNotes(cluster.state, 0).untracked("revenue", _ -> true))
        .singleElement()
        .asString()
        .contains("w.orders", "not tracked");
    cluster.repair("revenue");
    assertThat(ran).containsExactly("revenue 03");
  }

  @Test
  void aChangedDayRunsAgainForEachKeyAndInAJobThatReplacesItsTable() throws Exception {
    register(
        SHOP + "schedule: '0 0 * * *'",
        REVENUE + "key: shop\nkeys: [a, b]",
        "name: totals\non: {all: [w.orders]}\ncommand: [model]\nproduces: totals\ndataset-kind: snapshot");
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");

    assertThat(until(6))
        .filteredOn(run -> run.startsWith("revenue"))
        .containsExactly("revenue 02a", "revenue 02b", "revenue 05a", "revenue 05b");
    changes(3, "all");
    assertThat(until(7)).containsExactly("revenue 06a", "revenue 06b", "totals 06");
    cluster.repair("revenue", "totals");
    assertThat(ran).hasSize(10);
  }

  @Test
  void changedDaysPassThroughAStagingTable() throws Exception {
    register(
        SHOP + "schedule: '0 0 * * *'",
        "name: stage\non: {all: [w.orders]}\ncommand: [model]\nproduces: staged\ndataset-kind: snapshot",
        REVENUE.replace("w.orders", "staged"));
    until(2);
    assertThat(new LimitNotes(cluster.state, 0).untracked("revenue", _ -> true)).hasSize(1);
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");
    assertThat(until(6)).containsExactly("revenue 02", "revenue 05", "stage 05");
    cluster.repair("revenue");
    assertThat(ran).isEmpty();

    changes(3, "");
    outcomes.put("stage", Outcome.exited(1));
    until(7);
    outcomes.remove("stage");
    assertThat(until(8)).containsExactly("revenue 06", "revenue 07", "stage 07");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDayIsNotLostInAGapOfAStagingTableWithoutWindows(boolean dated) throws Exception {
    register(
        SHOP + "schedule: '0 0 * * *'",
        "name: stage\non: {all: [w.orders], windows: false}\ncommand: [model]\nproduces: staged\ndataset-kind: snapshot",
        REVENUE.replace("w.orders", "staged") + "window: 1d");
    if (dated) {
      changes(1, "");
    }
    until(3);
    outcomes.put("stage", Outcome.exited(1));
    until(5);
    outcomes.remove("stage");

    assertThat(until(6)).hasSize(dated ? 4 : 2).contains("revenue 05");
    cluster.repair("revenue");
    assertThat(ran)
        .filteredOn(run -> dated || run.matches("revenue 0[34]"))
        .isEqualTo(dated ? List.of() : List.of("revenue 03", "revenue 04"));
  }

  @Test
  void aStagingTableOnAViewPassesOnChangesFromItsFirstRunOn() throws Exception {
    String daily = "window: 1d\nschedule: '0 %d * * *'\n";
    register(
        SHOP + "schedule: '0 0 * * *'",
        query("stage", daily.formatted(3) + "into: {datasource: w, table: s, mode: replace}", "v"),
        query("behind", daily.formatted(4), "s"));
    changes(1, "");
    outcomes.put("stage", Outcome.exited(0).with(Map.of(ViewOrder.OUTPUT, "[\"w.orders\"]")));
    until(2);
    changes(2, "2026-03-01");
    until(3);

    cluster.repair("shop");

    assertThat(ran).containsExactly("behind 01");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTableInSqlIsAnInputOnlyWithADateColumn(boolean dated) throws Exception {
    register(
        SHOP + "schedule: '0 0 * * *'",
        query("direct", "schedule: '0 3 * * *'\nwindow: 1d", "orders"),
        query(
            "stage",
            "schedule: '0 3 * * *'\nwindow: 1d\ninto: {datasource: w, table: staged, mode: replace}",
            "orders"),
        query("behind", "schedule: '0 4 * * *'\nwindow: 1d", "staged"));
    if (dated) {
      changes(1, "");
    }
    until(5);
    if (dated) {
      changes(2, "2026-03-02");
    }
    assertThat(until(6)).containsExactly("behind 05", "direct 05", "stage 05");

    cluster.repair("shop", "direct", "behind");

    assertThat(ran).hasSize(dated ? 2 : 0).isSubsetOf("behind 02", "direct 02");
    outcomes.put("orders", Outcome.exited(1));
    assertThat(until(7)).contains("behind 06", "direct 06", "stage 06");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aRunningBalanceIsRepairedFromTheChangedDayOn(int atOnce) throws Exception {
    register(
        SHOP + "schedule: '0 0 * * *'",
        """
        name: balance
        on: {all: [w.orders]}
        tasks:
          before: {wait-for: {dataset: balance, previous: true}}
          add: {needs: before, command: [model], produces: balance}
        """);
    changes(1, "");
    until(6);
    cluster.repair("balance");
    assertThat(ran).isEmpty();
    changes(2, "2026-03-02");
    assertThat(until(7)).containsExactly("balance 02", "balance 06");
    assertThat(new PartStates(cluster.state).problem("balance"))
        .contains(PartStates.Status.OUTDATED);

    cluster.repairsAtOnce = atOnce;
    cluster.repair("balance");

    assertThat(ran).containsExactly("balance 03", "balance 04", "balance 05", "balance 06");
    assertThat(new PartStates(cluster.state).problem("balance")).isEmpty();
  }

  @Test
  void aCopyWithoutAWindowStartsOnlyTheChangedDays() throws Exception {
    register(SHOP + "schedule: '0 0 * * *'", SHOP.replace("name: shop", "name: now"), REVENUE);
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");

    cluster.run("now", Map.of());

    assertThat(ran).containsExactly("revenue 02");
  }

  @Test
  void theDayThatARowHasLeftIsOutdatedButDoesNotStart() throws Exception {
    register(SHOP.replace(": w}", ": w, mode: window, column: d}") + "schedule: '@daily'", REVENUE);
    until(5);
    outcomes.put("orders", Outcome.exited(0).with(Map.of("moved", "2026-03-02")));
    assertThat(until(6)).containsExactly("revenue 05");

    cluster.repair("revenue");

    assertThat(ran).containsExactly("revenue 02");
    assertThat(new LimitNotes(cluster.state, 0).untracked("revenue", _ -> true)).isEmpty();
  }

  private List<String> unseen(String job) {
    var scope = new RepairPlan.Scope(List.of(job), 0, Long.MAX_VALUE, "", Set.of());
    return new UnseenChanges(cluster.state, scope).sentences(_ -> true);
  }

  @Test
  void aRepairSaysWhichChangesItCannotSee() throws Exception {
    register(
        SHOP.replace("'*'", "'*', cursor: changed") + "schedule: '0 0 * * *'",
        REVENUE,
        "name: joined\non: {all: [w.orders, w.stock]}\ncommand: [model]",
        query("direct", "schedule: '0 3 * * *'", "stock"));
    changes(1, "");
    until(3);
    assertThat(unseen("revenue")).isEmpty();
    assertThat(unseen("joined")).anyMatch(text -> text.startsWith("changed rows of w.stock "));
    assertThat(unseen("direct")).singleElement().asString().contains("w.stock in job direct");

    outcomes.put("orders", Outcome.exited(0).with(Map.of("sequence", "2", "full", "false")));
    until(4);
    assertThat(unseen("revenue")).singleElement().asString().contains("w.orders", "verify");
    outcomes.put(
        "orders", Outcome.exited(0).with(Map.of("sequence", "3", "full", "false", "missed", "0")));
    until(5);
    assertThat(unseen("revenue")).isEmpty();
  }

  private void registerTwoStages() {
    register(
        SHOP + "schedule: '0 * * * *'",
        "name: night\nschedule: '30 2 * * *'\nwindow: 1d\nafter: {datasets: [w.orders]}\ncommand: [model]\nproduces: night\ndataset-kind: snapshot",
        "name: top\non: {all: [night]}\ncommand: [model]\nproduces: top\ndataset-kind: snapshot",
        "name: bills\nschedule: {cron: '0 5 * * *', catchup: all}\nwindow: 1d\nafter: {datasets: [top]}\ncommand: [model]");
    changes(1, "");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobBehindTwoStagingTablesWaitsForBothAfterMissedNights(boolean paused) throws Exception {
    registerTwoStages();
    until(4);
    cluster.apply(new RegistryCommand.PauseJob("night", paused));
    outcomes.put("night", Outcome.exited(1));
    assertThat(until(6)).allMatch(run -> run.startsWith("night"));

    cluster.apply(new RegistryCommand.PauseJob("night", false));
    assertThat(until(6)).allMatch(run -> run.startsWith("night"));
    outcomes.remove("night");
    cluster.passUntil(Instant.parse("2026-03-07T12:00:00Z"), true);

    assertThat(ran).contains("bills 04", "bills 05", "bills 06");
    assertThat(ran.subList(0, 2)).noneMatch(run -> run.startsWith("bills"));
  }

  @Test
  void aDismissedStagingRunReleasesNoJobOnTheOldTable() throws Exception {
    registerTwoStages();
    until(4);
    outcomes.put("night", Outcome.exited(1));
    until(5);
    Hold failed = cluster.state.datasets().holds().failuresOf("night").findFirst().orElseThrow();

    cluster.apply(
        new ChangeDatasets(new DatasetRequest.Dismiss(failed.run(), "night", "", failed.window())));

    assertThat(until(5)).isEmpty();
    outcomes.remove("night");
    assertThat(until(6)).contains("bills 04", "bills 05");
  }

  @Test
  void oneRepairGoesThroughTwoStagingTablesInOrder() throws Exception {
    registerTwoStages();
    until(6);
    changes(2, "2026-03-02");
    cluster.run("shop", Map.of());
    changes(3, "");

    cluster.repair("shop");

    assertThat(ran).startsWith("night 05", "top 05").containsOnlyOnce("bills 02");
    ran.clear();
    cluster.repair("shop");
    assertThat(ran).isEmpty();
  }

  @Test
  void aRunForADateKeepsTheJobsTimeZone() throws Exception {
    register(
        SHOP + "schedule: '0 * * * *'",
        "name: bills\nschedule: {cron: '0 5 * * *', timezone: Europe/Berlin}\nwindow: 1d\nafter: {datasets: [w.orders]}\ncommand: [model]");
    changes(1, "");
    until(6);
    cluster.run("bills", Map.of("window_date", "2026-03-03"));
    changes(2, "2026-03-02T23Z");
    cluster.run("shop", Map.of());
    ran.clear();

    cluster.repair("bills");

    assertThat(ran).containsExactly("bills 03");
  }

  @Test
  void aDayStaysOutdatedUntilItsStagingTableHasTheChange() throws Exception {
    register(
        SHOP + "schedule: '*/5 * * * *'",
        "name: stage\nschedule: '30 2 * * *'\nwindow: 1d\nafter: {datasets: [w.orders]}\ncommand: [model]\nproduces: staged\ndataset-kind: snapshot",
        REVENUE.replace("w.orders", "staged"));
    changes(1, "");
    until(5);
    changes(2, "2026-03-02");
    cluster.run("shop", Map.of());
    changes(3, "");
    cluster.repair(LocalDate.parse("2026-03-02"), "revenue");
    until(6);

    cluster.repair("revenue");
    assertThat(ran).containsExactly("revenue 02");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobWaitsForItsStagingTableAfterAPause(boolean dated) throws Exception {
    register(
        SHOP + "schedule: {cron: '0 * * * *', catchup: latest}",
        "name: stage\non: {all: [w.orders]}\nwindow: 1d\ncommand: [model]\nproduces: staged\ndataset-kind: snapshot",
        "name: bills\nschedule: '0 3 * * *'\nwindow: 1d\nafter: {datasets: [staged]}\ncommand: [model]");
    if (dated) {
      changes(1, "");
    }
    until(4);
    cluster.apply(new RegistryCommand.PauseJob("shop", true));
    assertThat(until(5)).isEmpty();

    cluster.apply(new RegistryCommand.PauseJob("shop", false));
    cluster.passUntil(Instant.parse("2026-03-05T14:00:00Z"), true);

    assertThat(ran).containsExactly("stage 04", "bills 04");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "checks: {orders: [{name: known, sql: select * from stock join orders}]}"})
  void aTableThatFailsAfterAChangeOfItsJobMakesUpForItsDays(String checks) throws Exception {
    register(SHOP + "schedule: '0 0 * * *'\n" + checks, REVENUE);
    changes(1, "");
    until(3);
    register(SHOP + "schedule: '0 0 * * *'\ntimeout: 1h\n" + checks);
    outcomes.put("orders", Outcome.exited(1));
    assertThat(until(5)).isEmpty();
    assertThat(cluster.state.lineage().producersOf("w.orders")).containsExactly("shop");
    changes(2, "");

    assertThat(until(6)).containsExactly("revenue 03", "revenue 04", "revenue 05");
  }

  @Test
  void aCheckOfTwoTablesDelaysOnlyItsOwnAndOneOfAViewDelaysAll() throws Exception {
    register(
        SHOP
            + "schedule: '0 0 * * *'\nchecks: {stock: [{name: known, sql: select * from stock join orders using (id)}]}",
        SHOP.replace("name: shop", "name: viewed").replace(": w}", ": v}")
            + "schedule: '0 0 * * *'\nchecks: {staged: [{not-null: id}]}",
        REVENUE,
        "name: stock\nschedule: '0 6 * * *'\nwindow: 1d\nafter: {datasets: [w.stock]}\ncommand: [model]",
        "name: view\non: {all: [v.orders]}\ncommand: [model]");
    assertThat(until(2)).containsExactly("revenue 01", "stock 01", "view 01");
    outcomes.put("checks", Outcome.exited(0).with(Map.of(Check.COUNT_OUTPUT + 0, "1")));

    assertThat(until(3)).containsExactly("revenue 02");
  }

  @Test
  void aTableThatHasLeftIsNotCurrentEvenWithoutASchedule() throws Exception {
    register(
        SHOP,
        "name: daily\nschedule: '0 6 * * *'\nwindow: 1d\nafter: {datasets: [w.orders]}\ncommand: [model]");
    cluster.run("shop", Map.of());
    assertThat(until(2)).hasSize(1);
    outcomes.put("orders", Outcome.exited(0).with(Map.of("gone", "true")));
    cluster.run("shop", Map.of());

    assertThat(until(3)).isEmpty();
    assertThat(new PartStates(cluster.state).problem("w.orders"))
        .contains(PartStates.Status.FAILED);
    assertThat(new PartStates(cluster.state).problem("w.stock")).isEmpty();
  }
}
