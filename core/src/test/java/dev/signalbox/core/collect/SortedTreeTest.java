package dev.signalbox.core.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SortedTreeTest {
  @Test
  void behavesLikeATreeSetAndComparesOnlyWhatHasChanged() {
    var random = new Random(Long.getLong("signalbox.seed", 1));
    var expected = new TreeSet<Integer>();
    SortedTree<Integer> tree = SortedTree.empty(Comparator.<Integer>naturalOrder());
    for (int step = 0; step < 5_000; step++) {
      // Ascending values are the worst case for the balance.
      int value = step < 1_000 ? step : random.nextInt(1_500);
      boolean adds = step < 1_000 || random.nextBoolean();
      int change =
          adds ? (expected.add(value) ? value + 1 : 0) : (expected.remove(value) ? -value - 1 : 0);
      SortedTree<Integer> next = adds ? tree.with(value) : tree.without(value);
      List<Integer> reported = new ArrayList<>();
      tree.compare(next, removed -> reported.add(-removed - 1), added -> reported.add(added + 1));
      assertThat(reported.stream().mapToInt(each -> each).sum()).isEqualTo(change);
      assertThat(reported.size()).isLessThanOrEqualTo(2);
      assertThat(next.size()).isEqualTo(expected.size());
      assertThat(next.from(each -> each < value).limit(5).toList())
          .isEqualTo(expected.tailSet(value).stream().limit(5).toList());
      tree = next;
    }
    assertThat(tree.stream().toList()).isEqualTo(List.copyOf(expected));
  }
}
