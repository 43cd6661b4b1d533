package dev.signalbox.ml.predict;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class PostgresModelTablesTest extends ServerModelTablesContract {
  @Override
  TestDatabase database() {
    return TestDatabase.POSTGRES;
  }

  @Override
  List<String> typedTable() {
    return List.of(
        "create table typed (x smallint, d numeric(38,20), t timestamptz(3), l integer[], b bytea,"
            + " j jsonb, v varchar(3), r int4range, \"Odd \"\" name\" interval)",
        "insert into typed values (1, 1.00000000000000000001, '2026-03-29 02:30:00.123+05:45',"
            + " '{1,null}', '\\x00ff', '{\"a\": 1}', '007', '[1,5)', '3 days')",
        "insert into typed (x) values (99)");
  }

  @Override
  String declaredTypes(String table) {
    return "select attname, format_type(atttypid, atttypmod) from pg_attribute"
        + (" where attrelid = '" + table + "'::regclass and attnum > 0 order by attnum");
  }

  @Override
  String random() {
    return "100 * random()";
  }

  @Override
  String tableNames() {
    return "select tablename from pg_tables";
  }

  @Override
  String waitingForTable() {
    return "select pid from pg_stat_activity"
        + " where datname = current_database() and wait_event = 'relation'";
  }

  @Override
  String terminate(String session) {
    return "select pg_terminate_backend(" + session + ")";
  }

  @Test
  void grantsStayAndAViewPreventsAChangeOfColumns() {
    sql.run(
        "select 1 as x TO PREDICT granted.size" + USING,
        "grant select on granted to public",
        "create view dependent as select * from granted",
        "select 2 as x TO PREDICT granted.size" + USING);

    assertThat(sql.rows("select has_table_privilege('public', 'granted', 'select')"))
        .containsExactly("true");
    assertThat(sql.error("select 3 as x, 4 as y TO PREDICT granted.size" + USING))
        .contains("SB-MODEL-409", "depends on it");
    assertThat(sql.rows("select * from dependent")).containsExactly("2 small");
  }
}
