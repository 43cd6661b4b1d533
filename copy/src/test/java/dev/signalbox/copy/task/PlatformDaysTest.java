package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.dataset.ReplicaOrder;
import dev.signalbox.core.dataset.ViewOrder;
import dev.signalbox.core.dataset.query.PartStates;
import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Check;
import dev.signalbox.core.job.CopyOptions;
import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Replication;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.registry.RegistryCommand;
import dev.signalbox.core.run.Cause;
import dev.signalbox.core.run.Outcome;
import dev.signalbox.core.run.Run;
import dev.signalbox.core.schedule.DataWindow;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.Values;
import dev.signalbox.rows.sql.CopySettings;
import dev.signalbox.sql.child.TestDatabase;
import dev.signalbox.sql.child.ViewTables;
import dev.signalbox.sql.database.Database;
import dev.signalbox.sql.database.RejectedException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Sixty days of a shop, its replicas, and models that read them through a view. The state machine
 * and the copies are real. What is shown as up to date must equal a rebuild from the source.
 */
@Tag("slow")
@Timeout(900)
class PlatformDaysTest {
  private static final long SEED = Long.getLong("signalbox.seed", 117);
  private static final LocalDate FIRST = LocalDate.parse("2025-03-01");
  private static final String ITEMS = "select id, changed, qty, amount, code, placed from ";
  private static final List<String> JOBS =
      List.of(
          """
          name: shop
          schedule: {cron: "0 0,12 * * *", catchup: none}
          datasource: shop
          replicate: {tables: "*", exclude: ["away*", stock], cursor: changed, overlap: 10m, date-column: placed}
          into: {datasource: warehouse}
          retries: 1
          checks: {orders: [{name: positive, sql: select id from orders where amount < 0}]}
          """,
          "name: revenue\non: {all: [warehouse.orders]}\nwindow: 1d\ncommand: [model]\nproduces: revenue",
          "name: invoices\nschedule: {cron: '0 6 * * *', catchup: all}\nwindow: 1d\nafter: {datasets: [warehouse.orders]}\ncommand: [model]\nproduces: invoices",
          "name: monthly\non: {all: [revenue]}\nwindow: 1M\ncommand: [model]\nproduces: monthly",
          "name: nightly\nschedule: '30 2 * * *'\nwindow: 1d\nafter: {datasets: [warehouse.orders]}\ncommand: [stage]\nproduces: nightly\ndataset-kind: snapshot",
          "name: margin\non: {all: [nightly]}\nwindow: 1d\ncommand: [model]\nproduces: margin",
          "name: prompt\non: {all: [warehouse.orders]}\nwindow: 1d\ncommand: [stage]\nproduces: prompt\ndataset-kind: snapshot",
          "name: bills\nschedule: {cron: '0 3 * * *', catchup: all}\nwindow: 1d\nafter: {datasets: [prompt]}\ncommand: [model]\nproduces: bills",
          "name: whole\non: {all: [warehouse.orders], windows: false}\ncommand: [stage]\nproduces: whole\ndataset-kind: snapshot",
          "name: sales\non: {all: [whole]}\nwindow: 1d\ncommand: [model]\nproduces: sales",
          "name: viewed\nschedule: {cron: '0 6 * * *', catchup: all}\nwindow: 1d\ndatasource: warehouse\nsql: select * from staged\nproduces: viewed",
          "name: notes\non: {all: [warehouse.notes]}\nwindow: 1d\ncommand: [model]");

  /** The staging table that each of these models reads. */
  private static final Map<String, String> STAGES =
      Map.of("margin", "nightly", "bills", "prompt", "sales", "whole");

  private static final List<String> MODELS =
      List.of("revenue", "invoices", "monthly", "margin", "bills", "sales", "viewed");

  private record Stage(List<Map<String, String>> rows, Instant copiedAt) {}

  private enum Trouble {
    NONE,
    BAD_ROW,
    TABLE_AWAY,
    NO_PERMISSION,
    SOURCE_DOWN,
    PAUSE,
    CLUSTER_DOWN
  }

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource("POSTGRES, POSTGRES")
  @Tag("exhaustive")
  void whatIsShownAsUpToDateEqualsARebuild(TestDatabase from, TestDatabase to) throws Exception {
    try (Copies copies = new Copies(dir)) {
      new Platform(copies, from, to, dir).play();
    }
  }

  @Tag("exhaustive")
  @ParameterizedTest
  @CsvSource({"POSTGRES, DUCKDB", "MARIADB, POSTGRES", "DUCKDB, MARIADB", "SQLITE, SQLITE"})
  void theSameHoldsForOtherDatabases(TestDatabase from, TestDatabase to) throws Exception {
    whatIsShownAsUpToDateEqualsARebuild(from, to);
  }

