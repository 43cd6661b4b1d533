package dev.signalbox.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.core.validation.SpecCheck;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FullNameTest {
  private static final List<String> PARTS =
      List.of("a", "team-a", "default", "9._-", "x".repeat(128));

  @Test
  void hasAtMostOneNamespaceAndOmitsTheDefault() {
    String longest = "x".repeat(128);
    for (String good : List.of("a", "default", "t/a", "t/default", longest + "/" + longest)) {
      assertThat(FullName.is(good)).as(good).isTrue();
      assertThat(SpecCheck.fullName("p", good)).isEmpty();
      assertThat(good).matches(FullName.PATTERN);
    }
    for (String bad :
        List.of("", "/", "/a", "t/", "a/b/c", "t/ a", "-t/a", "t/x" + longest, "é/a")) {
      assertThat(FullName.is(bad)).as(bad).isFalse();
      assertThat(SpecCheck.fullName("p", bad)).isPresent();
      assertThat(bad).doesNotMatch(FullName.PATTERN);
    }
    assertThat(FullName.is("default/a")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "default, a, a",
    "t, a, t/a",
    "t, default/a, a",
    "t, u/a, u/a",
    "default, default/a, a",
    "t, '', ''",
    "t, default/t/a, default/t/a",
  })
  void resolvesUnqualifiedNamesInTheCurrentNamespace(String namespace, String text, String name) {
    assertThat(FullName.in(namespace, text)).isEqualTo(name);
  }

  @Test
  void allNamespacesShareTheDefaultQueue() {
    assertThat(FullName.ofQueue("t", "default")).isEqualTo("default");
    assertThat(FullName.ofQueue("t", "etl")).isEqualTo("t/etl");
  }

  @Test
  void relativeNamesRoundTripWithinANamespace() {
    RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
    for (int i = 0; i < 1_000; i++) {
      String namespace = PARTS.get(random.nextInt(PARTS.size()));
      String own = PARTS.get(random.nextInt(PARTS.size()));
      String plain = PARTS.get(random.nextInt(PARTS.size()));
      String name = FullName.in(own, plain);
      assertThat(FullName.is(name)).as(name).isTrue();
      assertThat(FullName.in(FullName.namespace(name), FullName.name(name))).isEqualTo(name);
      String written = FullName.within(namespace, name);
      assertThat(FullName.in(namespace, written)).as(written).isEqualTo(name);
      assertThat(FullName.ofQueue(namespace, written)).as(written).isEqualTo(name);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', t/a, true",
    "t/a, t/a, true",
    "a, t/a, false",
    "t/, t/a, true",
    "t/, tt/a, false",
    "t/, t, false",
    "default/, t, true",
    "default/, t/a, false",
  })
  void aFilterIsANameOrANamespaceOrNothing(String filter, String name, boolean passes) {
    assertThat(FullName.matches(filter, name)).isEqualTo(passes);
  }
}
