package dev.signalbox.core.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.signalbox.core.collect.SharedList;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SharedListTest {
  @Test
  void updatesMatchAListAndLeaveOldVersionsUnchanged() {
    Random random = new Random(Long.getLong("signalbox.seed", 7));
    List<Integer> expected = new ArrayList<>();
    List<Integer> list = SharedList.copyOf(List.of());
    List<List<Integer>> before = new ArrayList<>();
    List<List<Integer>> expectedBefore = new ArrayList<>();
    // Enough elements to slightly overflow three levels of the tree.
    for (int i = 0; i < 33 * 1_024; i++) {
      expected.add(i);
      list = SharedList.grown(list, i);
      int changed = random.nextInt(expected.size());
      expected.set(changed, -i);
      list = SharedList.replaced(list, changed, -i);
      if (Integer.bitCount(i) == 1 || Integer.bitCount(i + 1) == 1) {
        before.add(list);
        expectedBefore.add(List.copyOf(expected));
      }
    }
    assertThat(list).isEqualTo(expected);
    assertThat(before).isEqualTo(expectedBefore);
    assertThat(SharedList.copyOf(expected)).isEqualTo(expected);
  }

  @Test
  void rejectsIndexOutOfBounds() {
    List<String> list = SharedList.copyOf(List.of("a", "b"));
    assertThatThrownBy(() -> list.get(2)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> SharedList.replaced(list, 2, "c"))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }
}
