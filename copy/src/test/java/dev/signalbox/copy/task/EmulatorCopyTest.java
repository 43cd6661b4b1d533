package dev.signalbox.copy.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.core.job.Replication;
import dev.signalbox.rows.output.Value;
import dev.signalbox.rows.sql.CopyOrder;
import dev.signalbox.sql.child.Emulator;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies with the real drivers of Snowflake and Redshift, in the SQL process. */
@Tag("slow")
@Tag("warehouses")
@Timeout(900)
class EmulatorCopyTest {
  private static final String TABLE =
      """
      create table t (id int, "a b" text, flag boolean, big bigint, r double, d decimal(38, 10), dt date, tm time, ts timestamp, tz timestamptz);
      insert into t values
        (-3, 'NULL', null, null, null, null, null, null, null, null),
        (-1, 'O''Brien \\'' ? é😀' || chr(10), true, -9223372036854775807, 0.1, 1234567890123456789012345678.0123456789, '1950-02-28', '10:00:00.123456', '2024-03-10 02:30:00.123456', '2024-11-03 06:30:00.000001+00'),
        (-2, '', false, 0, 1e300, 0, '1970-01-01', '00:00:00', '1969-12-31 23:59:59.5', '1970-01-01 23:59:59.5+00');
      insert into t (id, r) select i, i / 7 from range(20) r(i)
      """;

  @TempDir Path dir;

  private static Result copy(Setup from, String query, CopySpec spec) throws Exception {
    Map<String, String> env = new HashMap<>(from.env());
    Map<String, String> target = Map.of(CopyOrder.LOWER_CASE_NAMES, "true");
    env.put(CopyOrder.SETTING, new CopyOrder(spec, "run 1", target).encode());
    return from.env(env).run(query);
  }

  private static Result ok(Result result) {
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(result.stderr()).doesNotContain("Warning:");
    return result;
  }

  @ParameterizedTest
  @EnumSource
  void theTargetFollowsItsSourceInEveryMode(Emulator emulator) throws Exception {
    try (Emulator.Running running = emulator.start(dir)) {
      Setup remote = running.setup();
      Setup duck = remote.datasource("default");
      String url = remote.program().datasource();
      CopySpec replace = Copies.into(url, "orders", Mode.REPLACE);
      CopySpec append = Copies.into(url, "orders", Mode.APPEND);
      CopySpec merge = Copies.into(url, "orders", Mode.MERGE, "id");
      ok(copy(duck, TABLE + "; from t", replace));
      ok(copy(duck, "from t where id < 0", replace));
      ok(copy(duck, "from t where id >= 0", append));
      assertThat(ok(copy(duck, "from t where id >= 0", append)).stderr()).contains("adds none");
      String day =
          "alter table t add note text; update t set note = 'new', r = -r where id in (-1, 3);"
              + " insert into t (id, note) values (99, 'late'); from t where note is not null";
      assertThat(ok(copy(duck, day, merge)).stderr()).contains("Added the column");
      assertThat(copy(duck, "select 5 as id from range(2)", merge).stderr()).contains("twice");
      assertThat(copy(duck, "select 'x' as id", replace).stderr()).contains("is not a number");

      ok(copy(remote, "select * from orders", Copies.into("default", "back", Mode.REPLACE)));
      assertThat(ok(duck.run("from back order by id")).rows())
          .hasSize(24)
          .containsExactlyElementsOf(ok(duck.run("from t order by id")).rows());
      assertThat(ok(duck.run("select column_name from (describe back) limit 1")).rows())
          .containsExactly(List.of(Value.Text.of("id")));
      String scratch =
          "select table_name from information_schema.tables where table_name ilike 'signalbox%'";
      assertThat(ok(remote.run(scratch)).rows()).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaFollowsChangesAndDeletes(Emulator emulator) throws Exception {
    try (Emulator.Running running = emulator.start(dir)) {
      Setup remote = running.setup();
      Setup duck = remote.datasource("default");
      CopySpec spec = Copies.replica(remote.program().datasource(), "t", "0", true);
      ok(
          duck.run(
              "create table t (id int primary key, changed int); insert into t values (1, 1), (2, 2)"));
      ok(copy(duck, Replication.PROGRAM, spec));
      ok(
          duck.run(
              "delete from t where id = 1; update t set changed = 3; insert into t values (3, 4)"));
      assertThat(ok(copy(duck, Replication.PROGRAM, spec)).stderr()).contains("from 2 on");

      String all = "select id, changed from t order by id";
      assertThat(ok(remote.run(all)).rows()).isEqualTo(ok(duck.run(all)).rows());
    }
  }

  @ParameterizedTest
  @EnumSource
  void aFailedReplaceKeepsTheRowsAndAnotherCanChangeTheColumns(Emulator emulator) throws Exception {
    try (Emulator.Running running = emulator.start(dir)) {
      Setup remote = running.setup();
      Setup duck = remote.datasource("default");
      String url = remote.program().datasource();
      ok(remote.run("create table kept (id int not null); insert into kept values (1)"));
      Result failed = copy(duck, "select null::int as id", Copies.into(url, "kept", Mode.REPLACE));
      assertThat(failed.stderr()).contains("SB-COPY-500");
      assertThat(ok(remote.run("select id from kept")).rows())
          .containsExactly(List.of(new Value.Int(1)));
      CopySpec loose = new CopySpec("", url, "kept", Mode.REPLACE, List.of(), "", false);
      Result replaced = copy(duck, "select 'a' as name", loose);
      assertThat(replaced.exitCode()).as(replaced.stderr()).isZero();
      assertThat(replaced.stderr()).contains("Warning: the result has none of the table's columns");
      assertThat(ok(remote.run("select * from kept")).rows())
          .containsExactly(List.of(Value.Text.of("a")));
    }
  }
}
