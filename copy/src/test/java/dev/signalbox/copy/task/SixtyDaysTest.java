package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.Replication;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Replicates a changing database every day, with accidents in between. No run may fail, and after
 * each one the replicas must equal their sources, as the databases' own drivers read them.
 */
@Tag("slow")
@Timeout(900)
class SixtyDaysTest {
  private static final long SEED = Long.getLong("signalbox.seed", 94);
  private static final int DAYS = 60;
  private static final int KINDS = TestDatabase.values().length;

  @TempDir Path dir;

  static Stream<Arguments> pairs() {
    TestDatabase[] all = TestDatabase.values();
    return Stream.of(all).flatMap(from -> Stream.of(all).map(to -> Arguments.of(from, to)));
  }

  @Test
  void theReplicaEqualsItsSourceAfterEachRun() throws Exception {
    play(TestDatabase.POSTGRES, TestDatabase.DUCKDB, 1);
  }

  @Tag("exhaustive")
  @ParameterizedTest
  @MethodSource("pairs")
  void theReplicaEqualsItsSourceBetweenAllDatabases(TestDatabase from, TestDatabase to)
      throws Exception {
    play(from, to, 4);
  }

  private void play(TestDatabase from, TestDatabase to, int kills) throws Exception {
    Random random = new Random(SEED * KINDS * KINDS + (long) from.ordinal() * KINDS + to.ordinal());
    try (Copies copies = new Copies(dir)) {
      Shop shop = new Shop(new OwnDriver(from, dir, "Europe/Berlin"), random);
      OwnDriver target = new OwnDriver(to, dir, "America/New_York");
      int incremental = 0;
      for (int day = 0; day < DAYS; day++) {
        shop.work(day == 0 ? random.nextBoolean() : random.nextInt(6) == 0);
        if (day % (DAYS / kills) == DAYS / kills / 2) {
          kill(shop, target, random);
        } else if (day > 0) {
          accident(shop, target, random);
        }
        for (String table : day % 5 == 0 ? Shop.TABLES : List.of("orders")) {
          Map<String, String> outputs = copies.replicate(shop.own.url, spec(target, table));
          incremental += (table.equals("orders") && "false".equals(outputs.get("full"))) ? 1 : 0;
          assertThat(target.select("select * from " + table))
              .as("-Dsignalbox.seed=%d, day %d, %s: %s", SEED, day, table, copies.log())
              .containsExactlyInAnyOrderElementsOf(shop.own.select("select * from " + table));
        }
      }
      assertThat(incremental).as("days without a full copy").isGreaterThan(DAYS / 2);
    }
  }

  private static CopySpec spec(OwnDriver target, String table) {
    return Copies.replica(target.url, table, Shop.LATE_MINUTES_MAX + "m", true);
  }

  private void accident(Shop shop, OwnDriver target, Random random) throws Exception {
    switch (random.nextInt(30)) {
      case 0 -> target.execute("drop table orders");
      case 1 -> target.execute("delete from orders");
      // The table comes back from a backup of some days ago, and its position does not.
      case 2 ->
          target.execute(
              "delete from orders where id % 2 = 0",
              "update orders set qty = 0, changed = '2025-02-01 00:00:00'");
      case 3 -> target.execute("drop table _signalbox_positions");
      case 4, 5, 6 -> run(shop, target); // Today's run is then a retry.
      case 7, 8, 9 -> backfill(shop, target);
      case 10, 11 -> shop.migrate();
      default -> {}
    }
  }

  private void run(Shop shop, OwnDriver target) throws Exception {
    try (Copies other = new Copies(dir)) {
      other.params = Map.of("window_start", "2020-01-01", "window_end", "2020-01-02");
      other.replicate(shop.own.url, spec(target, "orders"));
    }
  }

  /** Runs for past windows overlap. One process can have a DuckDB file open only once. */
  private void backfill(Shop shop, OwnDriver target) throws Exception {
    boolean serial =
        shop.own.database == TestDatabase.DUCKDB || target.database == TestDatabase.DUCKDB;
    Callable<Boolean> run =
        () -> {
          run(shop, target);
          return true;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(serial ? 1 : 3)) {
      for (Future<Boolean> each : threads.invokeAll(List.of(run, run, run))) {
        each.get();
      }
    }
  }

  private void kill(Shop shop, OwnDriver target, Random random) throws Exception {
    CopyOrder order = new CopyOrder(spec(target, "orders"), "killed", Map.of());
    SqlChild child =
        SqlChild.Setup.in(dir)
            .datasource(shop.own.url)
            .env(Map.of(CopyOrder.SETTING, order.encode()))
            .start(Replication.PROGRAM);
    child.awaitStderr("Reading");
    child.process.waitFor(random.nextInt(300), TimeUnit.MILLISECONDS);
    child.process.destroyForcibly().waitFor();
  }
}
