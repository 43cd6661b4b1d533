package dev.signalbox.worker.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class LastErrorTest {
  private static String after(String... pieces) {
    LastError error = new LastError();
    for (String piece : pieces) {
      byte[] bytes = piece.getBytes(StandardCharsets.UTF_8);
      error.add(MemorySegment.ofArray(bytes), 0, bytes.length);
    }
    return error.line();
  }

  @Test
  void returnsLastLineWithText() {
    assertThat(after()).isEmpty();
    assertThat(after("Traceback:\n  File x\nValueError: no ", "such day\n", "\n \n"))
        .isEqualTo("ValueError: no such day");
    assertThat(after("\u001b[31mred\u001b[0m\n")).isEqualTo("red");
  }

  @Test
  void aLineThatStartsWithATabKeepsTheLineThatItContinues() {
    assertThat(after("starting\npsql: Connection refused\n\tIs it running?\n"))
        .isEqualTo("psql: Connection refused Is it running?");
    assertThat(after("IOException: full\n\tat a\n\tat b\n")).isEqualTo("IOException: full at b");
    assertThat(after("\talone\n")).isEqualTo("alone");
  }

  @Test
  void prefersLineWithErrorCodeOverLaterLines() {
    assertThat(after("SB-SQL-422: no column x\n  1 | select x\n    |        ^\n"))
        .isEqualTo("SB-SQL-422: no column x");
  }

  @Test
  void keepsOnlyTailOfLongOutput() {
    assertThat(after("x".repeat(1_000_000), "\nthe end\n")).isEqualTo("the end");
    assertThat(after("a\n", "é".repeat(5_000))).hasSize(300).endsWith("é…");
  }

  @Test
  void ignoresSourceLocationBelowError() {
    assertThat(after("ERROR: no x\nLINE 1: select x\n   ^\n")).isEqualTo("ERROR: no x");
  }

  @Test
  void aLongCodedLineKeepsItsStartAndItsEnd() {
    String text =
        "earlier\nSB-SQL-422: cannot cast "
            + "é".repeat(9_000)
            + " to INT (SQLSTATE 22018)\n  1 | select\n";
    for (String line : List.of(after(text), after(text.split("(?<=\\G(?s:.){10})", -1)))) {
      assertThat(line)
          .startsWith("SB-SQL-422: cannot cast éé")
          .contains("…")
          .endsWith("éé to INT (SQLSTATE 22018)")
          .hasSizeLessThan(800);
    }
    assertThat(after(text, "later\n".repeat(500))).isEqualTo("later");
  }
}