  private static final class Platform {
    private final Copies copies;
    private final Random random;
    private final Shop shop;
    private final OwnDriver target;
    private final SimulatedCluster cluster;
    private final String source;

    /** By job and day: the orders that its last run has read. */
    private final Map<String, Map<LocalDate, Set<Map<String, String>>>> models = new HashMap<>();

    /**
     * The source's orders at their last copy, and the days on which only a verification sees more.
     */
    private List<Map<String, String>> copied = List.of();

    private final Set<LocalDate> hidden = new HashSet<>();
    private final Map<String, Stage> stages = new HashMap<>();
    private final Set<LocalDate> changedSinceRun = new HashSet<>();

    /** The days since whose run a column has come or gone, which only a repair may repeat. */
    private final Set<LocalDate> reshapedSinceRun = new HashSet<>();

    private List<Map<String, String>> replica = List.of();
    private List<Map<String, String>> backup = List.of();
    private @Nullable List<Map<String, String>> staged;
    private Instant copiedAt = Instant.EPOCH;
    private Trouble trouble = Trouble.NONE;
    private int reruns;

    Platform(Copies copies, TestDatabase from, TestDatabase to, Path dir) throws SQLException {
      this.copies = copies;
      random = new Random(SEED * 16 + from.ordinal() * 4L + to.ordinal());
      shop = new Shop(new OwnDriver(from, dir, "Europe/Berlin"), random);
      target = new OwnDriver(to, dir, "America/New_York");
      cluster = new SimulatedCluster(start(FIRST).plusSeconds(60), random, this::run);
      String reader = "reader_" + UUID.randomUUID().toString().substring(0, 8);
      source = shop.own.url.replace("postgres@", reader + "@");
      if (from == TestDatabase.POSTGRES) {
        shop.own.execute(
            "create role " + reader + " login",
            "grant select on all tables in schema public to public",
            "alter default privileges grant select on tables to public");
      }
    }

