package dev.signalbox.core.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.value.Values;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConditionTest {
  private static final Map<String, String> VALUES =
      Map.of("mode", "full", "day", "2026-01-31", "on", "true", "tasks.load.v2.rows", "10");

  private static boolean holds(String text) throws Exception {
    return Resolver.plain(Scope.of(Values.of(VALUES))).holds(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          params.mode == "full" ; true
          params.mode != 'full' ; false
          tasks.load.v2.rows > 9 ; true
          tasks.load.v2.rows > 9.5 && tasks.load.v2.rows<=10 ; true
          10.0 == tasks.load.v2.rows ; true
          params.day < "2026-02-01" ; true
          params.on ; true
          !params.on || params.mode == "delta" ; false
          !(params.mode == "delta") && true ; true
          false && params.unknown ; false
          "a" < "b" || false && false ; true
          -1 < 0 ; true
          "    42" > 0 ; true
          """)
  void combinesComparisonsWithBooleanOperators(String text, boolean holds) throws Exception {
    assertThat(holds(text)).isEqualTo(holds);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "params.",
        "params.a ==",
        "== 1",
        "mode == 1",
        "(params.a",
        "params.a params.b",
        "'a",
        "tasks.load == 1",
        "params.a = 1",
        "1 == 2 == 3",
        "params.a.b == 1",
        "params.a & params.b"
      })
  void reportsSyntaxErrors(String text) {
    assertThatThrownBy(() -> Condition.parse(text, false))
        .isInstanceOf(ExpressionException.class)
        .hasMessageNotContainingAny("null", "Exception");
  }

  @Test
  void deepNestingDoesNotOverflowTheStack() {
    assertThatThrownBy(() -> Condition.parse("(".repeat(4_000), false))
        .isInstanceOf(ExpressionException.class)
        .hasMessageContaining("50 levels deep");
  }

  @Test
  void missingValueErrorExplainsHowToSetIt() {
    assertThatThrownBy(() -> holds("params.shop == 1")).hasMessageContaining("-p shop=");
    assertThatThrownBy(() -> holds("tasks.load.v2.bytes == 1"))
        .hasMessageContaining("task \"load.v2\" has no output \"bytes\"");
    assertThatThrownBy(() -> holds("params.mode")).hasMessage("\"full\" is neither true nor false");
  }
}
