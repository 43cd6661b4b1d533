package dev.signalbox.core.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Parameter;
import dev.signalbox.core.value.Values;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypedConditionTest {
  private static boolean holds(String condition, Map<String, String> values) throws Exception {
    return Resolver.plain(Scope.of(Values.of(values))).holds(condition);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          2.5E7 ; params.x > 40000 ; true
          5e-05 ; params.x < 0.01 ; true
          .5 ; params.x > 0.25 ; true
          +7 ; params.x == 7 ; true
          -Infinity ; params.x < -1 ; true
          100000000000000000000000000000000000000000 ; params.x > 9 ; true
          1.10 ; params.x == "1.1" ; false
          1.10 ; params.x == 1.1 ; true
          007 ; params.x != "7" ; true
          `   0` ; params.x == "0" ; true
          10 ; params.x > "9" ; true
          abc ; params.x > "9" ; true
          abc ; params.x == 9 ; false
          `` ; params.x > 0 || params.x <= 0 ; false
          True ; params.x == true && params.x ; true
          1 ; params.x == true ; true
          f ; params.x == false && !params.x ; true
          maybe ; params.x == true || params.x == false ; false
          2026-01-31 03:00:00 ; params.x > "2026-01-31T02:00:00Z" ; true
          2026-01-31 03:00:00+02 ; params.x < "2026-01-31T02:00:00Z" ; true
          2026-01-31 ; params.x >= "2026-01-31T00:00:00+01:00" ; true
          P10D ; params.x > "PT2H" && params.x > "P9D" && params.x < "P1M" ; true
          PT-1.5S ; params.x < "PT0S" ; true
          09:00:00 ; params.x == "09:00" ; true
          2026-13-31 ; params.x > "2026-01-31" ; true
          """)
  void valuesCompareAsTheirProducersMeantThem(String x, String condition, boolean holds)
      throws Exception {
    assertThat(holds(condition, Map.of("x", x))).isEqualTo(holds);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"1,000", "N/A", "NaN", "12 rows"})
  void textHasNoOrderWithANumber(String x) {
    assertThatThrownBy(() -> holds("params.x > 50", Map.of("x", x)))
        .hasMessage("\"" + x + "\" is not a number, and is compared with the number \"50\"");
  }

  @Test
  void typesDecideWhetherTwoSpellingsAreEqual() throws Exception {
    String same = "tasks.t.a == tasks.t.b";
    String typeOfA = "tasks.t._sb_type_a";
    assertThat(holds(same, Map.of("tasks.t.a", "1.10", "tasks.t.b", "1.1"))).isTrue();
    assertThat(holds(same, Map.of("tasks.t.a", "1.10", "tasks.t.b", "1.1", typeOfA, "TEXT")))
        .isFalse();
    assertThat(holds("tasks.t.a == '5'", Map.of("tasks.t.a", "5.0", typeOfA, "NUMBER"))).isTrue();
    assertThat(holds(same, Map.of("tasks.t.a", "0e12345", "tasks.t.b", "0e54321"))).isFalse();

    Parameter text = new Parameter("a", Parameter.Type.TEXT, List.of(), "");
    var names =
        new Scope(
            Values.of(Map.of("a", "1.10", "b", "1.1")), List.of(text), null, ValueRules.CURRENT);
    assertThat(Resolver.plain(names).holds("params.a == params.b")).isFalse();
  }

  @Test
  void anyTwoDoublesCompareAsNumbersInAnyNotation() throws Exception {
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 32));
    for (int i = 0; i < 3_000; i++) {
      double a = random.nextDouble(-1, 1) * Math.pow(10, random.nextInt(-30, 30));
      double b = i % 10 == 0 ? a : random.nextDouble(-1, 1) * Math.pow(10, random.nextInt(-30, 30));
      Map<String, String> values =
          Map.of("a", Double.toString(a), "b", BigDecimal.valueOf(b).toPlainString());
      assertThat(holds("params.a < params.b", values)).as("%s", values).isEqualTo(a < b);
      assertThat(holds("params.a == params.b", values)).as("%s", values).isEqualTo(i % 10 == 0);
    }
  }

  @Test
  void anyTwoTimesCompareAsInstantsAtAnyOffset() throws Exception {
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 33));
    for (int i = 0; i < 1_000; i++) {
      Instant a = Instant.ofEpochSecond(1_800_000_000L + random.nextInt(100_000));
      Instant b = Instant.ofEpochSecond(1_800_000_000L + random.nextInt(100_000));
      Map<String, String> values =
          Map.of(
              "a",
              a.atOffset(ZoneOffset.ofHours(random.nextInt(-12, 13))).toString(),
              "b",
              b.toString().replace('T', ' ').replace("Z", ""));
      assertThat(holds("params.a < params.b", values)).as("%s", values).isEqualTo(a.isBefore(b));
    }
  }
}
