package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.MEMORY;
import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec;
import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.TestDatabase;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("exhaustive")
class MariaDbCopyTest extends CopyContract {
  @Override
  String createDatabase() throws Exception {
    return TestDatabase.MARIADB.createUrl(dir);
  }

  @Test
  void nonTransactionalEngineRequiresAtomicFalse() throws Exception {
    sql("create table t (n int) engine = MyISAM");
    assertThatThrownBy(() -> copy("select error('it ran')", Mode.APPEND))
        .hasMessageContaining("atomic: false");
    copies.copy(
        MEMORY, "select 1 n", new CopySpec("", url, "t", Mode.APPEND, List.of(), "", false));
    assertThat(sql("select * from t")).containsExactly("[1]");
  }

  /**
   * Uses the server's count of scanned rows, so detecting a nested loop does not depend on timing.
   */
  @ParameterizedTest
  @ValueSource(strings = {"bigint", "varchar(10)", "varchar(2000)", "text", "tinytext"})
  void mergeDoesNotScanOneTableForEachRowOfTheOther(String keyType) throws Exception {
    sql("create table t (id " + keyType + ", n int)");
    copy("select range id, 0 n from range(2000)", Mode.APPEND);
    long before = scannedRows();

    copy("select range id, 1 n from range(1000, 3000)", Mode.MERGE, "id");

    assertThat(scannedRows() - before).isLessThan(100_000);
    assertThat(sql("select count(*), count(nullif(n, 0)) from t")).containsExactly("[3000,2000]");
  }

  @Test
  void mergeAcceptsMoreKeysThanAnIndexCanHave() throws Exception {
    String[] keys = IntStream.range(0, 33).mapToObj(i -> "k" + i).toArray(String[]::new);
    String row = "select 1 " + String.join(", 1 ", keys);
    copy(row + ", 1 n", Mode.REPLACE);

    copy(row + ", 2 n", Mode.MERGE, keys);

    assertThat(copies.log()).contains("The merge may be slow");
    assertThat(sql("select n from t")).containsExactly("[2]");
  }

  @Test
  void mergeDistinguishesKeysThatDifferAfterTheIndexedPrefix() throws Exception {
    sql("create table t (id text, b blob, e enum('a'), n int)");
    String rows = "select repeat('x', 900) || range id, 'b'::blob b, 'a' e, ";
    copy(rows + "0 n from range(2)", Mode.APPEND);

    copy(rows + "range n from range(1, 3)", Mode.MERGE, "ID", "b", "e");

    assertThat(copies.log()).doesNotContain("may be slow");
    assertThat(sql("select n from t order by id")).containsExactly("[0]", "[1]", "[2]");
  }

  private long scannedRows() throws Exception {
    return Long.parseLong(
        sql("show global status like 'Handler_read_rnd_next'").getFirst().replaceAll("\\D", ""));
  }

  @Test
  void replaceDoesNotCascade() throws Exception {
    sql(
        "create table t (n int primary key); create table child (n int, foreign key (n) references t (n) on delete cascade)");
    assertThatThrownBy(() -> copy("select 1 n", Mode.REPLACE))
        .hasMessageContaining("those of child");
  }

  @Test
  void narrowerColumnsAreChecked() throws Exception {
    sql("create table t (s datetime, v varchar(2), d double(9,2), i tinyint, f float)");
    for (String item :
        List.of("timestamp '2026-01-01 10:00:00.5' s", "'ab ' v", "1.234 d", "300 i")) {
      assertThatThrownBy(() -> copy("select " + item, Mode.APPEND), item)
          .hasMessageContaining("SB-COPY-500");
    }
    assertThatThrownBy(() -> copies.export(url, "select f from t", "t.csv"))
        .hasMessageContaining("CAST(f AS DOUBLE)");
  }

  @Test
  void targetNameResolvesAsInTheQuery() throws Exception {
    String other = url.substring(url.lastIndexOf('/') + 1) + "_trial";
    sql("create table t as select 1 n; create database " + other);
    copies.copy(url, "use " + other + "; select 2 n", into(url, "t", Mode.REPLACE));
    assertThat(sql("select * from t; select * from " + other + ".t")).containsExactly("[1]", "[2]");
  }

  @Test
  void queryAndDefaultsKeepTheZoneOfTheirSession() throws Exception {
    String east = url + "?sessionVariables=time_zone='+02:00'";
    sql("create table t (seen timestamp null, loaded datetime default current_timestamp)");
    copies.copy(
        MEMORY,
        "select timestamptz '2026-06-01 12:00Z' + to_hours(range) seen from range(3)",
        into(east, "t", Mode.APPEND));
    assertThat(copies.sql(east, "select distinct abs(timestampdiff(hour, loaded, now())) from t"))
        .containsExactly("[0]");
    copies.export(
        east, "select seen from t where seen > '2026-06-01 14:00' order by seen desc", "t.csv");
    assertThat(dir.resolve("t.csv"))
        .hasContent("seen\n\"2026-06-01T16:00:00+02:00\"\n\"2026-06-01T15:00:00+02:00\"");
  }

  @Test
  void zeroDateIsKeptInMariaDbAndRejectedElsewhere() throws Exception {
    sql(
        "set sql_mode = ''; create table s (born date); create table t (born date); insert into s values ('0000-00-00')");
    copies.copy(url, "select * from s", into(url, "t", Mode.REPLACE));
    assertThat(sql("select * from t")).containsExactly("[\"0000-00-00\"]");
    copies.copy(MEMORY, "select current_date born", into("default", "t", Mode.REPLACE));
    assertThatThrownBy(
            () -> copies.copy(url, "select * from s", into("default", "t", Mode.REPLACE)))
        .hasMessageContainingAll("row 1, column \"born\"", "\"0000-00-00\"");
  }

  @Test
  void nullDoesNotBecomeTheCurrentTime() throws Exception {
    sql("create table t (seen timestamp not null)");
    assertThatThrownBy(() -> copy("select null::timestamptz seen", Mode.APPEND))
        .hasMessageContaining("would become the current time");
  }
}
