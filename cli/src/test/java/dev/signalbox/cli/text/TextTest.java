package dev.signalbox.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.signalbox.cli.text.Table.Cell;
import dev.signalbox.core.text.Nearest;
import dev.signalbox.jobfile.yaml.JsonWriter;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextTest {
  @ParameterizedTest
  @CsvSource({"5,0.01 s", "1234,1.2 s", "59960,1m 00s", "65000,1m 05s", "7380000,2h 03m"})
  void durationsAreShown(long ms, String text) {
    assertThat(Durations.show(Duration.ofMillis(ms))).isEqualTo(text);
  }

  @Test
  void onlyCloseMisspellingsGetASuggestion() {
    var words = List.of("command", "script", "sql");
    assertThat(Nearest.to("comand", words)).contains("command");
    assertThat(Nearest.to("scirpt", words)).contains("script");
    assertThat(Nearest.to("SQL", words)).contains("sql");
    assertThat(Nearest.to("banana", words)).isEmpty();
    assertThat(Nearest.to("x".repeat(100_000), words)).isEmpty();
  }

  @Test
  void aTableIsFittedByCuttingItsWidestColumns() {
    Table table = new Table(List.of("id", "text", "n"));
    table.add(List.of(Cell.left("a"), Cell.left("x".repeat(50)), Cell.right("1")));
    table.add(List.of(Cell.left("bb"), Cell.left("short"), Cell.right("1000")));
    assertThat(table.lines(24, UnaryOperator.identity()))
        .containsExactly(
            "id  text               n",
            "──  ──────────────  ────",
            "a   xxxxxxxxxxxxx…     1",
            "bb  short           1000");
    assertThat(table.lines(0, UnaryOperator.identity()).get(2)).contains("x".repeat(50));
  }

  @Test
  void columnsThatDoNotFitAreCounted() {
    Table table = new Table(List.of("alpha-alpha", "beta-beta", "gamma", "delta"));
    table.add(List.of(Cell.left("1"), Cell.left("2"), Cell.left("3"), Cell.left("4")));
    assertThat(table.lines(20, UnaryOperator.identity()))
        .containsExactly("alpha…  beta-…", "──────  ──────", "1       2", "… and 2 more columns");
  }

  @Test
  void controlCharactersAreEscaped() {
    assertThat(Cells.printable("a\nb\u001b[31mc\u009bd")).isEqualTo("a\\nb\\x1b[31mc\\x9bd");
  }

  @Test
  void jsonStringsAreEscaped() {
    assertThat(JsonWriter.quote("a\"b\\c\n\u0001")).isEqualTo("\"a\\\"b\\\\c\\n\\u0001\"");
  }
}
