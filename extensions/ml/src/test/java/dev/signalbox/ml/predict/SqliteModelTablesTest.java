package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class SqliteModelTablesTest extends ModelTablesContract {
  @Override
  TestDatabase database() {
    return TestDatabase.SQLITE;
  }

  @Override
  List<String> typedTable() {
    return List.of(
        "create table typed (x integer, d decimal(10,2), t datetime, ok boolean, b blob,"
            + " v varchar(3), u unsigned big int, `odd `` name` date)",
        "insert into typed values (1, 1.25, '2026-03-29 02:30:00', 1, x'00ff', '007',"
            + " 9223372036854775807, '2026-01-01')",
        "insert into typed (x) values (99)");
  }

  @Override
  String declaredTypes(String table) {
    return "select name, type from pragma_table_info('" + table + "')";
  }

  @Override
  String random() {
    return "abs(random() % 100)";
  }

  @Override
  String tableNames() {
    return "select name from pragma_table_list";
  }

  @Test
  void aKillDuringTheWriteLeavesThePreviousTable() throws Exception {
    sql.run("select 1 as x TO PREDICT interrupted.size" + USING, "pragma busy_timeout = 0");
    SqlChild killed =
        setup.start(
            "select count(*) as x from n a, n b, n c, n d, n e, n f, n g TO PREDICT interrupted.size"
                + USING);
    try {
      while (sql.error("begin immediate").isEmpty()) {
        sql.run("rollback");
        assertThat(killed.process.isAlive()).isTrue();
        Thread.sleep(50);
      }
    } finally {
      killed.process.destroyForcibly().waitFor();
    }

    sql.run("pragma busy_timeout = 60000");
    assertThat(sql.rows("select * from interrupted")).containsExactly("1 small");
    assertNoWorkTables();
  }
}
