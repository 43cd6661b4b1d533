package dev.signalbox.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BoundedRegexTest {
  private static final long SEED = Long.getLong("signalbox.seed", 0);

  private static String pick(Random random, String... all) {
    return all[random.nextInt(all.length)];
  }

  private static String regex(Random random, int depth) {
    String atom =
        depth == 0
            ? pick(random, "a", "b", ".", "[^a]", "\\d", "\\.")
            : "("
                + regex(random, depth - 1)
                + pick(random, "", "|")
                + regex(random, depth - 1)
                + ")";
    return atom + pick(random, "", "", "*", "+", "?", "{2}", "{1,3}", "{2,}");
  }

  @Test
  void agreesWithTheJdk() {
    int matches = 0;
    for (long seed = SEED; seed < SEED + 3_000; seed++) {
      Random random = new Random(seed);
      String regex =
          pick(random, "", "^") + regex(random, random.nextInt(3)) + pick(random, "", "$");
      String text =
          Stream.generate(() -> pick(random, "a", "b", "1", "."))
              .limit(random.nextInt(6))
              .collect(Collectors.joining());
      assertThat(BoundedRegex.matches(regex, text))
          .as("%s on %s", regex, text)
          .isEqualTo(text.matches(regex));
      matches += text.matches(regex) ? 1 : 0;
    }
    assertThat(matches).isGreaterThan(300);
  }

  @Test
  void needsNeitherBacktrackingNorAStack() {
    assertThat(BoundedRegex.matches("(a+)+b", "a".repeat(60_000))).isFalse();
    assertThat(BoundedRegex.matches("(a|b)*", "ab".repeat(20_000))).isTrue();
    assertThat(List.of("(?=a)", "(a)\\1", "(", "a)", "[b-a]", "*"))
        .noneMatch(BoundedRegex::isValid);
  }
}
