package dev.signalbox.core.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.TaskOption;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.value.TypedValue;
import dev.signalbox.core.value.ValueType;
import dev.signalbox.core.value.Values;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TypedOperandsTest {
  private static final Values VALUES =
      Values.NONE
          .edit()
          .put("nothing", TypedValue.ofJson("null"))
          .put("list", TypedValue.ofJson("[10, 9]"))
          .put("none", TypedValue.ofJson("[]"))
          .put("words", TypedValue.ofJson("[\"a\"]"))
          .put("wait", new TypedValue("90m", ValueType.DURATION))
          .put("unset", new TypedValue("", ValueType.DURATION))
          .put("at", new TypedValue("09:30", ValueType.TIME_OF_DAY))
          .put("never", new TypedValue("", ValueType.TIME_OF_DAY))
          .build();

  private static Resolver resolver(Values values) {
    TaskSpec task = TaskSpec.of("t", new Action.Script("x")).with(TaskOption.EXPRESSIONS, true);
    return Resolver.of(task, Scope.of(values));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '`',
      textBlock =
          """
          params.nothing == "null"; true
          "" == params.nothing; true
          params.nothing == 0; false
          params.nothing < 1 || 1 <= params.nothing; false
          ${params.nothing:-5} == 5; true
          params.wait == "PT1H30M"; true
          params.unset < "1m" || params.unset >= "1m"; false
          ${params.list | min} == 9 && ${params.list | max} == 10; true
          """)
  void valuesCompareAsTheirType(String condition, boolean holds) throws ExpressionException {
    assertThat(resolver(VALUES).holds(condition)).isEqualTo(holds);
  }

  @ParameterizedTest
  @ValueSource(strings = {"params.list < 11", "params.wait > 60", "\"many\" > 1"})
  void valuesWithoutAnOrderAreAnError(String condition) {
    assertThatThrownBy(() -> resolver(VALUES).holds(condition))
        .isInstanceOf(ExpressionException.class)
        .hasMessageContaining("compare");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "none | min",
        "words | max",
        "wait | format %H",
        "wait | add 1M",
        "wait | add -2h",
        "unset | add 1h",
        "at | add 1d",
        "at | format %F",
        "never | add 1h"
      })
  void aFilterThatDoesNotFitItsValueIsAnError(String reference) {
    assertThatThrownBy(() -> resolver(VALUES).text("${params." + reference + "}"))
        .isInstanceOf(ExpressionException.class)
        .hasMessageContaining("the filter");
  }

  @Test
  void formatAgreesWithTheJdk() throws ExpressionException {
    Map<String, String> patterns =
        Map.of(
            "%Y %m %d %H %M %S %z", "uuuu MM dd HH mm ss xxx",
            "%F %T %%", "uuuu-MM-dd HH:mm:ss %",
            "%y %j", "uu DDD",
            "%G %V %u", "YYYY ww e");
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 1));
    for (int i = 0; i < 500; i++) {
      OffsetDateTime time =
          Instant.ofEpochSecond(random.nextLong(4_000_000_000L))
              .atOffset(ZoneOffset.ofTotalSeconds(1_800 * random.nextInt(-20, 21)));
      String text = time.format(DateTimeFormatter.ISO_OFFSET_DATE_TIME);
      Resolver resolver = resolver(Values.NONE.with("t", TypedValue.untyped(text)));
      for (var each : patterns.entrySet()) {
        // This locale counts weeks as ISO 8601 does.
        String expected = time.format(DateTimeFormatter.ofPattern(each.getValue(), Locale.GERMANY));
        assertThat(resolver.text("${params.t | format " + each.getKey() + "}"))
            .isEqualTo(expected.replace("+00:00", "Z"));
      }
      assertThat(resolver.text("${params.t | format %s}")).isEqualTo("" + time.toEpochSecond());
    }
  }
}
