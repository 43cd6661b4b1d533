package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusteringTest {
  private static final String TRAIN =
      "select * from t TO TRAIN kmeans WITH center_count = 2, excluded_columns = \"ID\"";
  private static final String TABLE =
      "create table t as select i as id, if(i < 30, 20, 60) as age, i % 10 * 1000 as income from range(100) r(i)";

  @TempDir Path dir;

  @Test
  void scalingIsLoggedAndCanBeSet() throws IOException {
    try (Prompt sql = new Prompt(SqlChild.Setup.in(dir))) {
      sql.run(TABLE);
      SqlChild.Result trained = sql.result(TRAIN + ", idx_table_name = indexed INTO m");
      assertThat(trained.stderr())
          .contains("standardize = False", "Cluster 0 has 70 rows around age 60.0, income 4500.0.")
          .doesNotContain("tribuo", "\"id\"");
      assertThat(sql.rows("select distinct age, cluster_index from indexed order by 1"))
          .containsExactly("20 1", "60 0");
      sql.run("select * from t TO EVALUATE m INTO e", "select * from t TO EXPLAIN m");
      assertThat(sql.rows("select round(columns(*), 6) from e")).containsExactly("1.0 100.0 2.0");
      sql.run(
          TRAIN + ", standardize = False INTO m",
          "select null as age, unnest([0, 9000]) as income TO PREDICT p.c USING m");
      assertThat(sql.rows("select c from p order by income")).containsExactly("0", "1");
    }
  }

  @Test
  void unsuitableStatementsAreErrors() throws IOException {
    try (Prompt sql = new Prompt(SqlChild.Setup.in(dir))) {
      sql.run(TABLE, TRAIN + " INTO m");
      assertThat(sql.error("select age from t TO TRAIN KMeans INTO n"))
          .contains("3 clusters need", "has 2");
      assertThat(sql.error("select age from t where false TO TRAIN KMeans INTO n"))
          .contains("no rows");
      assertThat(sql.error(TRAIN.replace("*", "age") + " INTO n")).contains("no column \"ID\"");
      assertThat(sql.error(TRAIN.replace("*", "id") + " INTO n")).contains("no features");
      assertThat(sql.error(TRAIN + " USING m INTO n")).contains("cannot continue");
      assertThat(sql.error(TRAIN + ", idx_table_name = t INTO n")).contains("SB-MODEL-409");
      assertThat(sql.error("select * from t TO EVALUATE m WITH validation.metrics = AUC"))
          .contains("Remove validation.metrics");
      assertThat(
              sql.error("select * from t TO PREDICT p.c WITH predict.probabilities = True USING m"))
          .contains("no probabilities");
    }
  }
}
