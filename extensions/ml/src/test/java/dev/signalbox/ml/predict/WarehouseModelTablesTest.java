package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import dev.signalbox.sql.child.Warehouse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests storing models and results on real Trino, Spark and ClickHouse servers. */
@Tag("slow")
@Tag("warehouses")
@Timeout(900)
class WarehouseModelTablesTest {
  private static final String POINTS =
      "create table points as select * from (values "
          + IntStream.range(0, 40)
              .mapToObj(
                  x -> "(%d, '%s', date '2024-02-29')".formatted(x, x < 20 ? "small" : "large"))
              .collect(Collectors.joining(", "))
          + ") as t(x, size, seen)";
  private static final String TRAIN =
      "select x, size from points TO TRAIN xgboost.gbtree LABEL size INTO sizes";

  @TempDir Path dir;

  @Test
  void trinoStoresModelsAndResults() throws Exception {
    storesModelsAndResults(Warehouse.TRINO.create(dir));
  }

  @Test
  void sparkStoresModelsAndResults() throws Exception {
    storesModelsAndResults(Warehouse.SPARK.create(dir));
  }

  private void storesModelsAndResults(Setup setup) throws Exception {
    try (Prompt sql = new Prompt(setup)) {
      sql.run(POINTS);
      storesInTheDefaultDatabase(setup);
      for (SqlChild writer : List.of(setup.start(TRAIN), setup.start(TRAIN))) {
        Result result = writer.finish();
        assertThat(result.exitCode()).as(result.stderr()).isZero();
      }
      assertThat(sql.versions("sizes")).containsExactly("1", "2");
      sql.run(
          "select * from points TO EXPLAIN sizes INTO scored",
          "select x, seen from points where x in (1, 39) TO PREDICT Scored.size USING sizes@1",
          "create view shown as select * from scored");
      assertThat(sql.error("select x from shown TO PREDICT scored.size USING sizes"))
          .contains("own query");
      assertThat(sql.error("select 1 as x TO PREDICT points.size USING sizes"))
          .contains("is not the result");
      assertThat(sql.rows("select * from scored order by x"))
          .containsExactly("1 2024-02-29 small", "39 2024-02-29 large");
      assertThat(
              setup
                  .run("drop view shown; " + TRAIN.replace("sizes", "system.runtime.sizes"))
                  .stderr())
          .contains("SB-MODEL-409", "No statement of the program was run");
      assertThat(sql.rows("show tables")).hasSize(4);
      sql.run(
          "select a.x, b.x as y, sin(a.x * 977 + b.x * b.x * (a.x + 31)) as z from points a, points b TO TRAIN xgboost.gbtree WITH max_depth = 14, train.num_boost_round = 40 LABEL z INTO big",
          "SHOW TRAIN big");
      assertThat(sql.rows("select chunk from big")).contains("1");
    }
  }

  private void storesInTheDefaultDatabase(Setup source) throws Exception {
    Result result =
        Prompt.storingIn(Setup.in(dir), source)
            .run(TRAIN + "; select * from points TO PREDICT scored.guess USING sizes");
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(
            Prompt.text(
                Setup.in(dir)
                    .run("select count(*), max(seen + 1) from scored where size = guess")
                    .rows()))
        .containsExactly("40 2024-03-01");
  }

  @Test
  void trinoRecoversAModelWhoseWriterWasKilledBetweenItsRenames() throws Exception {
    try (Prompt sql = new Prompt(Warehouse.TRINO.create(dir))) {
      String name = "memory." + sql.rows("select current_schema").getFirst() + ".sizes";
      String prefix =
          "signalbox_staging_"
              + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))
                  .toString()
                  .replace("-", "");
      sql.run(
          POINTS,
          TRAIN,
          "alter table sizes rename to " + prefix + "_old",
          "create table " + prefix + "_lock (until_1_a bigint)",
          TRAIN);
      assertThat(sql.versions("sizes")).containsExactly("1", "2");
      assertThat(sql.rows("show tables")).containsExactly("points", "sizes");
    }
  }

  @Test
  void clickHouseNeedsAnotherDataSource() throws Exception {
    Setup setup = Warehouse.CLICKHOUSE.create(dir);
    String points =
        "create view points as select number as x, if(x < 20, 'small', 'large') as size, toDate('2024-02-29') as seen from numbers(40)";
    assertThat(setup.run(points + ";" + TRAIN).stderr())
        .contains("SB-MODEL-505", "No statement of the program was run");
    assertThat(setup.run(points).exitCode()).isZero();
    storesInTheDefaultDatabase(setup);
  }
}
