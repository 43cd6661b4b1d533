package dev.signalbox.core.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineDifferenceTest {
  @Test
  void showsChangesWithContext() {
    assertThat(LineDifference.of("a\nb\nc\nd\ne\nf", "a\nb\nc\nD\ne\nx\nf"))
        .containsExactly("  b", "  c", "- d", "+ D", "  e", "+ x", "  f");
  }

  @Test
  void equalTextsDifferInNothing() {
    assertThat(LineDifference.of("a\nb\n", "a\nb")).isEmpty();
  }

  @Test
  void farChangesHaveAGapBetweenThem() {
    String same = "x\n".repeat(50);
    assertThat(LineDifference.of("1\n" + same + "2", "3\n" + same + "4"))
        .containsExactly("- 1", "+ 3", "  x", "  x", "  …", "  x", "  x", "- 2", "+ 4");
  }

  @Test
  void textsThatAreTooLongToBeComparedDifferAsAWhole() {
    String old = "0\n" + "a\nb\n".repeat(2_000);
    String now = "1\n" + "b\na\n".repeat(2_000);
    assertThat(LineDifference.of(old, now)).hasSize(8_002).startsWith("- 0", "- a");
  }

  @Test
  void aUnifiedDiffNumbersItsHunks() {
    assertThat(LineDifference.unified("a\nb\nc\nd\ne\nf\ng\n", "b\nc\nd\ne\nf\nG\nh\n"))
        .isEqualTo("@@ -1,3 +1,2 @@\n-a\n b\n c\n@@ -5,3 +4,4 @@\n e\n f\n-g\n+G\n+h\n");
    assertThat(LineDifference.unified("", "a\n")).isEqualTo("@@ -0,0 +1,1 @@\n+a\n");
  }
}
