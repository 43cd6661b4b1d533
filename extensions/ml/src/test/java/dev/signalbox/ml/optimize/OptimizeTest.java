package dev.signalbox.ml.optimize;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.rows.output.Frame;
import dev.signalbox.rows.output.Value;
import dev.signalbox.sql.child.SqlChild;
import dev.signalbox.sql.child.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class OptimizeTest {
  private static final String FURNITURE =
      """
      create table furniture (item varchar(10), due date, profit decimal(5,2), wood int, most int);
      insert into furniture values ('stool', '2030-01-01', 3.5, 2, 4), ('shelf', '2030-01-02', 8, 5, 9);
      """;

  @TempDir Path dir;

  private static String furniture(String clauses, String type) {
    return "select * from furniture order by item to %s with variables=\"n(item)\", var_type=\"%s\" into plan;"
        .formatted(clauses, type);
  }

  private static List<Value> column(List<List<Value>> rows, int index) {
    return rows.stream().map(row -> row.get(index)).toList();
  }

  @ParameterizedTest
  @EnumSource
  void writesTheKeysAndTheOptimum(TestDatabase database) throws Exception {
    SqlChild.Result result =
        database
            .create(dir)
            .run(
                FURNITURE
                    + """
            select * from furniture to maximize SUM(profit * n)
            constraint sum(wood * n) <= 17, N <= most
            with variables="n(item, due)", var_type="NonNegativeIntegers" using glpk into plan;
            select * from plan order by item;
            select * from furniture to maximize SUM(profit * item)
            constraint sum(wood * item) <= 18.25 - 0.25, item <= most
            with variables="item", var_type="NonNegativeReals" into plan;
            select item, item_value from plan order by item;
            select due from furniture order by item;
            """);

    assertThat(result.exitCode()).as(result.stderr()).isZero();
    assertThat(result.stderr()).contains("objective value: 27.5\n", "objective value: 30\n");
    assertThat(result.all(Frame.Head.class).getFirst().columns())
        .extracting(Frame.Column::name)
        .containsExactly("item", "due", "n");
    assertThat(column(result.rows(4), 1)).isEqualTo(column(result.rows(7), 0));
    assertThat(column(result.rows(4), 2)).containsExactly(new Value.Int(3), new Value.Int(1));
    assertThat(column(result.rows(6), 1)).containsExactly(new Value.Real(2), new Value.Real(4));
  }

  @Test
  void theExampleRunsQuietlyAndLeavesNoFiles() throws Exception {
    Path temporary = Files.createDirectory(dir.resolve("tmp"));
    Path example = Path.of(System.getProperty("signalbox.test.root"), "examples/optimize.sql");

    SqlChild.Result result =
        SqlChild.Setup.in(dir).run(Files.readString(example), "-Djava.io.tmpdir=" + temporary);

    assertThat(result.stderr()).contains("variables=6 constraints=11\nobjective value: 385\n");
    assertThat(column(result.rows(5), 2))
        .containsExactly(
            new Value.Int(30), new Value.Int(30), new Value.Int(15), new Value.Int(35));
    assertThat(temporary).isDirectoryNotContaining("glob:**ortools*");
  }

  /** Failing statements, most of them variants of a good one, and how their errors start. */
  private static Map<String, String> errors(String best) {
    Map<String, String> errors = new LinkedHashMap<>();
    for (String type : List.of("Reals", "Integers")) {
      errors.put(
          furniture("maximize sum(n) constraint sum(n) <= 1, n >= 1", type),
          "409: the problem is infeasible");
      errors.put(
          furniture("minimize sum(n) constraint n <= most", type), "416: the problem is unbounded");
    }
    errors.put(furniture("maximize sum(n) constraint sum(2 * n) = 3", "Binary"), "409");
    errors.put(
        furniture("maximize sum(n) constraint sum(n) <= most", "Binary"),
        "422: most is outside SUM");
    errors.put(
        furniture("maximize sum(n / (wood - 2))", "Binary"),
        "422: the formula divides by 0 in the row with item='stool'");
    errors.put(
        furniture("maximize sum(n * 1e20)", "Binary"), "422: the formula gives a number of 1e15");
    errors.put(
        best.replace("profit *", "profti *"),
        "422: the query has no column \"profti\". Did you mean");
    errors.put(
        best.replace("profit *", "due *"), "422: due is '2030-01-02' in the row with item='shelf'");
    errors.put(best.replace("select *", "select item, null as profit"), "422: profit is NULL");
    errors.put(
        best.replace("select *", "select 'a' as item, profit"), "422: several rows have item='a'");
    errors.put(
        best.replace("select *", "select *, 1 as n"), "422: n is both the variable and a column");
    errors.put(best.replace("order by item", "where false"), "422: the query returns no rows");
    errors.put(
        best.replace("* from furniture", "range as item, 1 as profit from range(250001)"), "413");
    errors.put(hard("0.2"), "408: the solver did not prove an optimum in 0.2 seconds");
    return errors;
  }

  @Test
  void failuresNameTheirCauseAndLeaveThePreviousTable() throws Exception {
    String best = furniture("maximize sum(profit * n)", "Binary");
    SqlChild session = SqlChild.Setup.in(dir).session();
    try {
      for (String statement : (FURNITURE + best).split("\n", -1)) {
        session.ask(statement);
      }
      for (Map.Entry<String, String> error : errors(best).entrySet()) {
        assertThat(session.ask(error.getKey()).toString())
            .as(error.getKey())
            .contains("SB-SOLVER-" + error.getValue());
      }
      assertThat(session.ask("select n from plan").rows())
          .containsExactly(List.of(new Value.Int(1)), List.of(new Value.Int(1)));
    } finally {
      session.process.destroyForcibly().waitFor();
    }
  }

  /** A market split problem, which takes branch and bound far longer than any test runs. */
  private static String hard(String seconds) {
    List<String> columns = new ArrayList<>();
    List<String> constraints = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      columns.add("(hash(range * 8 + %d) %% 100)::int as c%d".formatted(i, i));
      constraints.add("sum(c%d * x) * 2 = sum(c%d) - odd%d".formatted(i, i, i));
      columns.add("(sum(c%d) over () %% 2)::int as odd%d".formatted(i, i));
    }
    return "select range as id, %s from range(70) to maximize sum(x) constraint %s with variables=\"x(id)\", var_type=\"Binary\", solver.time_limit_secs=%s into plan;"
        .formatted(String.join(", ", columns), String.join(", ", constraints), seconds);
  }
}
