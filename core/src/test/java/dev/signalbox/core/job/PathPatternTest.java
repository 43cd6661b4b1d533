package dev.signalbox.core.job;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PathPatternTest {
  @ParameterizedTest
  @CsvSource({
    "out/, out/a/b.csv, true",
    "./out, out, true",
    "out, output, false",
    "., any/thing, true",
    "*.csv, a.csv, true",
    "*.csv, a.csv.gz, false",
    "*.csv, out/a.csv, false",
    "**/*.csv, a.csv, true",
    "**/*.csv, x/y/a.csv, true",
    "out/**/r?.txt, out/x/r1.txt, true",
    "out/**/r?.txt, out/x/r12.txt, false",
    "a[1].txt, a[1].txt, true",
    "*a*a*a*a*a*a*a*a*a*a*a*a*b, aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa, false"
  })
  void matches(String pattern, String path, boolean expected) {
    assertThat(PathPattern.of(pattern).matches(path)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/etc", "../a", "a/../../b", "a\nb"})
  void pathsThatLeaveTheDirectoryAreInvalid(String text) {
    assertThat(PathPattern.isValid(text)).isFalse();
  }
}