    private static Instant start(LocalDate day) {
      return day.atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    private String where() {
      return "-Dsignalbox.seed=%d, %s, %s: %s"
          .formatted(SEED, cluster.now(), trouble, copies.log());
    }

    void play() throws Exception {
      JOBS.forEach(job -> cluster.register("version: 2\n" + job));
      cluster.run("shop", Map.of());
      target.execute("create view staged as " + ITEMS + "orders");
      for (int day = 0; day < 60; day++) {
        Trouble today =
            day % 4 == 3 ? Trouble.values()[1 + (day / 4 + (int) SEED) % 6] : Trouble.NONE;
        for (int half = 0; half < 2; half++) {
          shop.work(random.nextInt(6) == 0, (day == 0 && half == 0) ? 11 : 12);
          accident(day, half);
          switchTrouble(today, true);
          cluster.passUntil(
              shop.now()
                  .truncatedTo(ChronoUnit.HOURS)
                  .plusHours(1)
                  .plusMinutes(30)
                  .toInstant(ZoneOffset.UTC),
              today != Trouble.CLUSTER_DOWN);
          check(false);
          if (half == 0 && day > 1 && today == Trouble.NONE) {
            // Before the night's staging run, so this may read old rows.
            cluster.repair(FIRST.plusDays(random.nextInt(day)), "margin");
            check(false);
          }
          switchTrouble(today, false);
          if (today != Trouble.CLUSTER_DOWN || half == 1) {
            cluster.settle();
          }
        }
        if (day % 10 == 9 && today == Trouble.NONE) {
          verifyAndRepair();
        }
      }
      verifyAndRepair();
      assertThat(cluster.warnings).noneMatch(text -> text.contains("earlier rows of"));
      assertThat(reruns).as("days that ran again").isGreaterThan(20);
    }

    private void verifyAndRepair() throws Exception {
      cluster.passUntil(cluster.now().plus(Duration.ofHours(6)), true);
      cluster.run("shop", Map.of(Replication.VERIFY_PARAMETER, "true"));
      assertThat(hidden).as(where()).isEmpty();
      cluster.repair(Stream.concat(Stream.of("shop"), MODELS.stream()).toArray(String[]::new));
      check(true);
    }

    private void accident(int day, int half) throws SQLException {
      switch (random.nextInt(6)) {
        case 0, 1 -> shop.correct();
        case 2 ->
            shop.own.execute(
                "update orders set amount = amount + 1 where id % 11 = " + random.nextInt(11));
        default -> {}
      }
      if (half == 0 && day % 15 == 5) {
        backup = shop.own.select(ITEMS + "orders where changed is not null");
      } else if (half == 0 && day % 15 == 8) {
        shop.own.execute(
            Stream.concat(
                    Stream.of("delete from orders"),
                    backup.stream()
                        .map(
                            row ->
                                "insert into orders (%s) values ('%s')"
                                    .formatted(
                                        String.join(", ", row.keySet()),
                                        String.join("', '", row.values()))))
                .toArray(String[]::new));
        shop.correct();
      }
    }

    private void switchTrouble(Trouble kind, boolean on) throws SQLException {
      boolean hasRoles = shop.own.database == TestDatabase.POSTGRES;
      trouble =
          !on
              ? Trouble.NONE
              : (kind == Trouble.NO_PERMISSION && !hasRoles) ? Trouble.SOURCE_DOWN : kind;
      switch (kind) {
        case BAD_ROW ->
            shop.own.execute(
                on
                    ? "insert into orders (id, amount) values (-1, -1)"
                    : "delete from orders where id = -1");
        case TABLE_AWAY ->
            shop.own.execute(
                on ? "alter table orders rename to away" : "alter table away rename to orders");
        case NO_PERMISSION ->
            shop.own.execute(
                !hasRoles
                    ? "select 1"
                    : on
                        ? "revoke select on orders from public"
                        : "grant select on orders to public");
        case PAUSE -> cluster.apply(new RegistryCommand.PauseJob("shop", on));
        case NONE, SOURCE_DOWN, CLUSTER_DOWN -> {}
      }
    }

    private Outcome run(Run run, int task) throws Exception {
      TaskSpec spec = run.taskSpec(task);
      if (spec.action() instanceof Action.Copy copy) {
        return copy(run, task, copy.target());
      }
      if (spec.action() instanceof Action.Checks checks) {
        String count =
            target
                .select(checks.checks().getFirst().countQuery())
                .getFirst()
                .values()
                .iterator()
                .next();
        return Outcome.exited(0).with(Map.of(Check.COUNT_OUTPUT + 0, count));
      }
      LocalDate yesterday = LocalDate.ofInstant(cluster.now(), ZoneOffset.UTC).minusDays(1);
      model(
          run.spec().name(),
          DataWindow.of(run.submission().params()).orElse(DataWindow.ofDay(yesterday, 0)),
          run.submission().cause() == Cause.BACKFILL);
      ViewOrder views = ViewOrder.of(cluster.state, run, task).orElse(null);
      if (views == null) {
        return Outcome.exited(0);
      }
      try (Database database = copies.open(target.url)) {
        List<String> read = ViewTables.readBy(database, ((Action.Sql) spec.action()).text(), views);
        return Outcome.exited(0).with(Map.of(ViewOrder.OUTPUT, JsonArray.of(read)));
      }
    }

    private Outcome copy(Run run, int task, CopySpec spec) throws Exception {
      if (trouble == Trouble.SOURCE_DOWN) {
        return Outcome.exited(1);
      }
      copies.replica = ReplicaOrder.of(cluster.state, run, task).orElseThrow();
      copies.params = run.submission().params();
      copies.settings =
          new CopySettings(
              CopyOptions.NONE, true, false, run.taskSpec(task).get(TaskOption.EARLY_CHECKS));
      Map<String, String> outputs;
      staged = null;
      try {
        outputs = copies.replicate(source, spec.withDatasource(target.url));
      } catch (RejectedException e) {
        assertThat(trouble).as(where() + e.getMessage()).isEqualTo(Trouble.NO_PERMISSION);
        return Outcome.exited(1);
      }
      if (spec.targetTable().equals("orders") && outputs.containsKey("sequence")) {
        observe();
        // The worker is lost after the commit, and its retry finds nothing new to copy.
        if (run.task(task).attempts().size() == 1 && random.nextInt(5) == 0) {
          return Outcome.lost("the worker is gone");
        }
      }
      String tables = outputs.get(Replication.TABLES_OUTPUT + ":");
      return tables == null
          ? Outcome.exited(0).with(outputs)
          : Outcome.exited(0)
              .with(Values.NONE.with(Replication.TABLES_OUTPUT, TypedValue.ofJson(tables)));
    }

    private void observe() throws SQLException {
      copied = shop.own.select(ITEMS + "orders");
      copiedAt = cluster.now();
      List<Map<String, String>> before = replica;
      replica = target.select("select * from orders");
      if (!columnsOf(before).equals(columnsOf(replica))) {
        reshapedSinceRun.addAll(model("revenue").keySet());
      }
      Stream.concat(before.stream(), replica.stream())
          .filter(row -> !(before.contains(row) && replica.contains(row)))
          .forEach(row -> changedSinceRun.add(dayOf(row)));
      Map<String, Map<String, String>> byId = new HashMap<>();
      target.select(ITEMS + "orders").forEach(row -> byId.put(row.get("id"), row));
      assertThat(byId).as(where()).hasSameSizeAs(copied);
      hidden.clear();
      for (Map<String, String> row : copied) {
        Map<String, String> own = byId.getOrDefault(row.get("id"), Map.of());
        if (!row.equals(own)) {
          assertThat(own.get("changed"))
              .as("the cursor of %s; %s", row, where())
              .isEqualTo(row.get("changed"));
          hidden.addAll(List.of(dayOf(row), dayOf(own)));
        }
      }
    }

    private static Set<String> columnsOf(List<Map<String, String>> rows) {
      return rows.stream().flatMap(row -> row.keySet().stream()).collect(Collectors.toSet());
    }

    /** Reads the view once after each copy. */
    private List<Map<String, String>> staged() throws SQLException {
      if (staged == null) {
        staged = target.select("select * from staged");
      }
      return staged;
    }

    private static LocalDate dayOf(Map<String, String> row) {
      return LocalDate.parse(row.getOrDefault("placed", "1970-01-01").substring(0, 10));
    }

    private static Set<Map<String, String>> of(List<Map<String, String>> rows, LocalDate day) {
      return rows.stream().filter(row -> dayOf(row).equals(day)).collect(Collectors.toSet());
    }

    private Map<LocalDate, Set<Map<String, String>>> model(String job) {
      return models.computeIfAbsent(job, _ -> new HashMap<>());
    }

    private void model(String job, DataWindow window, boolean repairs) throws SQLException {
      LocalDate first = LocalDate.parse(window.start().substring(0, 10));
      if (job.equals("monthly")) {
        first
            .datesUntil(first.plusMonths(1))
            .forEach(day -> model(job).put(day, model("revenue").getOrDefault(day, Set.of())));
      } else if (job.equals("notes")) {
        model(job).put(first, Set.of());
      } else if (job.equals("viewed")) {
        model(job).put(first, of(staged(), first));
      } else if (STAGES.containsValue(job) && !first.isBefore(FIRST)) {
        stages.put(job, new Stage(staged(), copiedAt));
      } else if (STAGES.containsKey(job) && !first.isBefore(FIRST)) {
        Stage stage = stages.getOrDefault(STAGES.get(job), new Stage(List.of(), Instant.EPOCH));
        assertThat(stage.copiedAt())
            .as("the staging table that %s reads for %s; %s", job, first, where())
            .isAfterOrEqualTo(start(first.plusDays(1)));
        model(job).put(first, of(stage.rows(), first));
      } else if (!first.isBefore(FIRST)) {
        assertThat(copiedAt)
            .as("the copy that %s reads for %s; %s", job, first, where())
            .isAfterOrEqualTo(start(first.plusDays(1)));
        boolean reshaped = job.equals("revenue") && reshapedSinceRun.remove(first) && repairs;
        boolean changed = (job.equals("revenue") && changedSinceRun.remove(first)) || reshaped;
        if (model(job).put(first, of(staged(), first)) != null && job.equals("revenue")) {
          assertThat(changed).as("%s runs again only after a change; %s", first, where()).isTrue();
          reruns++;
        }
      }
    }

    /** With {@code all}, every day that has ended must be shown as up to date. */
    private void check(boolean all) {
      var states = new PartStates(cluster.state);
      LocalDate today = LocalDate.ofInstant(cluster.now(), ZoneOffset.UTC);
      for (LocalDate day : FIRST.datesUntil(today).toList()) {
        for (String job : MODELS) {
          PartStates.Status status = states.of(job, "", DataWindow.ofDay(day, 0));
          if (all && !(job.equals("monthly") && day.getMonth() == today.getMonth())) {
            assertThat(status)
                .as("%s on %s; %s", job, day, where())
                .isEqualTo(PartStates.Status.COMPLETE);
          }
          // A job with "on" needs no repair for a correction, even if a column has come with it.
          boolean follows =
              job.equals("revenue")
                  && status == PartStates.Status.OUTDATED
                  && trouble == Trouble.NONE;
          if ((follows || status == PartStates.Status.COMPLETE) && !hidden.contains(day)) {
            assertThat(model(job).get(day))
                .as("%s on %s; %s", job, day, where())
                .isEqualTo(of(copied, day));
          }
        }
      }
      if (copiedAt.isAfter(start(today))) {
        assertThat(model("sales").keySet())
            .as("the days behind a staging table without windows; " + where())
            .containsAll(FIRST.datesUntil(today).toList());
      }
      if (List.of(Trouble.BAD_ROW, Trouble.TABLE_AWAY, Trouble.NO_PERMISSION).contains(trouble)) {
        assertThat(model("notes"))
            .as("the consumer of a healthy table; " + where())
            .containsKey(today.minusDays(1));
      }
    }
  }
}
