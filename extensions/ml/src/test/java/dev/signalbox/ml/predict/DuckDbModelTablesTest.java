package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Test;

class DuckDbModelTablesTest extends ModelTablesContract {
  @Override
  TestDatabase database() {
    return TestDatabase.DUCKDB;
  }

  @Override
  List<String> typedTable() {
    return List.of(
        "create table typed (x utinyint, d decimal(38,20), t timestamptz, l integer[], b blob,"
            + " s struct(a uuid), e enum('p', 'q'), h hugeint, \"odd \"\" name\" interval)",
        "insert into typed values (1, 1.00000000000000000001, '2026-03-29 02:30:00.123456+05:45',"
            + " [1, null], '\\x00\\xFF', {a: uuid()}, 'q', 170141183460469231731687303715884105727, '3 days')",
        "insert into typed (x) values (99)");
  }

  @Override
  String declaredTypes(String table) {
    return "select column_name, column_type from (describe " + table + ")";
  }

  @Override
  String random() {
    return "100 * random()";
  }

  @Override
  String tableNames() {
    return "select table_name from duckdb_tables()";
  }

  @Test
  void predictWritesToAnAttachedDatabaseWithoutInsertionOrder() {
    sql.run(
        "attach ':memory:' as other",
        "set preserve_insertion_order = false",
        "select range % 100 as x from range(300000) TO PREDICT other.sizes.size" + USING,
        "reset preserve_insertion_order");

    assertThat(sql.rows("select count(*) from other.main.sizes where (x < 50) = (size = 'small')"))
        .containsExactly("300000");
    sql.run("detach other");
  }

  @Test
  void anErrorInTheQueryHasItsPosition() {
    assertThat(sql.ask("select x,\n  nowhere from points TO PREDICT p.size" + USING).stderr())
        .contains("line 2, column 3")
        .doesNotContain("_signalbox");
  }

  @Test
  void aResultThatIsReadThroughAMacroIsNotReplaced() {
    sql.run(
        "from points TO PREDICT wrapped.size" + USING,
        "create macro top(n) as table from wrapped limit n");
    assertThat(sql.error("from top(1) TO PREDICT wrapped.size" + USING)).contains("own query");
  }

  @Test
  void kMeansWritesItsIndexTableUnderTheSameRules() {
    String train =
        "select x from points TO TRAIN KMeans WITH center_count = 2, idx_table_name = %s INTO centers";
    assertThat(sql.error(train.formatted("points"))).contains("own query");
    sql.run(train.formatted("members"));
    assertThat(sql.rows("select count(*), count(distinct cluster_index) from members"))
        .containsExactly("100 2");
  }
}
