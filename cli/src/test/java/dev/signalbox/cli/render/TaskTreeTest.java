package dev.signalbox.cli.render;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TaskTreeTest {
  @Test
  void eachTaskIsBelowItsDeepestDependency() {
    Map<String, List<String>> needs = new LinkedHashMap<>();
    needs.put("end", List.of("load", "check", "fetch", "copy"));
    needs.put("fetch", List.of());
    needs.put("load", List.of("fetch"));
    needs.put("check", List.of("load"));
    needs.put("copy", List.of("fetch"));
    needs.put("alone", List.of());
    assertThat(TaskTree.of(needs))
        .extracting(line -> line.label() + " " + line.also())
        .containsExactly(
            "fetch []",
            "├─ load []",
            "│  └─ check []",
            "│     └─ end [copy]",
            "└─ copy []",
            "alone []");
  }

  @Test
  void longChainRestartsItsIndentationAndNamesThePreviousTask() {
    Map<String, List<String>> needs = new LinkedHashMap<>();
    for (int i = 9_999; i >= 0; i--) {
      needs.put("t" + i, i == 0 ? List.of() : List.of("t" + (i - 1)));
    }
    List<TaskTree.Line> lines = TaskTree.of(needs);
    assertThat(lines).map(TaskTree.Line::task).isEqualTo(List.copyOf(needs.keySet()).reversed());
    assertThat(lines).allMatch(line -> line.label().length() <= 50);
    assertThat(lines.subList(16, 18))
        .map(line -> line.label() + " " + line.also())
        .containsExactly("t16 [t15]", "└─ t17 []");
  }
}
