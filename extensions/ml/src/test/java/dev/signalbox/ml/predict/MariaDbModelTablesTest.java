package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class MariaDbModelTablesTest extends ServerModelTablesContract {
  @Override
  TestDatabase database() {
    return TestDatabase.MARIADB;
  }

  @Override
  List<String> typedTable() {
    return List.of(
        "create table typed (x tinyint, d decimal(38,20), t timestamp(6) null, b blob, f float,"
            + " u bigint unsigned, e enum('p', 'q'), bits bit(5), `odd `` name` time(3))",
        "insert into typed values (1, 1.00000000000000000001, '2026-03-29 02:30:00.123456',"
            + " x'00ff', 0.1, 18446744073709551615, 'q', b'101', '-800:00:00.5')",
        "insert into typed (x) values (99)");
  }

  @Override
  String declaredTypes(String table) {
    return "select column_name, column_type from information_schema.columns"
        + (" where table_schema = database() and table_name = '" + table + "'")
        + " order by ordinal_position";
  }

  @Override
  String random() {
    return "100 * rand()";
  }

  @Override
  String tableNames() {
    return "show tables";
  }

  @Override
  String waitingForTable() {
    return "select id from information_schema.processlist"
        + " where db = database() and state = 'Waiting for table metadata lock'";
  }

  @Override
  String terminate(String session) {
    return "kill " + session;
  }

  @Test
  void onlyStagingTablesWithoutAWriterAreDropped() throws Exception {
    String abandoned = "_signalbox_staging_" + "a".repeat(32) + "_old";
    String inUse = "_signalbox_staging_" + "b".repeat(32);
    try (Prompt writer = new Prompt(setup)) {
      writer.run(
          "create table " + abandoned + " (x int)",
          "create table " + inUse + " (x int)",
          "select get_lock('" + inUse + "', 0)");

      sql.run("select 1 as x TO PREDICT swept.size" + USING);

      assertThat(sql.rows("show tables")).contains(inUse).doesNotContain(abandoned);
    } finally {
      sql.run("drop table if exists " + inUse);
    }
  }

  @Test
  void theSolverReadsAllDigitsOfAFloat() {
    sql.run(
        "create table caps (id int, cap float)",
        "insert into caps values (1, 1234567), (2, 0.7)",
        "select * from caps TO MAXIMIZE sum(v) CONSTRAINT v <= cap WITH variables=\"v(id)\", var_type=\"NonNegativeReals\" INTO filled");
    assertThat(sql.rows("select v from filled order by id")).containsExactly("1234567.0", "0.7");
  }
}
