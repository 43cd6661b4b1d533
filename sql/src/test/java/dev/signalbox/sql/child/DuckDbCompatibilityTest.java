package dev.signalbox.sql.child;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild.Result;
import dev.signalbox.sql.child.SqlChild.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs give the results that they gave with DuckDB 1.5. */
class DuckDbCompatibilityTest {
  @TempDir Path dir;
  private SqlChild session;

  @BeforeEach
  void startSession() throws IOException {
    session = Setup.in(dir).session();
  }

  @AfterEach
  void endSession() throws Exception {
    session.process.getOutputStream().close();
    session.finish();
  }

  @Test
  void expressionsKeepTheirMeaning() throws IOException {
    run("create table t as select '{\"a\": {\"b\": 1, \"c\": [{\"d\": 5}]}}'::json as j");
    String conditions =
        """
        list_transform([1], x -> x + 1) = [2]
        1 // 0 is null and 1 % 0 is null
        'abc' !~ 'b'
        j->'a'->>'b' = '1'
        t."j" -> 'a' -> 'c' -> 0 ->> 'd' || 'x' = '5x'
        (j)->'a'->>'b' in ('1')
        coalesce(j, '{}')::json->'a'->>'b' is not null
        [j][1]->'a'->>'b' = '1'
        j->'a'->>'c'->0->>'d' = '5'
        json '[[1]]'->0->>0 = '1'
        (j->'a'->>'b')::int = 1
        list_transform([j], x -> (x->'a'->>'b' = '1')) = [true]
        length($$j->'a'->>'b'$$) = 12
        """;
    for (String condition : conditions.lines().toList()) {
      assertThat(run("select 1 from t where " + condition).rows()).as(condition).hasSize(1);
    }
    assertThat(run("select null").types()).containsExactly("INTEGER");
  }

  @Test
  void aMisspelledNameDoesNotAbortTheTransaction() throws IOException {
    run("begin");
    run("create table t as select 1");

    assertThat(session.ask("select nope").stderr())
        .contains("column 8: Binder Error")
        .doesNotContain("^^");
    assertThat(session.ask("create table u as from nope").stderr()).contains("column 24");
    assertThat(run("from t").rows()).containsExactly(List.of(new Value.Int(1)));
  }

  @Test
  void nanosecondsAreStoredOnlyWhereTheStatementNamesTheirType() throws IOException {
    run("copy (select now()::timestamptz_ns as \"a b\", [\"a b\"] as l, 1 as i) to 'f.parquet'");
    run("create table t as from 'f.parquet' -- comment");
    run("create or replace view v (x) as(select * from 'f.parquet')");
    run("create table exact as select \"a b\"::timestamptz_ns from 'f.parquet'");

    assertThat(run("from t").types())
        .containsExactly("TIMESTAMP WITH TIME ZONE", "TIMESTAMP WITH TIME ZONE[]", "INTEGER")
        .isEqualTo(run("from v").types());
    assertThat(run("from exact").types()).containsExactly("TIMESTAMPTZ_NS");
  }

  private Result run(String statement) throws IOException {
    Result result = session.ask(statement);
    assertThat(result.exitCode()).as(result.stderr()).isZero();
    return result;
  }
}
