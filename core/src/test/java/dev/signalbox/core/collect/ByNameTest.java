package dev.signalbox.core.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class ByNameTest {
  /** Compares random insertions and removals with a JDK map. */
  @Test
  void matchesAJdkMapAndLeavesOldVersionsUnchanged() {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    TreeMap<String, Integer> expected = new TreeMap<>();
    ByName<Integer> all = ByName.empty();
    for (int round = 0; round < 300; round++) {
      ByName<Integer> before = all;
      List<Integer> old = List.copyOf(expected.values());
      Map<String, Integer> changed = new TreeMap<>();
      for (int n = random.nextInt(round % 10 == 0 ? 2_000 : 5); n > 0; n--) {
        changed.put("job" + random.nextInt(5_000), random.nextInt());
      }
      List<String> gone =
          random
              .ints(random.nextInt(round % 7 == 0 ? 3_000 : 5), 0, 5_000)
              .mapToObj(n -> "job" + n)
              .filter(name -> !changed.containsKey(name))
              .toList();
      all = all.with(changed, gone);
      expected.putAll(changed);
      gone.forEach(expected::remove);
      assertThat(List.copyOf(all.after(""))).isEqualTo(List.copyOf(expected.values()));
      assertThat(all.size()).isEqualTo(expected.size());
      assertThat(List.copyOf(all.after("job3")))
          .isEqualTo(List.copyOf(expected.tailMap("job3", false).values()));
      assertThat(all.get("job77")).isEqualTo(expected.get("job77"));
      assertThat(List.copyOf(before.after(""))).isEqualTo(old);
    }
  }
}
