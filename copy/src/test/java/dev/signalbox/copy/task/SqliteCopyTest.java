package dev.signalbox.copy.task;

import static dev.signalbox.copy.task.Copies.into;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.CopySpec.Mode;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("exhaustive")
class SqliteCopyTest extends CopyContract {
  @Override
  String createDatabase() throws Exception {
    return TestDatabase.SQLITE.createUrl(dir);
  }

  @Test
  void columnGetsATypeForAllOfItsValues() throws Exception {
    sql("create table s (a int, b, c); insert into s values (1, 1, null), ('x', 2.5, 3)");
    copies.copy(url, "select * from s", into("default", "t", Mode.REPLACE));
    assertThat(copies.log()).contains("Column \"a\" is read as text");
    assertThat(copies.sql("default", "from t"))
        .containsExactly("[\"1\",1.0,null]", "[\"x\",2.5,3]");
    assertThatThrownBy(() -> copy("select 'nan'::double x", Mode.REPLACE))
        .hasMessageContaining("cannot be stored");
  }

  @Test
  void mergeFindsATimeInAnySpelling() throws Exception {
    sql(
        "create table t (site text, taken datetime, n int, primary key (site, taken)); insert into t values"
            + " ('a', '2026-01-31T14:30:00', 1), ('b', '2026-01-31 14:30:00.000000', 1), ('c', '2026-01-31 14:30:00', 1)");
    copy(
        "select unnest(['a', 'b', 'c', 'd']) site, timestamp '2026-01-31 14:30' taken, 2 n",
        Mode.MERGE,
        "site",
        "taken");
    copies.copy(
        url, "select site, taken, n + 1 n from t", into(url, "t", Mode.MERGE, "site", "taken"));
    assertThat(sql("select taken || ' ' || n from t order by site"))
        .containsExactly(
            "[\"2026-01-31T14:30:00 3\"]",
            "[\"2026-01-31 14:30:00.000000 3\"]",
            "[\"2026-01-31 14:30:00 3\"]",
            "[\"2026-01-31 14:30:00 3\"]");
  }

  @Test
  void keysAreComparedByTheTablesCollation() throws Exception {
    sql("create table t (k text collate nocase, n int); insert into t values ('a', 1)");
    copy("select 'A' k, 2 n", Mode.MERGE, "k");
    assertThatThrownBy(() -> copy("select unnest(['b', 'B']) k, 3 n", Mode.MERGE, "k"))
        .hasMessageContaining("occurs twice");
    assertThat(sql("select * from t")).containsExactly("[\"a\",2]");
  }

  @Test
  void watermarkKeepsTheSpellingOfItsColumn() throws Exception {
    sql("create table s (seen datetime); insert into s values ('2026-01-31 10:00:00')");
    SqlChild.Setup.in(dir).datasource(url).run("select seen as \"values.last\" from s");
    assertThat(dir.resolve("values")).hasContent("last=2026-01-31 10:00:00");
  }
}
