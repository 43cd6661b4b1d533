package dev.signalbox.sql.split;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
    postgres | create table t (i int); insert into t values (1); table t | [1, 2, 3]
    postgres | select 1; begin; select 3; commit; select 5                | [1, 2, 5]
    postgres | begin; select 2; commit and chain; select 4                | [1]
    postgres | begin; set search_path = a; commit; select 4               | [1]
    postgres | select 1; create temp table t (i int); table t             | [1, 2]
    postgres | select pg_try_advisory_lock(1); select 2                   | [1]
    postgres | select 1 as "values.a"; select 2                           | [1]
    postgres | insert into t default values; select 2; select lastval()   | [1]
    postgres | -- nothing                                                 | [1]
    mysql    | select @day; use other; select 3                           | [1, 2]
    mysql    | select 1 into @a; select @a                                | [1]
    mysql    | select @a := 1; select @a                                  | [1]
    mysql    | call anything(); select 2                                  | [1]
    mysql    | select 1 to train a into m; show train m; select 3 to run i | [1, 2, 3]
    postgres | create temp table t (i int); table t to train a into m     | [1]
    duckdb   | select 1; select 2                                         | [1]
    """)
  void statementsThatMayShareASessionShareAStep(String database, String program, String steps) {
    assertThat(Steps.of(program, database)).hasToString(steps);
  }

  @Test
  void theLastStepOfALongProgramGetsTheRemainingStatements() {
    assertThat(Steps.of("select 1;".repeat(1_000), "mysql")).hasSize(Steps.STEPS_MAX);
  }
}
