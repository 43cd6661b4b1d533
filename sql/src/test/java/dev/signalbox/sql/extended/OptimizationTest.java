package dev.signalbox.sql.extended;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptimizationTest {
  private static final String WITH = " with variables=\"x(a, b)\", var_type=\"Binary\"";

  private static ExtendedStatement.Optimize parse(String clauses) {
    return (ExtendedStatement.Optimize)
        Parser.parse("select * from t to minimize " + clauses + " into r;");
  }

  @Test
  void variablesNamesTheVariableAndItsKeys() {
    assertThat(Optimization.of(parse("-sum(X / 2) * sum(c) + 1" + WITH + " using GLPK")))
        .isEqualTo(new Optimization("x", List.of("a", "b"), VariableType.BINARY));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sum(x * (x + 1)) | not linear
          sum(x) * sum(x) | not linear
          sum(c / x) | not linear
          sum(abs(x)) | can only have
          sum(x * sum(c)) | another SUM
          x | only inside SUM
          sum(c) | must use x
          sum(x) constraint x < 1 | one comparison
          sum(x) constraint x <= 1 and x >= 0 | one comparison
          sum(x) constraint 0 <= x <= 1 | two constraints
          sum(x) constraint x <= "Max Num" | in backticks
          sum(x) constraint c <= 1 | does not use the variable
          sum(x) constraint x <= 1 group by a | GROUP BY needs a SUM
          sum(x) with variables="x(a)" | needs both
          sum(x) with variables="x(a, A)", var_type="Reals" | different columns
          sum(x) with variables="x(a), y(b)", var_type="Reals" | one name
          sum(x) with variables="x(a)", var_type="Reals" using baron | is not supported
          """)
  void mistakesAreFoundWithoutTheRows(String clauses, String message) {
    assertThatThrownBy(
            () -> Checker.check(parse(clauses.contains(" with ") ? clauses : clauses + WITH)))
        .hasMessageContainingAll("SB-SOLVER-400", message);
  }
}
