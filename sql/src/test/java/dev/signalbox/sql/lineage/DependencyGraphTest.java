package dev.signalbox.sql.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.sql.split.Dialect;
import dev.signalbox.sql.split.Splitter;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DependencyGraphTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          select 1                                                       |             |
          select * from a join s.b using (x) where y in (select z from c) | a c s.b    |
          from a                                                         | a           |
          explain select * from a                                        | a           |
          with c as (select * from a) select * from c, s.c               | a s.c       |
          with c as (select * from c) select * from c                    | c           |
          with recursive c as (select 1 union select * from c) select * from c |       |
          with w as (delete from a returning *) select * from w          |             | a
          select * into b from a                                         | a           | b
          insert into a select * from b                                  | b           | a
          with c as (select 1) insert into c select * from c             |             | c
          update a set x = (select max(x) from b)                        | b           | a
          update o set x = 1 from "my orders" o join c on true           | c my orders | my orders
          delete from a using b where a.x = b.x                          | b           | a
          merge into a using b on a.x = b.x when matched then delete     | b           | a
          create table a as select * from b                              | b           | a
          create temp table if not exists a (x int references b (x))     |             | a b
          create or replace view v as select * from a                    | a           | v
          create index i on a (x)                                        |             | a
          alter table a add b int                                        |             | a
          drop table if exists a                                         |             | a
          from a to train x with validation.select="from v" using o into s.m | a o v   | s.m
          select * from a to predict s.p.c using m                       | a m         | s.p
          select * from a to evaluate m label c into e                   | a m         | e
          select * from a to explain m                                   | a m         |
          select * from a to run image into b, c                         | a           | b c
          select * from a to minimize sum(x) into b                      | a           | b
          show train m                                                   | m           |
          truncate table a                                               |             | a
          select extract(year from d), trim(both ' ' from d) from a      | a           |
          """)
  void theTablesOfAStatementAreKnown(String statement, String reads, String writes) {
    Access access = graph(statement).nodes().getFirst().access().orElseThrow();
    assertThat(names(access.reads())).isEqualTo(reads == null ? "" : reads);
    assertThat(names(access.writes())).isEqualTo(writes == null ? "" : writes);
  }

  @ParameterizedTest
  @CsvSource({
    "set x = 1",
    "begin",
    "use s",
    "attach 'a.db'",
    "grant all on a to b",
    "drop sequence s",
    "select * from a to train b label c",
    "select from from",
  })
  void reportsStatementsThatUseNoTablesOrCannotBeParsed(String statement) {
    assertThat(graph(statement).nodes().getFirst().access()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          select * from a; select * from a                                           |
          create table a (x int); create table b (x int); select * from a, b         | 3:1,2
          create table a (x int); insert into main.A values (1); select * from "a"   | 2:1 3:2
          select * from a; insert into a values (1)                                  | 2:1
          select 1; select 2; set x = 1; select 3; select 4                          | 3:1,2 4:3 5:3
          """)
  void statementsDependOnEachOtherIfOneWritesASharedTable(String program, String edges) {
    assertThat(edges(graph(program))).isEqualTo(edges == null ? "" : edges);
  }

  /** Without limits, each of these statements hangs the parser or overflows its stack. */
  @Test
  @Timeout(60)
  void parsingGivesUpQuicklyOnHostileStatements() {
    List<String> hostile =
        List.of(
            "select " + "(".repeat(100_000),
            "select " + "(".repeat(20) + "1" + ")".repeat(20) + " from a where",
            "select " + "case when ".repeat(5_000) + "1",
            "select " + "not ".repeat(15_000) + "1 from from",
            "select * from a where " + "x in (select 1 from ".repeat(29) + "a",
            "select " + "[".repeat(10_000),
            "select '" + "x".repeat(1_000_000) + "', y(");
    assertThat(graph(String.join(";", hostile)).nodes())
        .hasSize(hostile.size())
        .allMatch(node -> node.access().isEmpty());
  }

  private static DependencyGraph graph(String program) {
    return DependencyGraph.of(Splitter.split(program, Dialect.DUCKDB), Dialect.DUCKDB);
  }

  private static String names(Collection<TableName> names) {
    return names.stream().map(TableName::toString).sorted().collect(Collectors.joining(" "));
  }

  private static String edges(DependencyGraph graph) {
    return graph.nodes().stream()
        .filter(node -> !node.after().isEmpty())
        .map(
            node ->
                node.number()
                    + ":"
                    + node.after().stream()
                        .map(edge -> Integer.toString(edge.on()))
                        .collect(Collectors.joining(",")))
        .collect(Collectors.joining(" "));
  }
}
