package dev.signalbox.core.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.job.Action;
import dev.signalbox.core.job.Bounds;
import dev.signalbox.core.job.FanOut;
import dev.signalbox.core.job.JobSpec;
import dev.signalbox.core.job.TaskSpec;
import dev.signalbox.core.text.JsonArray;
import dev.signalbox.core.validation.SpecCheck;
import dev.signalbox.core.validation.TaskSize;
import dev.signalbox.core.value.Items;
import dev.signalbox.core.value.ValueType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ItemsTest {
  private static final List<String> PIECES =
      List.of("a", ",", " ", "\"", "\\", "\n", "[", "]", "é", "😀", "null", "${each}");

  private static String text(SplittableRandom random) {
    return random
        .ints(random.nextInt(1, 6), 0, PIECES.size())
        .mapToObj(PIECES::get)
        .collect(Collectors.joining());
  }

  private static List<String> texts(SplittableRandom random) {
    return Stream.generate(() -> text(random)).limit(random.nextInt(1, 6)).toList();
  }

  @Test
  void aJsonArrayGivesItsItems() throws Exception {
    assertThat(
            Items.of(
                " [\"Smith, J\\u00f6rg\", 1.50, true, {\"a\": [1, \"]\"]}] ", ValueType.UNKNOWN))
        .containsExactly("Smith, Jörg", "1.50", "true", "{\"a\": [1, \"]\"]}");
    assertThat(Items.of("{\"a\":1,\"b\":2}", ValueType.UNKNOWN))
        .containsExactly("{\"a\":1,\"b\":2}");
    assertThat(Items.of("[]", ValueType.UNKNOWN)).isEmpty();
    assertThat(Items.of("[a-c].csv, [x]", ValueType.UNKNOWN)).containsExactly("[a-c].csv", "[x]");
  }

  @Test
  void anyItemsSurviveAJsonArray() throws Exception {
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 32));
    for (int i = 0; i < 3_000; i++) {
      List<String> items = texts(random);
      assertThat(Items.of(JsonArray.of(items), ValueType.UNKNOWN)).isEqualTo(items);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"['a', 'b']", "[\"a\", \"b\"", "[\"a\"] x", "[\"\\ud800\"]", "[{\"a\"}]"})
  void aBrokenArrayIsNotSplitAtItsCommas(String value) {
    assertThatThrownBy(() -> Items.of(value, ValueType.UNKNOWN))
        .hasMessageContaining("not a valid JSON array");
  }

  @Test
  void anEmptyItemIsNeitherDroppedNorRun() {
    assertThatThrownBy(() -> Items.of("[\"a\", null]", ValueType.UNKNOWN))
        .hasMessageContaining("null item at position 2");
    assertThatThrownBy(() -> Items.of("a,,b", ValueType.LIST))
        .hasMessageContaining("null item at position 2");
  }

  @Test
  void theMeasuredSizeNeverExceedsTheRealOne() {
    SplittableRandom random = new SplittableRandom(Long.getLong("signalbox.seed", 34));
    for (int i = 0; i < 100; i++) {
      TaskSpec task =
          TaskSpec.of("t", new Action.Command(texts(random))).withEnv(Map.of("V", text(random)));
      List<String> items = texts(random);
      List<TaskSpec> tasks = new ArrayList<>(FanOut.tasks(task, items, new HashSet<String>()::add));
      // Pad the job until its estimated size equals the size limit. The estimate is a lower bound,
      // so the exact check must then report that the job is too large.
      int rest = Bounds.SPEC_BYTES_MAX - (int) TaskSize.ofCopies(task, items);
      JobSpec job = JobSpec.of("j", tasks.toArray(TaskSpec[]::new));
      SpecCheck check = new SpecCheck(job, Map.of());
      check.text("rest", "x".repeat(rest), rest);
      assertThat(check.result()).anyMatch(problem -> problem.message().contains("together"));
    }
  }
}
